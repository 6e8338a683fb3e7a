//! Keeps acknowledged writes on the client's disk if the runner asks for it, so that they are
//! audited after a restart.

use hadr_core::engine::Ctx;
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::history::OpId;

const RECEIPTS: FileName = FileName("receipts", 0);

#[derive(Clone, Copy, Debug)]
pub(super) struct Receipt {
    pub(super) session: usize,
    pub(super) op: OpId,
    pub(super) version: u32,
}

impl Record for Receipt {
    fn bytes(&self) -> u32 {
        16
    }
}

impl Receipt {
    pub(super) fn load_all(ctx: &Ctx<'_>) -> Vec<Receipt> {
        ctx.records::<Receipt>(RECEIPTS).iter().flat_map(|file| file.iter()).copied().collect()
    }

    pub(super) fn keep(self, ctx: &mut Ctx<'_>) {
        if !ctx.files("keep-receipts").is_empty() {
            ctx.append(RECEIPTS, self);
        }
    }
}
