//! The exact two-sample Kolmogorov-Smirnov test, with ties.
//!
//! The statistic is the maximum distance between the empirical distribution functions. The p-value
//! is the fraction of all splits of the pooled values that are at least as far apart. As the second
//! sample grows, this approaches Kolmogorov's one-sample test, without treating a few hundred
//! simulated runs as the true distribution.
//!
//! See Smirnov 1939, Schröer and Trenkler 1995 (ties), and Marsaglia, Tsang and Wang 2003.
#![expect(clippy::float_arithmetic, reason = "computes probabilities")]

/// The test statistic and its p-value.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Distance {
    /// Greatest distance of the two empirical distribution functions, 0 to 1.
    pub distance: f64,
    /// Probability that samples of one distribution are at least as far apart.
    pub p: f64,
}

/// Compares two sorted samples; `None` if one is empty.
pub fn smirnov<T: Ord>(first: &[T], second: &[T]) -> Option<Distance> {
    debug_assert!(first.is_sorted() && second.is_sorted());
    if first.is_empty() || second.is_empty() {
        return None;
    }
    let (n, m) = (first.len(), second.len());
    // The exact distance after i values of the first sample and j of the second, in units of 1 /
    // nm.
    let distance_at = |i: usize, j: usize| (i * m).abs_diff(j * n);
    // ends[k]: the k smallest pooled values end at a boundary between distinct values.
    let mut ends = vec![false; n + m + 1];
    let (mut i, mut j, mut max_distance) = (0, 0, 0);
    while i < n || j < m {
        let next = match (first.get(i), second.get(j)) {
            (Some(a), Some(b)) => a.min(b),
            (Some(a), None) => a,
            (None, Some(b)) => b,
            (None, None) => unreachable!("one sample has values left"),
        };
        i += first[i..].iter().take_while(|value| *value == next).count();
        j += second[j..].iter().take_while(|value| *value == next).count();
        ends[i + j] = true;
        max_distance = max_distance.max(distance_at(i, j));
    }
    // Assign pooled values in ascending order. within[j] is the probability of reaching (i, j)
    // without ever reaching the observed distance.
    let far =
        |i: usize, j: usize| 0 < max_distance && ends[i + j] && max_distance <= distance_at(i, j);
    let share = |part: usize, of: usize| part as f64 / of as f64;
    let mut within = vec![0.0; m + 1];
    for i in 0..=n {
        for j in 0..=m {
            let assigned = i + j;
            let from_first =
                if i == 0 { 0.0 } else { within[j] * share(n - i + 1, n + m - assigned + 1) };
            let from_second =
                if j == 0 { 0.0 } else { within[j - 1] * share(m - j + 1, n + m - assigned + 1) };
            within[j] = match (i, j) {
                (0, 0) => 1.0,
                _ if far(i, j) => 0.0,
                _ => from_first + from_second,
            };
        }
    }
    let p = if max_distance == 0 { 1.0 } else { (1.0 - within[m]).clamp(0.0, 1.0) };
    Some(Distance { distance: share(max_distance, n * m), p })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Every way to choose `n` of the pool.
    fn all_splits(pool: &[u32], n: usize) -> Vec<(Vec<u32>, Vec<u32>)> {
        let choices = (0_u32..1 << pool.len()).filter(|bits| bits.count_ones() as usize == n);
        let part = |bits: u32, wanted: bool| {
            let is_selected = |at: &usize| (bits >> at & 1 == 1) == wanted;
            (0..pool.len()).filter(is_selected).map(|at| pool[at]).collect()
        };
        choices.map(|bits| (part(bits, true), part(bits, false))).collect()
    }

    #[test]
    fn p_value_matches_exhaustive_enumeration() {
        for pool in [vec![1, 2, 3, 4, 5, 6, 7, 8, 9], vec![0, 0, 0, 1, 1, 2, 5, 5, 9]] {
            for n in 1..pool.len() {
                let splits = all_splits(&pool, n);
                let far = |split: &(Vec<u32>, Vec<u32>)| {
                    let found = smirnov(&split.0, &split.1).expect("both have values");
                    (found.distance, found.p)
                };
                let all: Vec<_> = splits.iter().map(far).collect();
                for (distance, p) in &all {
                    let as_far = all.iter().filter(|one| *distance <= one.0 + 1e-12).count();
                    let share = as_far as f64 / all.len() as f64;
                    assert!((p - share).abs() < 1e-12, "{pool:?} {n}: {p} {share}");
                }
            }
        }
    }

    /// Marsaglia, Tsang and Wang: P(D10 < 0.274) = 0.628479615...; and for one value the closed
    /// form 2 - 2d for the probability of d above one half.
    #[test]
    fn converges_to_one_sample_test() {
        let grid: Vec<u64> = (0..40_000).map(|at| 2 * at + 1).collect(); // uniform over 0..80,000
        let p = |sample: &[u64]| smirnov(sample, &grid).expect("both have values");
        let distance = p(&[72_000]);
        assert!(
            (distance.distance - 0.9).abs() < 1e-4 && (distance.p - 0.2).abs() < 1e-3,
            "{distance:?}"
        );
        // Ten evenly spaced values, shifted by 0.174, give a distance of 0.274.
        let moved: Vec<u64> = (0..10).map(|k| 80_000 * (100 * k + 274) / 1_000).collect();
        let moved: Vec<u64> = moved.into_iter().map(|at| at.min(79_999)).collect();
        let ten = p(&moved);
        assert!((ten.distance - 0.274).abs() < 1e-4, "{ten:?}");
        assert!((1.0 - ten.p - 0.628_479_6).abs() < 2e-3, "{ten:?}");
    }

    #[test]
    fn equal_samples_have_zero_distance() {
        let same = smirnov(&[3, 3, 3], &[3; 50]);
        assert_eq!(same, Some(Distance { distance: 0.0, p: 1.0 }));
        assert_eq!(smirnov(&[1], &[]), None);
    }
}
