//! Parses quantities as people type them, such as `2.5 PB`, `1,000 km` or `10 Gbit/s`.

use hadr_scenario::syntax::notation::split_number;

/// A number times a power of ten, without the rounding error of a multiplication.
fn scaled(number: &str, power: i32) -> Option<f64> {
    format!("{number}e{power}").parse().ok()
}

/// Returns terabytes.
pub fn size_tb(text: &str) -> Option<f64> {
    let (unit, number) = split_number(text)?;
    let unit = unit.to_lowercase();
    let names = ["mega", "giga", "tera", "peta", "exa"];
    let (order, name) = (0..).zip(names).find(|(_, name)| unit.starts_with(&name[..1]))?;
    match unit.strip_prefix(name).unwrap_or(&unit[1..]) {
        "" | "b" | "byte" | "bytes" => scaled(&number, 3 * order - 6),
        "i" | "ib" => Some(scaled(&number, -12)? * (1_u64 << (10 * order + 20)) as f64),
        _ => None,
    }
}

/// Returns gigabits per second. A capital B means bytes.
pub fn rate_gbit_s(text: &str) -> Option<f64> {
    let (unit, number) = split_number(text)?;
    let prefixes = [("m", -3), ("g", 0), ("t", 3)];
    let (_, power) =
        prefixes.into_iter().find(|(it, _)| unit.to_ascii_lowercase().starts_with(it))?;
    let value = scaled(&number, power)?;
    match (&unit[1..], unit[1..].to_lowercase().trim_end_matches("/s")) {
        // `GBPS` is missing here because it usually means bits. It is refused as ambiguous.
        ("B/s" | "B/S" | "Bps" | "BpS" | "BPs", _) => Some(value * 8.0),
        ("B", _) => None,
        (_, "b" | "bit" | "bits" | "bps" | "be") => Some(value),
        _ => None,
    }
}

pub(super) fn distance_km(text: &str) -> Option<f64> {
    let (unit, number) = split_number(text)?;
    match &*unit.to_lowercase() {
        "km" | "kilometre" | "kilometres" | "kilometer" | "kilometers" => scaled(&number, 0),
        "mi" | "mile" | "miles" => Some(scaled(&number, 0)? * 1.609_344),
        _ => None,
    }
}

/// Returns a fraction.
pub(super) fn percentage(text: &str) -> Option<f64> {
    split_number(text).filter(|(unit, _)| *unit == "%").and_then(|(_, number)| scaled(&number, -2))
}

#[cfg(test)]
mod tests {
    use hadr_scenario::syntax::notation::refusal_cause;

    use super::*;

    #[test]
    fn reads_units_as_typed() {
        let sizes = ["2.5 PB", "2,500TB", "2500 terabytes", "2_500_000 gb"];
        assert_eq!(sizes.map(size_tb), [Some(2_500.0); 4]);
        assert_eq!(size_tb("1 TiB"), Some(1.099_511_627_776));
        let rates = ["10 Gbit/s", "10Gbps", "10 Gb/s", "10GbE", "1.25 GB/s", "10,000 Mbit/s"];
        assert_eq!(rates.map(rate_gbit_s), [Some(10.0); 6]);
        assert_eq!(["500 MB/S", "500 MBps", "4 GBit/S"].map(rate_gbit_s), [Some(4.0); 3]);
        assert_eq!(distance_km("1,000 km"), Some(1_000.0));
        assert_eq!(percentage("50 %"), Some(0.5));
    }

    #[test]
    fn rejects_ambiguous_quantities() {
        assert_eq!(["40", "1,5 TB", "0,500 TB", "-1TB", "TB", "1 tons"].map(size_tb), [None; 6]);
        assert_eq!(["10", "10 GB", "10 G"].map(rate_gbit_s), [None; 3]);
        assert_eq!(distance_km("30m"), None);
    }

    #[test]
    fn refusal_names_the_mark_or_the_unit() {
        let cause = |text| refusal_cause(text, |text| size_tb(text).is_some());
        for (text, expected) in [
            ("2,5 PB", "decimals follow a point, not a comma: write 2.5"),
            ("0,500 TB", "decimals follow a point, not a comma: write 0.5"),
            ("1.234,567 TB", "decimals follow a point, not a comma: write 1234.5670"),
            ("1.200.000 GB", "only commas may separate thousands: write 1200000"),
            ("1\u{a0}200 TB", "only commas may separate thousands: write 1200"),
            ("1,200 tons", "\"tons\" is not such a unit"),
        ] {
            assert_eq!(cause(text).as_deref(), Some(expected));
        }
        assert_eq!(["40", "many", "900 PB"].map(cause), [None, None, None]);
    }
}
