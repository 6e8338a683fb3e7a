//! The rule for a write pipeline without a timeout.

use hadr_check::{Design, Finding, Rule, Severity};

pub(super) const WRITE_UNLIMITED: Rule = Rule {
    id: "timeouts/block-write-zero",
    severity: Severity::Warning,
    title: "the DataNode write timeout is 0",
    because: "Hadoop 3.4.1 clients also use it as the limit for an acknowledgement, and there 0 \
              does not mean an unlimited wait",
};

pub(super) fn write_unlimited(design: &Design<'_>) -> Option<Finding> {
    const KEY: &str = "dfs.datanode.socket.write.timeout";
    let setting = design.all_of(KEY).find(|setting| setting.value == "0")?;
    Some(Finding::about(&WRITE_UNLIMITED, Some(setting)).explain(
        "A client fails whenever it has to wait for the DataNodes to acknowledge a write.",
        format!("{KEY} = 480000"),
    ))
}
