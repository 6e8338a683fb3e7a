//! Every rule and every safe order has a Chinese form, which keeps the settings and the commands.

use hadr_integrations::{check_families, chinese, procedures};
use hadr_text::Phrase;

use super::advice::findings;

fn is_chinese(text: &str) -> bool {
    text.contains(|c| ('\u{4e00}'..='\u{9fff}').contains(&c))
}

fn commands(text: &str) -> Vec<&str> {
    text.split('`').skip(1).step_by(2).collect()
}

#[test]
fn every_rule_has_a_chinese_form() {
    let rules = check_families().flat_map(|family| family.rules);
    let lacking = rules.filter(|rule| !is_chinese(&chinese::title(rule).chinese));
    let lacking = Vec::from_iter(lacking.map(|rule| rule.id));
    assert!(
        lacking.is_empty(),
        "add {lacking:?} to crates/analysis/integrations/src/chinese/rules.toml"
    );
}

#[test]
fn chinese_steps_have_the_same_commands_in_the_same_order() {
    for procedure in procedures::all() {
        let steps = procedure.steps.iter().map(|step| Phrase::from(*step));
        for text in steps.chain([procedure.introduction()]) {
            assert!(is_chinese(&text.chinese), "{text}");
            assert_eq!(commands(&text.chinese), commands(&text.english), "{text}");
        }
    }
}

#[test]
fn chinese_fixes_keep_the_settings_and_drop_the_sentences() {
    for finding in findings() {
        let (id, fix) = (finding.rule.id, chinese::fix(&finding));
        let pasted = Vec::from_iter(fix.chinese.lines().skip(1));
        let is_setting = |line: &&str| line.split(' ').nth(1) == Some("=");
        for setting in fix.english.lines().filter(is_setting) {
            assert!(pasted.contains(&setting), "{id} lacks {setting}");
        }
        let is_prose = |word: &str| ["the", "a", "to", "of", "and", "it"].contains(&word);
        assert!(!pasted.iter().any(|line| line.split(' ').any(is_prose)), "{id}: {pasted:?}");
    }
}

#[test]
fn chinese_consequence_names_the_failure_domain() {
    let finding = findings().into_iter().find(|it| it.rule.id == "places/one-rack").unwrap();
    let text = chinese::consequence(&finding);
    let rack = &finding.names[0];
    assert!(text.english.contains(&format!("rack {rack}.")) && text.chinese.contains(rack));
}
