//! DataTransferProtocol: how data get to DataNodes and back.
//!
//! Here: what a client or DataNode sends to another DataNode.
//! Never here: who is chosen, what happens when somebody fails.
//! Modelled on: Hadoop `hdfs/protocol/datatransfer` (`Sender`, `PipelineAck`), 3.4.1.
//! Left out: checksums on the wire, encryption, short-circuit reads.

use crate::engine::id::ProcessId;
use crate::engine::process::{Interface, Port, Turn};
use crate::history::ContentHash;
pub use crate::protocols::namenode::blocks::stored::BlockId;
pub use crate::protocols::namenode::file_blocks::Allocated;

/// `dfs.datanode.address`
pub const DATA_PORT: Port = Port(9866);

/// `HdfsConstants.READ_TIMEOUT_EXTENSION`, for each DataNode behind: milliseconds.
pub const READ_TIMEOUT_EXTENSION_MS: u64 = 5_000;

/// Most DataNodes that one message names.
pub const NODES_MAX: usize = 8;

/// DataNodes in their order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Nodes {
    nodes: [ProcessId; NODES_MAX],
    count: u8,
}

impl Nodes {
    /// In their order.
    pub fn iter(&self) -> impl Iterator<Item = ProcessId> + use<> {
        let Nodes { nodes, count } = *self;
        nodes.into_iter().take(count.into())
    }

    /// How many.
    pub const fn len(&self) -> usize {
        self.count as usize
    }

    /// Whether there is none.
    pub const fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// The first, and those behind it.
    pub fn split_first(&self) -> Option<(ProcessId, Nodes)> {
        let first = self.iter().next()?;
        Some((first, self.iter().skip(1).collect()))
    }

    /// Without one of them.
    #[must_use]
    pub fn without(&self, gone: ProcessId) -> Nodes {
        self.iter().filter(|node| *node != gone).collect()
    }

    /// With one more at the end.
    #[must_use]
    pub fn with(&self, more: ProcessId) -> Nodes {
        self.iter().chain([more]).collect()
    }

    /// Whether it is one of them.
    pub fn contains(&self, node: ProcessId) -> bool {
        self.iter().any(|other| other == node)
    }
}

/// Those beyond [`NODES_MAX`] are left out.
impl FromIterator<ProcessId> for Nodes {
    fn from_iter<I: IntoIterator<Item = ProcessId>>(nodes: I) -> Nodes {
        let mut all = Nodes::default();
        for (place, node) in all.nodes.iter_mut().zip(nodes) {
            *place = node;
            all.count += 1;
        }
        all
    }
}

/// A block of a nameservice; DataNodes may serve several (`ExtendedBlock`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PoolBlock {
    /// The nameservice (`blockPoolId`).
    pub pool: u32,
    /// The block.
    pub block: BlockId,
}

/// What a writer does to a block (`BlockConstructionStage`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// `PIPELINE_SETUP_CREATE`.
    Create,
    /// `PIPELINE_SETUP_STREAMING_RECOVERY`: it goes on after a failure.
    Recover,
    /// `PIPELINE_CLOSE_RECOVERY`: all data are there; the block only is to be finished.
    Close,
    /// A DataNode copies a block that it has finished.
    Copy,
    /// `TRANSFER_RBW`: a DataNode copies what it has of a block that is being written.
    CopyOpen,
}

/// `OP_WRITE_BLOCK`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WriteBlock {
    /// Which block.
    pub block: PoolBlock,
    /// Its generation stamp from now on.
    pub generation: u64,
    /// What is to come, hashed.
    pub content: ContentHash,
    /// How much of it.
    pub bytes: u64,
    /// How many blocks it stands for.
    pub blocks: u32,
    /// Why.
    pub stage: Stage,
    /// To whom it is to be passed on.
    pub targets: Nodes,
    /// `initReplicaRecovery`: who has no byte of the block says so, with an empty `Content`.
    pub needs_data: bool,
}

/// `DataTransferProtocol`, version 28.
#[derive(Clone, Copy, Debug)]
pub struct DataTransfer;

/// What travels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Data {
    /// Data will follow.
    Write(WriteBlock),
    /// `OP_TRANSFER_BLOCK`: the receiver shall pass on what it has of a block.
    Transfer {
        /// Which block.
        block: PoolBlock,
        /// To whom.
        to: ProcessId,
    },
    /// The way is there (`BlockOpResponse`), or who on it cannot be reached (`firstBadLink`).
    SetUp {
        /// None: it is.
        bad: Option<ProcessId>,
    },
    /// A part of the data.
    Packet {
        /// Counts from 0.
        number: u32,
        /// How much; nothing in the last one (`lastPacketInBlock`).
        bytes: u32,
        /// Nothing follows.
        last: bool,
    },
    /// `PipelineAck`: all on the way have it, or who does not.
    Ack {
        /// Which packet.
        number: u32,
        /// None: all have it.
        bad: Option<ProcessId>,
    },
    /// `OP_READ_BLOCK`.
    Read {
        /// Which block.
        block: PoolBlock,
        /// An older copy will not do.
        generation: u64,
        /// So many bytes the reader has. Asking again stands for TCP's window, which opens.
        offset: u64,
    },
    /// What was asked for.
    Content {
        /// Hashed; none: it is not there, or cannot be read.
        content: Option<ContentHash>,
        /// How much. 0, and more: a part is still coming.
        bytes: u32,
        /// Whether the block goes on.
        more: bool,
        /// Its bytes have taken the wire already, as a flow.
        has_flowed: bool,
    },
}

impl Data {
    /// A block is not there, or cannot be read.
    pub const NO_CONTENT: Data =
        Data::Content { content: None, bytes: 0, more: false, has_flowed: false };
}

/// `dfs.client-write-packet-size`, and a sender's least transfer.
pub const PACKET_BYTES: u32 = 65_536;
/// Bytes of an operation's header.
const HEADER_BYTES: u32 = 300;
/// Bytes of an answer.
const ANSWER_BYTES: u32 = 30;

/// Every kind of message.
pub const KINDS: [&str; 7] =
    ["writeBlock", "transferBlock", "setup", "packet", "ack", "readBlock", "data"];

impl Interface for DataTransfer {
    const NAME: &'static str = "DataTransferProtocol";
    type Message = Data;

    fn kind(message: &Data) -> &'static str {
        match message {
            Data::Write(_) => KINDS[0],
            Data::Transfer { .. } => KINDS[1],
            Data::SetUp { .. } => KINDS[2],
            Data::Packet { .. } => KINDS[3],
            Data::Ack { .. } => KINDS[4],
            Data::Read { .. } => KINDS[5],
            Data::Content { .. } => KINDS[6],
        }
    }

    fn bytes(message: &Data) -> u32 {
        match message {
            Data::Write(_) | Data::Transfer { .. } | Data::Read { .. } => HEADER_BYTES,
            Data::SetUp { .. } | Data::Ack { .. } => ANSWER_BYTES,
            Data::Content { has_flowed: true, .. } => 0,
            Data::Packet { bytes, .. } | Data::Content { bytes, .. } => ANSWER_BYTES + bytes,
        }
    }

    fn turn(message: &Data) -> Option<Turn> {
        match message {
            Data::Write(_) | Data::Transfer { .. } | Data::Read { .. } => {
                Some(Turn::Asks(u32::MAX))
            }
            Data::SetUp { .. } | Data::Content { .. } => Some(Turn::Answers(u32::MAX)),
            Data::Packet { number, .. } => Some(Turn::Asks(*number)),
            Data::Ack { number, .. } => Some(Turn::Answers(*number)),
        }
    }
}
