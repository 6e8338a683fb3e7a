//! The values of the swept settings in each cell.

use hadr_campaign::sweep::{Axis, points};
use hadr_scenario::syntax::plain_text::printable;

/// The varied settings, without secrets.
#[derive(Default)]
pub struct Parameters {
    pub(crate) paths: Vec<String>,
    /// By cell, then in the order of `paths`.
    pub(crate) values: Vec<Vec<String>>,
}

impl Parameters {
    pub fn of(axes: &[Axis]) -> Parameters {
        let values = |point: Vec<usize>| {
            Vec::from_iter(axes.iter().zip(point).map(|(axis, at)| axis.values[at].clone()))
        };
        Parameters {
            paths: axes.iter().map(|axis| printable(&axis.path)).collect(),
            values: points(axes).into_iter().flatten().map(values).collect(),
        }
    }
}
