//! The prover's data of a hiding commitment up to Plonky3 0.7, which is the Merkle tree itself.

use p3::commit::Mmcs;
use p3::field::Field;

use super::body::salts::{Salted, Salts, copy};
use super::p3;
use crate::erased::Erased;
use crate::format::scheme::Parameters;

/// Returns the salts, or `None` unless the data has the digests of these plain trees.
pub(super) fn salts<F, T>(trees: T, data: Erased<'_>, _: &Parameters) -> Option<Salts>
where
    F: Field,
    T: Mmcs<F, ProverData<Salted<F>>: 'static>,
{
    copy(&trees.get_matrices::<Salted<F>>(data.downcast()?))
}
