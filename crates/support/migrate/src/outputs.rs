//! Recognises the outputs of releases up to 0.3.0, which have no stamp.
//!
//! A signature is text that those releases wrote at a fixed place, so none of this may change.

/// A kind of output that now has a stamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unstamped {
    AlertTest,
    Finding,
    Fragment,
    Graph,
    Html,
    Junit,
    Markdown,
    /// Also a trace in SVG, which has the same signature.
    Plot,
    Scenario,
}

/// How each kind of file starts, as patterns of [`starts_like`].
const SIGNATURES: &[(Unstamped, &str)] = &[
    (Unstamped::AlertTest, "# hadr alert test, for `promtool test rules`."),
    (
        Unstamped::Fragment,
        "<!-- Paste into *, and remove any other definition of these keys. -->\n",
    ),
    (Unstamped::Fragment, "# Paste into *, and remove any other definition of these keys.\n"),
    (Unstamped::Fragment, "# List this file after your scenario in the `include` of a new one.\n"),
    (Unstamped::Graph, "digraph {\n    rankdir=\"LR\"\n    0 [ label = \"site *\" shape = folder "),
    (Unstamped::Graph, "digraph {\n    rankdir=\"LR\"\n}\n"),
    (
        Unstamped::Junit,
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n\
         <testsuite name=\"hadr\" tests=\"%\" failures=\"%\">\n",
    ),
    (
        Unstamped::Markdown,
        "| experiment | runs | measured outage (s) | simulated outage (s) | p | all ",
    ),
    (
        Unstamped::Markdown,
        "| experiment | runs | outage, measured | outage, simulated | p | all rows |",
    ),
];

/// The kind of output, if one of those releases wrote the text.
pub fn recognise(text: &str) -> Option<Unstamped> {
    type Test = fn(&str) -> bool;
    const TESTS: [(Unstamped, Test); 4] = [
        (Unstamped::Finding, is_finding),
        (Unstamped::Html, is_page),
        (Unstamped::Plot, is_plot),
        (Unstamped::Scenario, is_unedited_import),
    ];
    let signed = SIGNATURES.iter().find(|(_, pattern)| starts_like(text, pattern));
    let tested = || TESTS.iter().find(|(_, test)| test(text)).map(|(kind, _)| *kind);
    signed.map(|(kind, _)| *kind).or_else(tested)
}

/// In `pattern`, `%` is a whole number, and `*` is the shortest text within a line that is followed
/// by the next literal part.
pub fn starts_like(text: &str, pattern: &str) -> bool {
    const WILDCARDS: [char; 2] = ['*', '%'];
    let mut literals = pattern.split(WILDCARDS);
    let Some(rest) = literals.next().and_then(|first| text.strip_prefix(first)) else {
        return false;
    };

    let mut steps = pattern.matches(WILDCARDS).zip(literals);
    let end = steps.try_fold(rest, |rest, (wildcard, literal)| {
        let (skipped, rest) = rest.split_once(literal)?;
        let fits = match wildcard {
            "%" => skipped.parse::<u64>().is_ok(),
            _ => !skipped.contains('\n'),
        };
        fits.then_some(rest)
    });
    end.is_some()
}

/// An import from before 0.3.0 has no checksum, so an edit shows only if it adds what those
/// releases never wrote.
fn is_unedited_import(text: &str) -> bool {
    const INVITATIONS: [&str; 2] = [
        "# Add [[fault]] entries, or pass this design to `hadr compare` with disasters.",
        "# Add faults here, or compare it under disasters as it is.",
    ];
    let is_invitation = |line| INVITATIONS.contains(&line);
    if !text.starts_with("# Imported from ") || !text.lines().nth(1).is_some_and(is_invitation) {
        return false;
    }

    const FIELDS: [&str; 5] = ["about", "expect", "include", "name", "objectives"];
    let Ok(scenario) = text.parse::<toml::Table>() else { return false };
    let faults = scenario.get("fault").and_then(toml::Value::as_array).into_iter().flatten();
    let mut kinds = faults.filter_map(|fault| fault.get("kind")?.as_str());
    FIELDS.iter().all(|field| !scenario.contains_key(*field)) && kinds.all(|kind| kind == "admin")
}

fn is_finding(text: &str) -> bool {
    let has = |pattern| {
        let mut header = text.lines().take_while(|line| line.is_empty() || line.starts_with('#'));
        header.any(|line| starts_like(line, pattern))
    };
    has("# Found by * of: ") && (has("# reproduce: * replay ") || has("# Judge it again: "))
}

fn is_page(text: &str) -> bool {
    const PALETTE: &str = ":root {\n  --ground: *\n  --*\n  --ink: *\n  --faint: *\n  --rule: ";
    text.starts_with("<!doctype html>\n")
        && text.split_once("<style>").is_some_and(|(_, style)| starts_like(style, PALETTE))
}

fn is_plot(text: &str) -> bool {
    const START: &str = "<svg width=\"%\" height=\"%\" viewBox=\"*\n\
        <rect x=\"0\" y=\"0\" * fill=\"#FFFFFF\" stroke=\"none\"/>\n";
    const TITLE: &str = "<text x=\"*\" dy=\"0.5ex\" text-anchor=\"start\" \
        font-family=\"Helvetica, Arial, sans-serif\" *fill=\"#222222\">";
    starts_like(text, START) && text.lines().any(|line| starts_like(line, TITLE))
}
