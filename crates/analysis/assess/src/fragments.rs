//! Writes the suggested changes in the syntax of each configuration file.

use hadr_import::PathImport;
use hadr_integrations::config_files::{ConfigFile, FILES, SCENARIO, Syntax};
use hadr_text::{Language, Phrase, paragraph, phrase};
use quick_xml::escape::escape;
use toml_edit::{Key, Value};

use super::changes::{Change, Edit};

use super::containers::instructions;
use super::rollout::Rollout;

#[derive(serde::Serialize)]
pub struct Fragment {
    pub file: &'static str,
    pub path: &'static str,
    /// The Chinese one is only for the page, which explains the changes beside it. Its comments
    /// therefore say no more than where to paste it.
    pub text: Phrase,
}

/// One fragment for each file with an edit. `rollout` and `trades` only become comments.
/// `import` is `None` for a scenario.
pub(crate) fn fragments(
    changes: &[Change],
    rollout: &Rollout,
    trades: &[Phrase],
    import: Option<&PathImport>,
) -> Vec<Fragment> {
    let is_scenario = import.is_none();
    let fragments = FILES.iter().filter_map(|&file| {
        let takes = |edit: &&Edit| edit.file == file || file == SCENARIO && is_scenario;
        let manager = import.and_then(|import| import.coverage.manager);
        let destination = destination(file, manager.and_then(|manager| file.place_in(manager)));
        let changes =
            Vec::from_iter(changes.iter().filter(|it| it.edits.iter().any(|edit| takes(&edit))));
        let [english, chinese] = Language::ALL.map(|language| {
            let remark = |text: &Phrase| comment(file, text.in_language(language));
            let is_explained = language == Language::English;
            let blocks = Vec::from_iter(changes.iter().map(|change| {
                let settings = String::from_iter(change.edits.iter().filter(takes).map(|edit| {
                    let how = import.into_iter().flat_map(|import| instructions(import, edit));
                    String::from_iter(how.map(|text| remark(&text))) + &setting(file, edit)
                }));
                match is_explained {
                    true => comment(file, &explanation(change)) + &steps(file, change) + &settings,
                    false => settings,
                }
            }));
            let mut header = String::from_iter(destination.iter().map(remark));
            if is_explained {
                header
                    .extend(precautions(file, rollout, trades).iter().map(|it| comment(file, it)));
            }
            format!("{header}\n{}", blocks.join("\n"))
        });
        let text = Phrase::new(english, chinese);
        (!changes.is_empty()).then_some(Fragment { file: file.name, path: file.fragment, text })
    });
    fragments.collect()
}

/// `managed` is where a cluster manager takes the settings of this file.
fn destination(file: ConfigFile, managed: Option<String>) -> Vec<Phrase> {
    let ConfigFile { name, .. } = file;
    let mut lines = vec![match (file.syntax, managed) {
        (Syntax::Scenario, _) => Phrase::new(
            "List this file after your scenario in the `include` of a new one.",
            "新建一个场景，在其 `include` 中把本文件列在你的场景之后。",
        ),
        (_, Some(place)) => phrase!(
            "Do not edit {name}, which is generated. Paste into {place}. If a key has a parameter \
             of its own there, set that instead.",
            "{name} 是自动生成的，请勿编辑。请粘贴到“{place}”；若某个键在那里有专门的参数，则改设该参数。",
        ),
        (_, None) => phrase!(
            "Paste into {name}, and remove any other definition of these keys.",
            "粘贴到 {name}，并删除这些键的其他定义。",
        ),
    }];
    lines.extend((file.syntax == Syntax::Krb5).then(|| {
        Phrase::new(
            "These lines belong in the [libdefaults] section.",
            "这些行应放在 [libdefaults] 一节中。",
        )
    }));
    lines
}

fn precautions(file: ConfigFile, rollout: &Rollout, trades: &[Phrase]) -> Vec<String> {
    let mut lines = Vec::from_iter(trades.iter().map(|trade| format!("Drawback: {trade}.")));
    if file != SCENARIO {
        let limits = rollout.limits.iter().filter(|limit| limit.file == file);
        lines.extend(limits.map(|limit| format!("Note: {}.", limit.text)));
        lines.push("Paste all fragments, then restart in this order, one at a time:".into());
        let restarts = (1..).zip(&rollout.restarts);
        lines.extend(restarts.map(|(number, step)| format!("{number}. {}.", step.text)));
    }
    lines
}

fn explanation(change: &Change) -> String {
    let caution = change.caution.map(|caution| format!(" Caution: {caution}."));
    format!("Effect: {}.{}", change.effect, caution.unwrap_or_default())
}

fn steps(file: ConfigFile, change: &Change) -> String {
    let lines = change.procedures.iter().flat_map(|procedure| {
        let precedence = "Follow these steps before the restarts above.";
        let introduction = format!("{precedence} {}", procedure.introduction());
        std::iter::once(introduction).chain(procedure.numbered_steps())
    });
    lines.filter(|_| file != SCENARIO).map(|line| comment(file, &line)).collect()
}

/// A trade may name one of the user's racks, which must not end the comment.
fn comment(file: ConfigFile, text: &str) -> String {
    let text = text.replace(char::is_control, " ");
    match file.syntax {
        Syntax::Xml => paragraph("<!-- ", &format!("{} -->", text.replace("--", "- - "))),
        Syntax::Properties | Syntax::Yaml | Syntax::Flags | Syntax::Krb5 | Syntax::Scenario => {
            paragraph("# ", &text).replace("\n  ", "\n# ")
        }
    }
}

fn setting(file: ConfigFile, Edit { key, to, sets, .. }: &Edit) -> String {
    match file.syntax {
        Syntax::Scenario => String::from_iter(sets.iter().filter_map(|set| {
            let [table, name, key] = &set.path()[..] else { return None };
            Some(format!("{table}.{}.{} = {}\n", Key::new(name), Key::new(key), Value::from(to)))
        })),
        Syntax::Properties => format!("{key}={to}\n"),
        Syntax::Krb5 => format!("  {key} = {to}\n"),
        Syntax::Yaml => format!("{key}: {to}\n"),
        Syntax::Flags => format!("--{key}={to}\n"),
        Syntax::Xml => {
            let [key, to] = [key, to].map(|text| escape(text.as_str()));
            format!("<property>\n  <name>{key}</name>\n  <value>{to}</value>\n</property>\n")
        }
    }
}
