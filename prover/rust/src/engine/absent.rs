//! Stands in for the engine on the platforms that have none.

use crate::Error;
use crate::call::Call;
use crate::format::definition::Outline;
use crate::replay::Replay;

pub(crate) fn running() -> Result<Vec<u8>, Error> {
    Err(Error::Unsupported {
        reason: "the engine runs only on little-endian Linux and macOS".into(),
        remedy: "Prove on such a system, or call Plonky3's prover directly.".into(),
    })
}

pub(crate) fn prove(
    _: &dyn Call,
    _: &Outline<'_>,
    _: usize,
    _: Option<&Replay>,
) -> Result<Vec<u8>, Error> {
    running()
}
