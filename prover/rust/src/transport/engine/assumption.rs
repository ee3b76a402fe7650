//! Lets a GPU prove while the AIRs compute their preprocessed values. A CPU needs their cores and their memory itself.
//!
//! A request names those values by their checksum. A call therefore assumes the checksum of the last proof with the same
//! commitment, and checks it once the engine has the request. The engine gets no values before that check.

use crate::Error;
use crate::base::checksum::checksum;
use crate::base::memo::Memo;
use crate::base::panics::{air_panicked, guarded};
use crate::base::settings;
use crate::export::call::{Call, values_checksum};
use crate::format::definition::Outline;

static CHECKSUMS: Memo<u64> = Memo::new();

/// Identifies the commitment of a call that has a GPU, and has to compute its preprocessed values.
fn key(call: &dyn Call) -> Option<u64> {
    settings::has_gpu().then_some(())?;
    let commitment = guarded(|| call.commitment()).ok()?.ok()?;
    let computes = call.reading().key().is_none() && !commitment.is_empty();
    computes.then(|| checksum(&(call.types(), commitment)))
}

pub(super) fn recall(call: &dyn Call) -> Option<u64> {
    CHECKSUMS.get(key(call)?)
}

pub(super) fn remember(call: &dyn Call, values_checksum: u64) {
    if let Some(key) = key(call) {
        CHECKSUMS.insert(key, values_checksum);
    }
}

/// Computes the values, and returns `refuted()` unless they have the assumed checksum.
pub(super) fn check(call: &dyn Call, outline: &Outline<'_>, assumed: u64) -> Result<(), Error> {
    let computed = guarded(|| values_checksum(call, outline)).map_err(air_panicked)?;
    (computed == assumed).then_some(()).ok_or_else(refuted)
}

/// The error after which a call is repeated without an assumption.
pub(super) fn refuted() -> Error {
    Error::invalid("the preprocessed values differ from those of the last call")
}
