//! Parses parameter sweeps and enumerates their combinations.
//!
//! Lists and ranges correspond to hyperfine's `--parameter-list` and `--parameter-scan`.

use hadr_scenario::syntax::source::steps;

/// Guards against accidentally huge sweeps.
const POINTS_MAX: usize = 400;

/// A parameter and the values to try.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Axis {
    /// A `--set` path, such as `config.hdfs.hadr.distcp.interval`.
    pub path: String,
    pub values: Vec<String>,
}

impl Axis {
    /// Parses `PATH=1,2,3` or `PATH=5s..300s`. A range expands to round numbers.
    ///
    /// # Errors
    /// Returns the expected syntax.
    pub fn parse(text: &str) -> Result<Axis, String> {
        let expected = "expected PATH=1,2,3 or PATH=5s..300s";
        let (path, values) = text.split_once('=').ok_or(expected)?;
        let values: Vec<String> = match values.split_once("..") {
            Some((from, to)) => between(from, to)?,
            None => values.split(',').map(|value| value.trim().to_string()).collect(),
        };
        if path.is_empty() || values.iter().any(String::is_empty) {
            return Err(expected.to_string());
        }
        Ok(Axis { path: path.to_string(), values })
    }

    /// Combines several axes into one whose values are their [`points`], such as `5s · 3`.
    pub fn joint(axes: &[Axis]) -> Axis {
        let value = |point: Vec<usize>| {
            let chosen = axes.iter().zip(point).map(|(axis, at)| axis.values[at].as_str());
            chosen.collect::<Vec<_>>().join(" · ")
        };
        let path = axes.iter().map(Axis::name).collect::<Vec<_>>().join(" · ");
        Axis { path, values: points(axes).into_iter().flatten().map(value).collect() }
    }

    /// Whether this axis varies the value at `path`, under its standard name or an alias.
    pub fn varies(&self, path: &str) -> bool {
        steps(&self.path) == steps(path)
    }

    /// The path without any `config.SECTION.` prefix.
    pub fn name(&self) -> &str {
        let parts = self.path.strip_prefix("config.").and_then(|rest| rest.split_once('.'));
        parts.map_or(self.path.as_str(), |(_, key)| key)
    }
}

/// Both ends, and the values of the 1-2-5 series between them.
///
/// # Errors
/// Fails if an end is not an integer, the units differ or the range is reversed.
pub fn between(from: &str, to: &str) -> Result<Vec<String>, String> {
    let split = |text: &str| {
        let end = text.find(|letter: char| !letter.is_ascii_digit()).unwrap_or(text.len());
        let (number, unit) = text.split_at(end);
        let number: Option<u64> = number.parse().ok().filter(|_| !unit.starts_with('.'));
        let error = format!("{text} is not an integer; use a comma-separated list for such values");
        number.map(|number| (number, unit.to_string())).ok_or(error)
    };
    let ((low, unit), (high, other)) = (split(from)?, split(to)?);
    if unit != other || high < low {
        return Err(format!(
            "{from}..{to}: use the same unit for both ends, and put the lower end first"
        ));
    }
    let round = (0..19).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)));
    let inner = round.filter(|number| low < *number && *number < high);
    let mut numbers: Vec<u64> = std::iter::once(low).chain(inner).collect();
    if low < high {
        numbers.push(high);
    }
    Ok(numbers.into_iter().map(|number| format!("{number}{unit}")).collect())
}

/// All combinations as value indices, with the last axis varying fastest.
///
/// # Errors
/// Fails if there are too many or a parameter appears twice.
pub fn points(axes: &[Axis]) -> Result<Vec<Vec<usize>>, String> {
    let mut points = vec![Vec::new()];
    for (nth, axis) in axes.iter().enumerate() {
        if axes[..nth].iter().any(|other| other.varies(&axis.path)) {
            return Err(format!(
                "--over: {} is given twice; list all its values in one --over",
                axis.path
            ));
        }
        let all = points.len() * axis.values.len();
        if POINTS_MAX < all {
            return Err(format!(
                "--over gives at least {all} combinations, but the limit is {POINTS_MAX}; use \
                 fewer values"
            ));
        }
        let with = |point: &Vec<usize>| {
            let point = point.clone();
            (0..axis.values.len()).map(move |at| [point.clone(), vec![at]].concat())
        };
        points = points.iter().flat_map(with).collect();
    }
    Ok(points)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn range_expands_to_round_numbers() {
        let values = |text: &str| Axis::parse(text).map(|axis| axis.values.join(" "));
        let wanted = "300s 500s 1000s 2000s 5000s 7200s";
        assert_eq!(values("config.hdfs.x=300s..7200s"), Ok(wanted.to_string()));
        assert_eq!(values("a=0..3"), Ok("0 1 2 3".to_string()));
        assert_eq!(values("a=true, false"), Ok("true false".to_string()));
        assert!(values("a=5s..1m").is_err() && values("a=9..1").is_err() && values("a").is_err());
    }

    #[test]
    fn rejects_one_parameter_under_two_names() {
        let axes = ["run.noticeable=1s,2s", "run.outage_threshold=3s"];
        let axes = axes.map(|text| Axis::parse(text).unwrap());
        assert!(points(&axes).unwrap_err().contains("is given twice"));
    }

    #[test]
    fn points_are_all_combinations() {
        let axis = |text| Axis::parse(text).expect("it is one");
        let all = points(&[axis("a=1,2"), axis("b=1,2,3")]).expect("few");
        assert_eq!(all, [[0, 0], [0, 1], [0, 2], [1, 0], [1, 1], [1, 2]]);
        assert!(points(&[axis("a=1,2"), axis("a=3,4")]).is_err());
        assert!(points(&[axis("a=0..1000000000"), axis("b=0..1000000000")]).is_err());
    }
}
