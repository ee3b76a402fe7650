//! The public functions with the signatures of Plonky3 0.6 and 0.7, and the facts in which
//! these releases differ from later ones.

// A `where` clause cannot be conditional, so the bounds of debug builds stand in the parameters.
#![allow(clippy::multiple_bound_locations)]

pub(super) use p3::commit::Pcs as StarkPcs;
use p3::field::PrimeField;
use p3::lookup::folder::{ProverConstraintFolderWithLookups, VerifierConstraintFolderWithLookups};

use super::p3;
use crate::format::prime::Prime;

crate::api::declare! {
    uni_output: Proof<SC>,
    batch_output: BatchProof<SC>,
    success: std::convert::identity,
    finish: crate::fallback::Fallback::finish,
    field_bound: PrimeField,
    error_docs: {},
}

pub(super) mod set_up {
    crate::set_up::declare! {
        uni_output: Option<(PreprocessedProverData<SC>, PreprocessedVerifierKey<SC>)>,
        batch_output: Self,
        success: std::convert::identity,
        map: map,
        error_docs: {},
    }

    fn map<T, U>(output: T, change: fn(T) -> U) -> U {
        change(output)
    }
}

/// The number of the proof format in a definition.
pub(super) const FORMAT: u32 = 7;

/// Returns the proof-of-work bits before the lookup challenges and before the out-of-domain point.
pub(super) fn outer_grinding<SC: StarkGenericConfig>(_: &SC) -> [usize; 2] {
    [0, 0]
}

/// Reports whether the AIR asks the prover to bind cells to public values, which upstream refuses.
pub(super) fn has_boundary_io<F>(_: &impl BaseAir<F>) -> bool {
    false
}

/// Reports at compile time whether a configuration can be over the given field. The bounds of these
/// releases do not reveal the modulus.
pub(super) const fn may_have_field<SC: StarkGenericConfig>(prime: Prime) -> bool {
    size_of::<Val<SC>>() == prime.words() * size_of::<u32>()
}

/// Reports at compile time whether the PCS of a configuration hides.
pub(super) const fn hides<SC: StarkGenericConfig>() -> bool {
    <SC::Pcs as Pcs<SC::Challenge, SC::Challenger>>::ZK
}

/// Returns the result of `Pcs::commit`, which cannot fail.
pub(super) fn committed<T>(output: T) -> Option<T> {
    Some(output)
}

/// Returns the result of upstream's prover, which cannot fail.
fn proved<P>(output: P) -> Result<P, Error> {
    Ok(output)
}
