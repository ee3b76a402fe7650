//! Recognises no hiding PCS, because the engine does not make the hiding proofs of Plonky3 0.7.

#![expect(
    clippy::extra_unused_type_parameters,
    reason = "later releases use the parameters"
)]

use std::fmt::Debug;

use super::pcs::Candidates;
use crate::Error;
use crate::erased::Erased;
use crate::format::scheme::{Parameters, Suite};

pub(super) trait Trees: Debug + 'static {}

impl<T: Debug + 'static> Trees for T {}

pub(super) const fn add_candidates<SC, F, T>(_: &mut Candidates, _: Suite) {}

pub(super) fn salts<SC>(_: Erased<'_>, _: &Parameters) -> Result<Vec<Vec<u32>>, Error> {
    Ok(Vec::new())
}
