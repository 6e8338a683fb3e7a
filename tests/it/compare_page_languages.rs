//! Tests that the `hadr compare` HTML report is all Chinese on request, and works on a phone and by
//! keyboard.

use std::collections::BTreeMap;

use hadr_scenario::Vocabulary;

use super::cli::{Folder, KILL, SMALL};
use super::compare_page::OVERVIEW;
use super::page_checks::{Tab, assert_none, english, keyboard_faults, phone_faults};
use super::tidy::{file, files};

const SWITCH: &str = "document.querySelector('[data-language=zh]').click();";

/// The English on the page, and in the panel of each of its cells.
fn english_with_cells(tab: &mut Tab, user_texts: &[&str]) -> Vec<String> {
    // The panels join the page, so that one pass checks them all.
    tab.run(
        "const panels = cells.map(cell => about(cell, null));
         document.querySelector('main').append(make('div', panels));",
    );
    english(tab, user_texts)
}

#[test]
#[ignore = "run by .ci/run: needs Chromium"]
fn overview_has_no_english_after_the_switch() {
    let mut tab = Tab::open(&OVERVIEW);
    let notes = "return document.querySelector('#notes').innerText;";
    assert!(tab.run(notes).as_str().unwrap().contains("Restores assume 500 TB"));
    tab.run(SWITCH);
    assert!(tab.run(notes).as_str().unwrap().contains("数据量 500 TB"));
    assert_none(&english(&mut tab, &[]));

    // This target lies between the RTO of active-active and that RTO with a stale DNS cache.
    tab.run(
        "const cell = assessment.cells.find(it => it.architecture === 'active-active'
           && it.disaster === 'site-loss');
         const input = document.querySelector('#targets input');
         input.value = `${Math.ceil(cell.headline.rto.tail.s) + 5} s`;
         for (const type of ['input', 'change']) input.dispatchEvent(new Event(type));",
    );
    let reasons = tab.run("return document.querySelector('#reasons').innerText;");
    assert!(reasons.as_str().unwrap().contains("要得出结论，请"), "{reasons}");
    assert_none(&english_with_cells(&mut tab, &[]));

    tab.run("dispatchEvent(new Event('beforeprint'));");
    tab.call("Emulation.setEmulatedMedia", serde_json::json!({ "media": "print" }));
    assert_none(&english(&mut tab, &[]));
}

#[test]
#[ignore = "run by .ci/run: needs Chromium"]
fn chinese_page_keeps_only_the_users_own_english() {
    const ABOUT: &str = "This is the cluster of the billing team.";
    let folder = Folder::new();
    folder.file("own.toml", &format!("about = '{ABOUT}'\nobjectives = ['rto < 1s']\n{SMALL}"));
    folder.file("kill.toml", KILL);
    let disasters = "kill.toml builtin/disasters/sites/site-loss.toml";
    let designs = "own.toml builtin/architectures/nfs-no-fencing.toml";
    folder.run(&format!("compare {designs} {disasters} --runs 1 --lang zh --out out"));

    let mut tab = Tab::open(&folder.read("out/report.html"));
    assert_eq!(english_with_cells(&mut tab, &[]), [ABOUT]);
}

#[test]
#[ignore = "run by .ci/run: needs Chromium"]
fn overview_works_on_a_phone_and_by_keyboard() {
    let mut tab = Tab::open(&OVERVIEW);
    assert_none(&phone_faults(&mut tab));
    tab.run(SWITCH);
    assert_none(&phone_faults(&mut tab));
    tab.run("document.querySelector('#matrix .disaster a').click(); openCell();");
    assert_none(&phone_faults(&mut tab));
    assert_none(&keyboard_faults(&mut tab));
}

#[test]
fn every_built_in_description_has_a_translation() {
    let catalogue = file("crates/output/report/src/compare/page/descriptions.json");
    let catalogue: BTreeMap<String, String> = serde_json::from_str(&catalogue).unwrap();
    let mut sources = files(&["scenarios/architectures", "scenarios/disasters"], "toml");
    sources.retain(|source| source.text.parse::<toml::Table>().unwrap().contains_key("about"));
    let paths = sources.iter().map(|source| source.path.replacen("scenarios/", "builtin/", 1));
    let mut described = Vec::from_iter(paths);
    described.sort();
    assert!(!described.is_empty());
    assert_eq!(Vec::from_iter(catalogue.into_keys()), described);
}

#[test]
fn every_phase_has_a_translation() {
    let texts = file("crates/output/report/src/compare/page/texts.json");
    let texts: serde_json::Value = serde_json::from_str(&texts).unwrap();
    let mut phases = Vocabulary::of(&hadr_integrations::registry()).phases;
    phases.retain(|phase| texts.get(format!("phase.{phase}")).is_none());
    assert_eq!(phases, [""; 0]);
}
