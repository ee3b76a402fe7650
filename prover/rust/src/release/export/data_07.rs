//! The prover's data of a hiding commitment up to Plonky3 0.7, which is the Merkle tree itself.

use std::any::Any;

use p3::field::Field;

use super::body::export::copier::{Copier, Copies, Part, Salted};
use super::p3;
use crate::base::erased::Erased;
use crate::format::scheme::Parameters;

/// Returns a part of the tree, or `None` unless the data has the digests of these plain trees.
pub(super) fn copy<F, T>(trees: T, data: Erased<'_>, _: &Parameters, part: Part) -> Option<Copies>
where
    F: Field,
    T: Copier<F, ProverData<Salted<F>>: 'static>,
{
    trees.copy(data.downcast::<T::ProverData<Salted<F>>>()?, part)
}

/// Returns the prover's data of preprocessed columns that have this tree.
pub(super) fn wrap<F: Field, T: Copier<F>>(
    _: T,
    tree: Box<dyn Any>,
    _: &Parameters,
) -> Option<Box<dyn Any>> {
    Some(tree)
}
