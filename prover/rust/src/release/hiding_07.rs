//! Recognises no hiding PCS, because the engine does not make the hiding proofs of Plonky3 0.7.

use std::any::TypeId;

use super::pcs::Found;
pub(super) use super::pcs::Trees;
use crate::Error;

#[expect(
    clippy::extra_unused_type_parameters,
    reason = "later releases use the parameters"
)]
pub(super) fn find<F, E, T>(_: TypeId) -> Option<Found> {
    None
}

pub(super) fn salts<Data>(_: &Data) -> Result<Vec<Vec<u32>>, Error> {
    Ok(Vec::new())
}
