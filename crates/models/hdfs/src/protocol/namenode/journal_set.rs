//! Runs an operation on the shared journal and then on each local journal in turn.
//!
//! A failure of a required journal is fatal. A failed optional journal is disabled until the next
//! segment.
//!
//! Upstream: Hadoop `JournalSet.mapJournalsAndReportErrors`, `NameNodeResourcePolicy`,
//! `FSNamesystem.getNamespaceEditsDirs/getRequiredNamespaceEditsDirs` (3.4.1).

use hadr_core::mutation;
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation {
    /// `recoverUnfinalizedSegments`: all journals.
    Recover,
    /// `startLogSegment`: all journals. Success re-enables a disabled journal.
    StartSegment,
    /// `flush`: those with an open stream.
    Flush,
    /// `finalizeLogSegment`: those with an open stream.
    Finalize,
}

/// The caller's next action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// Run the operation on the journal with this index.
    Ask(usize),
    /// The operation succeeded on enough journals.
    Done,
    /// `terminate(1)`.
    Exit(&'static str),
}

#[derive(Clone, Copy, Debug)]
struct Journal {
    required: bool,
    disabled: bool,
}

/// The journals of one NameNode, in the order in which they are written.
#[derive(Clone, Debug)]
pub struct JournalSet {
    journals: Vec<Journal>,
    /// `dfs.namenode.edits.dir.minimum`: minimum number of working optional journals.
    optional_min: usize,
    running: Option<(Operation, usize)>,
}

impl JournalSet {
    /// `required` has one flag per journal, in write order. Shared directories are always required.
    pub fn new(required: &[bool], optional_min: usize) -> JournalSet {
        let journal = |required: &bool| Journal { required: *required, disabled: false };
        JournalSet { journals: required.iter().map(journal).collect(), optional_min, running: None }
    }

    /// Whether the journal with this index takes part in flushes.
    pub fn is_active(&self, journal: usize) -> bool {
        !self.journals[journal].disabled
    }

    /// Starts an operation.
    #[inline]
    pub fn begin(&mut self, operation: Operation) -> Next {
        assert!(self.running.is_none(), "one operation at a time");
        self.running = Some((operation, 0));
        self.advance_from(operation, 0)
    }

    /// Records the current journal's result and advances to the next journal.
    #[inline]
    pub fn on_result(&mut self, ok: bool) -> Next {
        let (operation, at) = self.running.take().expect("an operation is running");
        let journal = &mut self.journals[at];
        if mutation!("namenode/shared-journal-optional", !ok && journal.required, false) {
            return Next::Exit(match operation {
                Operation::Recover => "recoverUnfinalizedSegments failed for required journal",
                Operation::StartSegment => "starting log segment failed for required journal",
                Operation::Flush => "flush failed for required journal",
                Operation::Finalize => "finalize log segment failed for required journal",
            });
        }
        match operation {
            Operation::StartSegment => journal.disabled = !ok,
            Operation::Recover | Operation::Flush | Operation::Finalize if !ok => {
                journal.disabled = true;
            }
            Operation::Recover | Operation::Flush | Operation::Finalize => {}
        }
        self.advance_from(operation, at + 1)
    }

    #[inline]
    fn advance_from(&mut self, operation: Operation, from: usize) -> Next {
        let wanted = |journal: &Journal| match operation {
            Operation::Recover | Operation::StartSegment => true,
            Operation::Flush | Operation::Finalize => !journal.disabled,
        };
        let next = (from..self.journals.len()).find(|at| wanted(&self.journals[*at]));
        if let Some(at) = next {
            self.running = Some((operation, at));
            return Next::Ask(at);
        }
        self.running = None;
        if self.are_resources_available() {
            Next::Done
        } else {
            Next::Exit("too many journals failed")
        }
    }

    /// `NameNodeResourcePolicy.areResourcesAvailable`.
    fn are_resources_available(&self) -> bool {
        let optional = self.journals.iter().filter(|journal| !journal.required);
        let left = optional.clone().filter(|journal| !journal.disabled).count();
        if self.journals.iter().any(|journal| journal.required && journal.disabled) {
            return false;
        }
        if optional.count() == 0 { !self.journals.is_empty() } else { self.optional_min <= left }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flushes_shared_then_local_journals() {
        let mut set = JournalSet::new(&[true, false, false], 1);
        assert_eq!(set.begin(Operation::Flush), Next::Ask(0));
        assert_eq!(set.on_result(true), Next::Ask(1));
        assert_eq!(set.on_result(true), Next::Ask(2));
        assert_eq!(set.on_result(true), Next::Done);
    }

    #[test]
    fn required_journal_failure_is_fatal() {
        let mut set = JournalSet::new(&[true, false], 1);
        set.begin(Operation::Flush);
        assert_eq!(set.on_result(false), Next::Exit("flush failed for required journal"));
    }

    #[test]
    fn disables_failed_optional_journal_until_next_segment() {
        let mut set = JournalSet::new(&[true, false, false], 1);
        set.begin(Operation::Flush);
        set.on_result(true);
        assert_eq!(set.on_result(false), Next::Ask(2));
        assert_eq!(set.on_result(true), Next::Done);
        assert_eq!(set.begin(Operation::Flush), Next::Ask(0));
        assert_eq!(set.on_result(true), Next::Ask(2));
        assert_eq!(set.on_result(true), Next::Done);
        assert_eq!(set.begin(Operation::StartSegment), Next::Ask(0));
        assert_eq!(set.on_result(true), Next::Ask(1));
        assert_eq!(set.on_result(true), Next::Ask(2));
        assert_eq!(set.on_result(true), Next::Done);
        assert!(set.is_active(1));
    }

    #[test]
    fn last_optional_journal_failure_is_fatal() {
        let mut set = JournalSet::new(&[true, false], 1);
        set.begin(Operation::Flush);
        set.on_result(true);
        assert_eq!(set.on_result(false), Next::Exit("too many journals failed"));
        let mut alone = JournalSet::new(&[true], 1);
        alone.begin(Operation::Flush);
        assert_eq!(alone.on_result(true), Next::Done);
    }
}
