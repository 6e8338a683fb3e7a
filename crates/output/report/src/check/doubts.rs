//! The sentences about the guesses that decide an answer.

use hadr_assess::doubts::{Difference, Doubt, Remedy};
use hadr_import::inventory::FILE_NAME;
use hadr_integrations::chinese;
use hadr_text::{Phrase, phrase};

use crate::assess::names::{self, some_named};

/// For example `no file lists the KDCs. With kdc = 1, one host can stop Kerberos`.
pub(crate) fn explanation(Doubt { reason, case, difference, .. }: &Doubt) -> Phrase {
    let (reason, result) = (names::reason(reason), result(difference));
    let case = match chinese::constant(case) {
        Some(case) => case,
        None if case.contains(" = ") => Phrase::new(case, format!("实际为 {case}")),
        // The remedy's line shows which hosts a guess about the placement concerns.
        None => Phrase::new(case, "实际情况与假设不同"),
    };
    phrase!(
        "{reason}. With {case}, {result}",
        "{reason}。若{case}，则{result}",
        reason,
        case,
        result
    )
}

fn result(difference: &Difference) -> Phrase {
    let under = |failure: &str, english: &str, chinese: &str| {
        let failure = chinese::name(failure);
        phrase!("{failure} {english}", "“{failure}”{chinese}", failure)
    };
    match difference {
        Difference::Critical { rule, title } => {
            let title = chinese::title_of(rule, title);
            phrase!("there is a critical risk: {title}", "存在严重风险：{title}", title)
        }
        Difference::SinglePoint { services } => {
            let services = some_named(services, usize::MAX);
            phrase!(
                "a single point of failure can stop {services}",
                "单点故障可中断：{services}",
                services
            )
        }
        Difference::NeedsOperator { failure } => {
            under(failure, "needs an operator", "需要运维人员介入")
        }
        Difference::Misses { failure } => {
            under(failure, "is not shown to meet the targets", "未能证明达标")
        }
        Difference::CertainMiss { failure } => under(failure, "misses the targets", "不达标"),
        Difference::MayMiss => Phrase::new("the targets can be missed", "可能不达标"),
        Difference::Recovers => {
            Phrase::new("no failure needs an operator", "没有故障需要运维人员介入")
        }
        Difference::Meets => Phrase::new("no failure misses the targets", "没有故障不达标"),
    }
}

/// What the user must supply.
pub(crate) fn remedy(doubt: &Doubt) -> Phrase {
    match &doubt.remedy {
        Remedy::Line(line) if doubt.is_certain_miss() => phrase!(
            "If they run on several machines, add this line to {FILE_NAME}: {line}",
            "若它们运行在多台机器上，请在 {FILE_NAME} 中加入这一行：`{line}`",
        ),
        Remedy::Line(line) => phrase!(
            "To settle it, add this line to {FILE_NAME}: {line}",
            "要得出结论，请在 {FILE_NAME} 中加入这一行：`{line}`",
        ),
        Remedy::File(file) => {
            let file = chinese::name(file);
            phrase!("To settle it, pass {file} too.", "要得出结论，请一并传入：{file}。", file)
        }
    }
}

/// The last lines of `hadr check`, in any format.
pub fn inconclusive(doubts: &[Doubt]) -> String {
    let lines =
        doubts.iter().map(|it| format!("inconclusive: {}.\n  {}", explanation(it), remedy(it)));
    Vec::from_iter(lines).join("\n")
}
