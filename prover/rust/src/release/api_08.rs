//! The public functions with the signatures of Plonky3 0.8 and 0.9, and the facts in which
//! these releases differ from earlier ones.

// A `where` clause cannot be conditional, so the bounds of debug builds stand in the parameters.
#![allow(clippy::multiple_bound_locations)]

use p3::batch_stark::folder::{
    ProverConstraintFolderWithLookups, VerifierConstraintFolderWithLookups,
};
use p3::challenger::GrindingChallenger;
pub(super) use p3::commit::UnivariateStarkPcs as StarkPcs;
use p3::field::PrimeField64;
use p3::uni_stark::{PcsProverError, ProvingError};
use serde::Serialize;

use super::p3;
use crate::fallback::Fallback;
use crate::format::prime::Prime;

crate::api::declare! {
    uni_output: Result<Proof<SC>, ProvingError<PcsProverError<SC>>>,
    batch_output: Result<BatchProof<SC>, ProvingError<PcsProverError<SC>>>,
    success: Ok,
    finish: finish,
    field_bound: PrimeField64,
    challenger_bound: GrindingChallenger<Witness = Val<SC>>,
    pcs_error: PcsProverError<SC>,
    error_docs: {
        ///
        /// # Errors
        ///
        /// Every error is that of upstream's prover, after a fallback.
    },
}

fn finish<P: Serialize, E>(
    fallback: Fallback,
    output: Result<P, E>,
    is_valid: &dyn Fn(&P) -> bool,
) -> Result<P, E> {
    output.map(|proof| fallback.finish(proof, is_valid))
}

pub(super) mod set_up {
    use p3::uni_stark::{PcsProverError, ProvingError};

    crate::set_up::declare! {
        uni_output: Result<
            Option<(PreprocessedProverData<SC>, PreprocessedVerifierKey<SC>)>,
            ProvingError<PcsProverError<SC>>,
        >,
        batch_output: Result<Self, ProvingError<PcsProverError<SC>>>,
        success: Ok,
        map: Result::map,
        error_docs: {
            ///
            /// # Errors
            ///
            /// Every error is that of upstream's function.
        },
    }
}

/// The number of the proof format in a definition.
pub(super) const FORMAT: u32 = 8;

/// Returns the proof-of-work bits before the lookup challenges and before the out-of-domain point.
pub(super) fn outer_grinding<SC: StarkGenericConfig>(config: &SC) -> [usize; 2] {
    [
        config.lookup_proof_of_work_bits(),
        config.ood_proof_of_work_bits(),
    ]
}

/// Reports whether the AIR asks the prover to bind cells to public values, which upstream refuses.
pub(super) fn has_boundary_io<F>(air: &impl BaseAir<F>) -> bool {
    !air.public_boundary_io().is_empty()
}

/// Reports at compile time whether a configuration can be over the given field.
pub(super) const fn may_have_field<SC: StarkGenericConfig>(prime: Prime) -> bool {
    <Val<SC> as PrimeField64>::ORDER_U64 == prime as u64
}

/// Reports at compile time whether the PCS of a configuration hides.
pub(super) const fn hides<SC: StarkGenericConfig>() -> bool {
    <SC::Pcs as StarkPcs<SC::Challenge, SC::Challenger>>::ZK
}

/// Returns the result of `Pcs::commit`, unless that has failed.
pub(super) fn committed<T, E>(output: Result<T, E>) -> Option<T> {
    output.ok()
}

/// Returns the result of upstream's prover, with this crate's type of error.
fn proved<P>(output: Result<P, impl std::fmt::Debug>) -> Result<P, Error> {
    output.map_err(|error| Error::invalid(format!("Plonky3's prover has failed: {error:?}")))
}
