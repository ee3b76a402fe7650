//! Remembers the circuits for which upstream's verifier has refused the engine's proof.
//!
//! The cause is a wrong stand-in, or a revision of Plonky3 with other proofs, so it lasts. Without this
//! record, every call of such a circuit would pay for both provers.

use crate::Error;
use crate::base::checksum::checksum;
use crate::base::memo::Memo;
use crate::export::call::{Call, export};

static REJECTIONS: Memo<Error> = Memo::new();

/// Identifies the circuit of a call and its heights.
fn key(call: &dyn Call) -> Option<u64> {
    let outline = call.outline().ok()?;
    let heights = Vec::from_iter(outline.shapes.iter().map(|shape| shape.log_height));
    // Only a stand-in can have the wrong start of the transcript.
    let stand_in = call.reading().stand_in.iter().flatten().next();
    let start = stand_in.map(|stand_in| &stand_in.hashing.start);
    let body = export(call, &outline).ok()?.body;
    Some(checksum(&(call.types(), body, heights, start)))
}

/// Returns the error of an earlier call of the same circuit, if its proof was refused.
pub(crate) fn recall(call: &dyn Call) -> Option<Error> {
    if REJECTIONS.is_empty() {
        return None;
    }
    REJECTIONS.get(key(call)?)
}

pub(crate) fn remember(call: &dyn Call, error: &Error) {
    if let Some(key) = key(call) {
        REJECTIONS.insert(key, error.clone());
    }
}
