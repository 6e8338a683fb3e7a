use std::fs;
use std::path::Path;

use super::*;

fn cache(path: &Path, blocks: u64, build: &str) -> DiskCache {
    DiskCache::of_build(CacheFolder { path: path.into(), bytes_max: blocks * 4_096 }, build.into())
}

fn key(number: u8) -> Key {
    Key::of(&[number])
}

fn file(cache: &DiskCache, number: u8) -> PathBuf {
    cache.folder.path_of(key(number).with(cache.build.as_bytes()))
}

fn stored(cache: &DiskCache) -> Vec<u8> {
    (0..=u8::MAX).filter(|number| file(cache, *number).exists()).collect()
}

#[test]
fn altered_misplaced_and_foreign_entries_are_misses() {
    let folder = tempfile::tempdir().unwrap();
    let [own, other] = ["one", "two"].map(|build| cache(folder.path(), 10, build));
    own.put(key(1), "123");
    assert_eq!((own.get(key(1)), other.get(key(1))), (Some("123".into()), None));
    let bytes = fs::read(file(&own, 1)).unwrap();
    fs::write(file(&own, 2), &bytes).unwrap();
    assert_eq!(own.get(key(2)), None);
    for at in 0..bytes.len() {
        let mut flipped = bytes.clone();
        flipped[at] ^= 1;
        for damaged in [&flipped[..], &bytes[..at]] {
            fs::write(file(&own, 1), damaged).unwrap();
            assert_eq!(own.get(key(1)), None);
        }
    }
}

#[test]
fn evicts_only_its_own_least_recently_used_files() {
    let folder = tempfile::tempdir().unwrap();
    let others =
        ["notes.txt", "mine.hadr-run", &key(1).to_string()].map(|it| folder.path().join(it));
    others.iter().for_each(|path| fs::write(path, "mine").unwrap());
    let full = cache(folder.path(), 3, "");
    for number in 0..3 {
        full.put(key(number), "run");
        let file = fs::File::options().write(true).open(file(&full, number)).unwrap();
        file.set_modified(std::time::UNIX_EPOCH).unwrap();
    }
    assert!(full.get(key(1)).is_some());
    full.put(key(3), "run");
    full.put(key(4), &"too large".repeat(2_000));
    assert_eq!(stored(&full), [1, 3]);
    assert_eq!(stored(&cache(folder.path(), 1, "")), [0; 0]);
    assert!(others.iter().all(|path| path.exists()));
}

#[test]
fn concurrent_writers_keep_the_limit_after_a_killed_one() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("partial.hadr-cache"), "half an ent").unwrap();
    fs::write(folder.path().join("usage.hadr-cache"), "").unwrap();
    let write = || {
        let cache = cache(folder.path(), 20, "");
        for number in 0..60 {
            cache.put(key(number), &number.to_string());
            assert!(cache.get(key(number)).is_none_or(|value| value == number.to_string()));
        }
        assert_eq!(cache.write_error(), None);
    };
    std::thread::scope(|scope| (0..4).for_each(|_| drop(scope.spawn(write))));
    let entries = folder.path().read_dir().unwrap().count() - 1;
    assert!((17..=20).contains(&entries), "{entries}");
}
