//! The functions that replace upstream's provers, and may fall back to them.

// A `where` clause cannot be conditional, so the bounds of debug builds stand in the parameters.
#![allow(clippy::multiple_bound_locations)]

use p3::air::Air;
#[cfg(debug_assertions)]
use p3::air::DebugConstraintBuilder;
use p3::air::symbolic::SymbolicExpressionExt;
use p3::batch_stark::{BatchProof, ProverData, StarkInstance, verify_batch};
use p3::commit::Pcs;
use p3::field::Algebra;
use p3::lookup::InteractionSymbolicBuilder;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{
    Domain, PreprocessedProverData, Proof, StarkGenericConfig, Val, VerifierConstraintFolder,
    verify_with_preprocessed,
};

use super::export::batch::Batch;
use super::export::like;
use super::export::uni::Uni;
use super::export::verified_air::VerifiedAir;
use super::facts::{
    ProverConstraintFolderWithLookups, VerifierConstraintFolderWithLookups, error_docs, map,
    output, success, with_bounds,
};
use super::p3;
use super::platform::refuse_hiding_without_engine;
use super::symbolic::QuotientAir;
use crate::base::erased::Type;
use crate::base::freeing::release;
use crate::calls::driver::{self, Verified};
use crate::export::quotient::Quotient;
use crate::export::stand_in;

/// Sets the [stand-in](crate#your-own-types) for all configurations that have the type of `config`.
///
/// From now on, [`prove`], [`prove_with_preprocessed`] and [`prove_batch`] read the parameters of such
/// a configuration from the stand-in, on all threads, and so does a new key whose `Prover` has no stand-in
/// of its own. A later call replaces the stand-in. The rules of `Prover::like` apply, but a stand-in that
/// breaks them makes these three functions [fall back](crate#fallback).
pub fn set_stand_in<SC: StarkGenericConfig, S: StarkGenericConfig>(config: &SC, stand_in: &S) {
    let _ = config;
    stand_in::register(Type::of::<SC>(), like::read(stand_in));
}

/// The documentation of the panics of the three functions.
macro_rules! panic_docs {
    () => {
        "Panics where upstream's prover does, if a trace is invalid, and if the engine makes no \
         [hiding](crate#hiding) proof. With `RPP_FALLBACK=off`, it panics instead of any fallback. \
         The methods of `Prover` return these failures as errors."
    };
}

/// Declares the items whose bounds are those of one release of Plonky3.
macro_rules! declare {
    ($field:path $(, $challenger:path, $pcs_error:ty)?) => {
        /// Proves one trace, in place of `p3_uni_stark::prove`.
        ///
        /// The engine makes the proof. Unless they hide, small proofs and those that the engine cannot make
        /// [fall back](crate#fallback) to upstream's prover. Either proof is verified.
        #[doc = error_docs!()]
        ///
        /// # Panics
        ///
        #[doc = panic_docs!()]
        #[track_caller]
        pub fn prove<
            SC,
            #[cfg(debug_assertions)] A: for<'a> Air<DebugConstraintBuilder<'a, Val<SC>>>,
            #[cfg(not(debug_assertions))] A,
        >(
            config: &SC,
            air: &A,
            trace: RowMajorMatrix<Val<SC>>,
            public_values: &[Val<SC>],
        ) -> output!(Proof<SC>)
        where
            SC: StarkGenericConfig,
            $(SC::Challenger: $challenger,)?
            A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
        {
            prove_with_preprocessed(config, air, trace, public_values, None)
        }

        /// Proves one trace with preprocessed columns, in place of `p3_uni_stark::prove_with_preprocessed`.
        ///
        /// It [falls back](crate#fallback) as [`prove`] does.
        #[doc = error_docs!()]
        ///
        /// # Panics
        ///
        #[doc = panic_docs!()]
        #[track_caller]
        pub fn prove_with_preprocessed<
            SC,
            #[cfg(debug_assertions)] A: for<'a> Air<DebugConstraintBuilder<'a, Val<SC>>>,
            #[cfg(not(debug_assertions))] A,
        >(
            config: &SC,
            air: &A,
            trace: RowMajorMatrix<Val<SC>>,
            public_values: &[Val<SC>],
            preprocessed: Option<&PreprocessedProverData<SC>>,
        ) -> output!(Proof<SC>)
        where
            SC: StarkGenericConfig,
            $(SC::Challenger: $challenger,)?
            A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
        {
            const { refuse_hiding_without_engine::<SC>() };
            let call = Uni { config, air, trace: &trace, public_values, preprocessed, reading: like::reading(config) };
            match driver::offer(&call) {
                Ok(proof) => {
                    release(trace.values);
                    success(proof)
                }
                Err(fallback) => {
                    // Upstream's prover consumes the trace, but only the trace shows which row is invalid.
                    let kept = match fallback.may_diagnose() {
                        true => trace.clone(),
                        false => RowMajorMatrix::new(Vec::new(), 0),
                    };
                    let call = Uni { trace: &kept, reading: call.reading, config, air, public_values, preprocessed };
                    let output = p3::uni_stark::prove_with_preprocessed(config, air, trace, public_values, preprocessed);
                    map(output, |proof| {
                        let quotient = Quotient::of_proof(proof.degree_bits, proof.opened_values.quotient_chunks.len(), config.is_zk());
                        *call.reading.quotients.borrow_mut() = Vec::from_iter(quotient);
                        fallback.finish(proof, &|proof| call.verify(proof), &|| driver::diagnose(&call))
                    })
                }
            }
        }

        /// Proves several tables and their lookups, in place of `p3_batch_stark::prove_batch`.
        ///
        /// It [falls back](crate#fallback) as [`prove`] does.
        #[doc = error_docs!()]
        ///
        /// # Panics
        ///
        #[doc = panic_docs!()]
        #[track_caller]
        pub fn prove_batch<
            SC,
            #[cfg(debug_assertions)] A: for<'a> Air<DebugConstraintBuilder<'a, Val<SC>, SC::Challenge>>,
            #[cfg(not(debug_assertions))] A,
        >(
            config: &SC,
            instances: &[StarkInstance<'_, SC, A>],
            prover_data: &ProverData<SC>,
        ) -> output!(BatchProof<SC>)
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
            const { refuse_hiding_without_engine::<SC>() };
            let call = Batch::new(config, instances, prover_data, like::reading(config));
            driver::offer(&call).map(success).unwrap_or_else(|fallback| {
                let output = p3::batch_stark::prove_batch(config, instances, prover_data);
                map(output, |proof| {
                    let tables = proof.degree_bits.iter().zip(&proof.opened_values.instances);
                    let quotients = tables.map_while(|(&bits, opened)| {
                        Quotient::of_proof(bits, opened.base_opened_values.quotient_chunks.len(), config.is_zk())
                    });
                    *call.reading.quotients.borrow_mut() = quotients.collect();
                    fallback.finish(proof, &|proof| call.verify(proof), &|| driver::diagnose(&call))
                })
            })
        }

        impl<SC, A> Verified for Uni<'_, SC, A>
        where
            SC: StarkGenericConfig,
            $(SC::Challenger: $challenger,)?
            A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
        {
            type Proof = Proof<SC>;

            fn verify(&self, proof: &Proof<SC>) -> Result<(), String> {
                let key = self.verifier_key();
                let air = VerifiedAir::new(self.air, self.reading.quotients.borrow().first(), proof.degree_bits);
                verify_with_preprocessed(
                    self.config,
                    &air,
                    proof,
                    self.public_values,
                    key.as_ref(),
                )
                .map_err(|error| format!("{error:?}"))
            }
        }

        impl<SC, A> Verified for Batch<'_, SC, A>
        where
            SC: StarkGenericConfig,
            $(SC::Challenger: $challenger,)?
            Val<SC>: $field,
            SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
            A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>
                + for<'a> Air<VerifierConstraintFolderWithLookups<'a, SC>>,
        {
            type Proof = BatchProof<SC>;

            fn verify(&self, proof: &BatchProof<SC>) -> Result<(), String> {
                let airs = self.instances.iter().map(|instance| instance.air);
                let airs = VerifiedAir::batch(airs, &self.reading.quotients.borrow(), &proof.degree_bits);
                let public_values = Vec::from_iter(self.instances.iter().map(|instance| instance.public_values.clone()));
                verify_batch(self.config, &airs, proof, &public_values, self.common)
                    .map_err(|error| format!("{error:?}"))
            }
        }
    };
}

with_bounds!(declare);
