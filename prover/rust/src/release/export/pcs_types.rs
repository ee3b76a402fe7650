//! The associated types of a configuration's PCS.

use p3::commit::Pcs;
use p3::uni_stark::StarkGenericConfig;

use super::p3;
use crate::export::key::KeyState;

pub(crate) type Data<SC> = <<SC as StarkGenericConfig>::Pcs as Pcs<
    <SC as StarkGenericConfig>::Challenge,
    <SC as StarkGenericConfig>::Challenger,
>>::ProverData;

pub(crate) type Opening<SC> = <<SC as StarkGenericConfig>::Pcs as Pcs<
    <SC as StarkGenericConfig>::Challenge,
    <SC as StarkGenericConfig>::Challenger,
>>::Proof;

pub(crate) type Commitment<SC> = <<SC as StarkGenericConfig>::Pcs as Pcs<
    <SC as StarkGenericConfig>::Challenge,
    <SC as StarkGenericConfig>::Challenger,
>>::Commitment;

/// What upstream's `commit_preprocessing` returns.
pub(crate) type Committed<SC> = (Commitment<SC>, Data<SC>);

/// Returns the commitment of a key, unless its circuit has no preprocessed columns.
pub(crate) fn commitment<SC: StarkGenericConfig>(key: &KeyState) -> Option<Commitment<SC>> {
    key.spec.sizes.first()?;
    postcard::from_bytes(&key.record.commitment).ok()
}
