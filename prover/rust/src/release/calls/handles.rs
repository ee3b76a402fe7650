//! The handles: keys that borrow their inputs, and can fall back to upstream's prover.

// A `where` clause cannot be conditional, so the bounds of debug builds stand in the parameters.
#![allow(clippy::multiple_bound_locations)]

use std::sync::Arc;

#[cfg(debug_assertions)]
use p3::air::DebugConstraintBuilder;
use p3::air::symbolic::SymbolicExpressionExt;
use p3::air::{Air, BaseAir};
use p3::batch_stark::{BatchProof, ProverData};
use p3::commit::Pcs;
use p3::field::Algebra;
use p3::lookup::InteractionSymbolicBuilder;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{
    Domain, PreprocessedProverData, Proof, StarkGenericConfig, Val, VerifierConstraintFolder,
};

use super::export::batch::{self, Batch};
use super::export::like;
use super::export::pcs_types::Data;
use super::export::uni::{self, Uni};
use super::facts::{
    ProverConstraintFolderWithLookups, VerifierConstraintFolderWithLookups, proved, with_bounds,
};
use super::p3;
use super::prepared::{PreparedBatch, PreparedCircuit};
use super::prover::Prover;
use super::set_up::{generators, repeat};
use super::symbolic::QuotientAir;
use super::upstream::run_batch;
use crate::Error;
use crate::base::warning;
use crate::calls::driver::{self, Verified};
use crate::calls::fallback::Fallback;
use crate::calls::route::Place;
use crate::export::exports::Exports;

/// One AIR after its light set-up. Threads can share it.
pub struct CircuitHandle<'a, SC: StarkGenericConfig, A> {
    pub(super) config: &'a SC,
    pub(super) air: &'a A,
    pub(super) prover: Option<Prover>,
    pub(super) exports: Arc<Exports>,
}

/// The AIRs of a batch after their light set-up. Threads can share them.
pub struct BatchHandle<'a, SC: StarkGenericConfig, A> {
    pub(super) config: &'a SC,
    pub(super) airs: &'a [A],
    pub(super) prover: Option<Prover>,
    pub(super) exports: Arc<Exports>,
    /// This lacks the Merkle tree.
    pub(super) data: ProverData<SC>,
}

impl<'a, SC: StarkGenericConfig, A> CircuitHandle<'a, SC, A> {
    /// Returns the key for upstream's verifier, unless the AIR has no preprocessed columns.
    pub fn verifier_key(&self) -> Option<p3::uni_stark::PreprocessedVerifierKey<SC>> {
        uni::verifier_key(self.exports.handle()?)
    }

    /// Returns the bytes that `LightSetUp::load_circuit` takes. They contain the key and no secret.
    pub fn to_bytes(&self) -> Vec<u8> {
        self.exports.saved()
    }

    /// Returns the circuit as a prover prepares it, whose calls never fall back, and can be submitted.
    pub fn prepared(&self) -> PreparedCircuit<'a, SC, A> {
        let prover = prover_or_free::<SC>(self.prover.as_ref());
        prover.circuit(self.config, self.air, None, Some(self.exports.clone()))
    }
}

impl<SC: StarkGenericConfig, A> BatchHandle<'_, SC, A> {
    /// Returns the data for upstream's verifier.
    pub fn common(&self) -> &p3::batch_stark::CommonData<SC> {
        &self.data.common
    }

    /// Returns the bytes that `LightSetUp::load_batch` takes. They contain the key and no secret.
    pub fn to_bytes(&self) -> Vec<u8> {
        self.exports.saved()
    }

    /// Returns the batch as a prover prepares it, whose calls never fall back, and can be submitted.
    pub fn prepared(&self) -> PreparedBatch<'_, SC, A> {
        let prover = prover_or_free::<SC>(self.prover.as_ref());
        prover.batch(self.config, self.airs, &self.data, self.exports.clone())
    }
}

/// Returns a handle's prover, or else a prover with the cluster of the free functions.
pub(super) fn prover_or_free<SC>(prover: Option<&Prover>) -> Prover {
    let prover = prover
        .cloned()
        .unwrap_or_else(|| Prover::at(Place::from_env()));
    prover.or_registered::<SC>()
}

/// Returns the extension and the tree that upstream's prover needs, unless the circuit has no preprocessed columns.
fn prepare_fallback<SC: StarkGenericConfig, A: BaseAir<Val<SC>>>(
    config: &SC,
    airs: &[A],
    exports: &Exports,
    fallback: &Fallback,
) -> Result<Option<Data<SC>>, Error> {
    fallback.check_possible()?;
    let Some(handle) = exports
        .handle()
        .filter(|handle| !handle.key.sizes.is_empty())
    else {
        return Ok(None);
    };
    generators::separate(config, handle)?;
    if fallback.error.is_some() {
        warning::once(
            "a call with a handle that falls back repeats Plonky3's whole set-up, with its time and its memory.",
        );
    }
    repeat::commit_again(config, airs, handle).map(Some)
}

/// Declares the items whose bounds are those of one release of Plonky3.
macro_rules! declare {
    ($field:path $(, $challenger:path, $pcs_error:ty)?) => {
        impl<
            SC,
            #[cfg(debug_assertions)] A: for<'a> Air<DebugConstraintBuilder<'a, Val<SC>>>,
            #[cfg(not(debug_assertions))] A,
        > CircuitHandle<'_, SC, A>
        where
            SC: StarkGenericConfig,
            $(SC::Challenger: $challenger,)?
            A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
        {
            /// Proves one trace, as `prove_with_preprocessed` or the set-up's prover does.
            ///
            /// A proof never goes to upstream for being small. A fallback repeats the whole set-up.
            ///
            /// # Errors
            ///
            /// Returns the reason if the trace is invalid, if the handle turns out to be stale, if the set-up's
            /// prover makes no proof, or if a fallback fails or would repeat the key's salts. It never returns an
            /// invalid proof.
            ///
            /// # Panics
            ///
            /// Without a prover, it panics where upstream's prover does, and with `RPP_FALLBACK=off` instead of
            /// falling back.
            #[track_caller]
            pub fn prove(&self, trace: &RowMajorMatrix<Val<SC>>, public_values: &[Val<SC>]) -> Result<Proof<SC>, Error> {
                if self.prover.is_some() {
                    return self.prepared().prove(trace, public_values);
                }
                let (config, air) = (self.config, self.air);
                let reading = like::reading(config).of(&self.exports);
                let call = Uni { config, air, trace, public_values, preprocessed: None, reading };
                driver::offer(&call).or_else(|fallback| {
                    let whole = prepare_fallback(config, std::slice::from_ref(air), &self.exports, &fallback)?;
                    let data = whole.zip(self.verifier_key()).map(|(prover_data, key)| PreprocessedProverData {
                        width: key.width,
                        degree_bits: key.degree_bits,
                        commitment: key.commitment,
                        prover_data,
                    });
                    let upstream = p3::uni_stark::prove_with_preprocessed;
                    let proof = proved(upstream(config, air, trace.clone(), public_values, data.as_ref()))?;
                    fallback.finish_valid(proof, &|proof| call.verify(proof))
                })
            }
        }

        impl<
            SC,
            #[cfg(debug_assertions)] A: for<'a> Air<DebugConstraintBuilder<'a, Val<SC>, SC::Challenge>>,
            #[cfg(not(debug_assertions))] A,
        > BatchHandle<'_, SC, A>
        where
            SC: StarkGenericConfig,
            A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>
                + for<'a> Air<ProverConstraintFolderWithLookups<'a, SC>>
                + for<'a> Air<VerifierConstraintFolderWithLookups<'a, SC>>
                + Clone,
            Val<SC>: $field,
            SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
            Domain<SC>: Send + Sync,
            SC::Pcs: Sync,
            $($pcs_error: Send,)?
            $(SC::Challenger: $challenger,)?
            <SC::Pcs as Pcs<SC::Challenge, SC::Challenger>>::ProverData: Sync,
            <SC::Pcs as Pcs<SC::Challenge, SC::Challenger>>::Commitment: Sync,
        {
            /// Proves one trace for each AIR, as `prove_batch` or the set-up's prover does.
            ///
            /// A proof never goes to upstream for being small. A fallback repeats the whole set-up.
            ///
            /// # Errors
            ///
            /// Returns the errors of [`CircuitHandle::prove`].
            ///
            /// # Panics
            ///
            /// Without a prover, it panics where upstream's prover does, and with `RPP_FALLBACK=off` instead of
            /// falling back.
            #[track_caller]
            pub fn prove(
                &self,
                traces: &[&RowMajorMatrix<Val<SC>>],
                public_values: &[Vec<Val<SC>>],
            ) -> Result<BatchProof<SC>, Error> {
                if self.prover.is_some() {
                    return self.prepared().prove(traces, public_values);
                }
                let (config, instances) = (self.config, &batch::instances(self.airs, traces, public_values)?);
                let reading = like::reading(config).of(&self.exports);
                let call = Batch::new(config, instances, &self.data, reading);
                driver::offer(&call).or_else(|fallback| {
                    let whole = prepare_fallback(config, self.airs, &self.exports, &fallback)?;
                    let data = repeat::with_tree(&self.data, whole);
                    let upstream = || p3::batch_stark::prove_batch(config, instances, &data);
                    // SAFETY: The bounds make the arguments other than the configuration `Sync`.
                    let proof = proved(unsafe { run_batch(config, &fallback, upstream) })?;
                    fallback.finish_valid(proof, &|proof| call.verify(proof))
                })
            }
        }
    };
}

with_bounds!(declare);
