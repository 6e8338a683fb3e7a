//! Compares `OrdMap` with `BTreeMap` under random operations.

use std::collections::BTreeMap;

use super::*;

/// A value large enough that eight entries fill a chunk.
type Large = [u64; 31];

#[test]
fn ord_map_matches_btree_map() {
    let (mut map, mut tree) = (OrdMap::<u64, Large>::new(), BTreeMap::new());
    let mut chunk_counts = Vec::new();
    for nth in 0..30_000_u64 {
        let mixed = |word: u64| (word ^ word >> 31).wrapping_mul(0x9E37_79B9_7F4A_7C15);
        let draw = |what: u64, below: u64| (mixed(mixed(8 * nth + what)) >> 32) % below;
        let keys = if nth / 1_500 % 2 == 0 { 6 } else { 300 };
        let (key, value) = (draw(0, keys) + nth / 50, [nth; 31]);
        let is_old = |_: &u64, since: &mut Large| since[0] + key % 200 < nth;
        match draw(1, 100) {
            0 => assert!(map.split_off(&key).into_iter().eq(tree.split_off(&key))),
            1 => (map, tree) = (map.split_off(&key), tree.split_off(&key)),
            2 => assert_eq!(map.extract(is_old), Vec::from_iter(tree.extract_if(.., is_old))),
            3 => {
                map.retain(|key, since| !is_old(key, since));
                tree.retain(|key, since| !is_old(key, since));
            }
            4..12 => assert_eq!(map.pop_first(), tree.pop_first()),
            12..20 => {
                let last = tree.pop_last();
                assert_eq!(last.and_then(|(key, _)| Some((key, map.remove(&key)?))), last);
            }
            20..35 => assert_eq!(map.remove(&key), tree.remove(&key)),
            35..65 => assert_eq!(map.insert(key, value), tree.insert(key, value)),
            _ => assert_eq!(
                map.entry(key).and_modify(|old| old[1] += 1).or_insert(value),
                tree.entry(key).and_modify(|old| old[1] += 1).or_insert(value)
            ),
        }
        assert_eq!((map.len(), map.get(&key)), (tree.len(), tree.get(&key)));
        assert_eq!(map.get_mut(&key), tree.get_mut(&key));
        assert!(map.iter().eq(&tree) && map.values_mut().rev().eq(tree.values_mut().rev()));
        assert_eq!(map, OrdMap::from_iter(tree.clone()), "equality does not depend on chunking");

        let bound = |what, key| match draw(what, 3) {
            0 => Bound::Included(key),
            1 => Bound::Excluded(key),
            _ => Bound::Unbounded,
        };
        let range = (bound(2, key), bound(3, key + 1 + draw(4, keys)));
        let (mut ours, mut theirs) = (map.range(range), tree.range(range));
        for _ in 0..draw(5, 12) {
            assert_eq!((ours.next(), ours.next_back()), (theirs.next(), theirs.next_back()));
        }
        assert!(ours.eq(theirs));
        chunk_counts.push(map.lower.len());
    }
    assert!((0..12).all(|chunks| chunk_counts.contains(&chunks)));
}
