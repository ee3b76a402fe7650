//! The public functions of every release of Plonky3.

/// Declares the API with the signatures of one release, and imports the names that it uses.
///
/// This is a macro because the releases differ in return types and bounds, which must appear in the
/// signatures as they do upstream. `success` turns the engine's proof into the output of a free
/// function, and `finish` passes upstream's output through a `Fallback`. The calling module imports
/// `p3` and the two constraint folders with lookups, whose path depends on the release.
macro_rules! declare {
    (
        uni_output: $uni_output:ty,
        batch_output: $batch_output:ty,
        success: $success:path,
        finish: $finish:path,
        field_bound: $field:path,
        $(challenger_bound: $challenger:path, pcs_error: $pcs_error:ty,)?
        error_docs: { $(#[$error_docs:meta])* },
    ) => {
        use std::path::{Path, PathBuf};
        use std::sync::Arc;
        use std::time::Duration;

        #[cfg(debug_assertions)]
        use p3::air::DebugConstraintBuilder;
        use p3::air::symbolic::SymbolicExpressionExt;
        use p3::air::{Air, BaseAir};
        use p3::batch_stark::{BatchProof, ProverData, StarkInstance, verify_batch};
        use p3::commit::Pcs;
        use p3::field::Algebra;
        use p3::lookup::InteractionSymbolicBuilder;
        use p3::matrix::dense::RowMajorMatrix;
        use p3::uni_stark::{
            Domain, PreprocessedProverData, Proof, StarkGenericConfig, Val,
            VerifierConstraintFolder, verify_with_preprocessed,
        };

        use super::body::batch::Batch;
        use super::body::{light, light_commit, like};
        use super::body::uni::Uni;
        use super::symbolic::QuotientAir;
        use $crate::call::{Verified, release};
        use $crate::format::handle::Record;
        use $crate::limits::{Deadline, Limits};
        use $crate::prepared::Exports;
        use $crate::reading::Reading;
        use $crate::replay::Replay;
        use $crate::stand_in::StandIn;
        use $crate::{Cancellation, Error, Pending, driver, engine, settings};

        /// Proves one trace, in place of `p3_uni_stark::prove`.
        ///
        /// The engine makes the proof, and upstream's verifier checks it with `config`. Small proofs, and
        /// those that the engine cannot make, [fall back](crate#fallback) to upstream's prover.
        $(#[$error_docs])*
        ///
        /// # Panics
        ///
        /// Panics where upstream's prover does. With `RPP_FALLBACK=off`, it panics instead of falling back.
        /// It also panics if the engine finds the trace of a [hiding](crate#hiding) proof invalid.
        /// `RPP_ENGINE=off` prevents both of these panics.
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
        ) -> $uni_output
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
        $(#[$error_docs])*
        ///
        /// # Panics
        ///
        /// Panics where upstream's prover does. With `RPP_FALLBACK=off`, it panics instead of falling back.
        /// It also panics if the engine finds the trace of a [hiding](crate#hiding) proof invalid.
        /// `RPP_ENGINE=off` prevents both of these panics.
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
        ) -> $uni_output
        where
            SC: StarkGenericConfig,
            $(SC::Challenger: $challenger,)?
            A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
        {
            let call = Uni { config, air, trace: &trace, public_values, preprocessed, reading: like::reading(config) };
            match driver::offer(&call) {
                Ok(proof) => {
                    release(trace.values);
                    $success(proof)
                }
                Err(fallback) => {
                    let key = call.verifier_key();
                    let output = p3::uni_stark::prove_with_preprocessed(
                        config,
                        air,
                        trace,
                        public_values,
                        preprocessed,
                    );
                    $finish(fallback, output, &|proof| {
                        verify_with_preprocessed(config, air, proof, public_values, key.as_ref()).is_ok()
                    })
                }
            }
        }

        /// Proves several tables and their lookups, in place of `p3_batch_stark::prove_batch`.
        ///
        /// It [falls back](crate#fallback) as [`prove`] does.
        $(#[$error_docs])*
        ///
        /// # Panics
        ///
        /// Panics where upstream's prover does. With `RPP_FALLBACK=off`, it panics instead of falling back.
        /// It also panics if the engine finds the trace of a [hiding](crate#hiding) proof invalid.
        /// `RPP_ENGINE=off` prevents both of these panics.
        #[track_caller]
        pub fn prove_batch<
            SC,
            #[cfg(debug_assertions)] A: for<'a> Air<DebugConstraintBuilder<'a, Val<SC>, SC::Challenge>>,
            #[cfg(not(debug_assertions))] A,
        >(
            config: &SC,
            instances: &[StarkInstance<'_, SC, A>],
            prover_data: &ProverData<SC>,
        ) -> $batch_output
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
            let call = Batch { config, instances, prover_data, reading: like::reading(config) };
            driver::offer(&call).map($success).unwrap_or_else(|fallback| {
                let upstream = || p3::batch_stark::prove_batch(config, instances, prover_data);
                // SAFETY: The bounds make the arguments other than the configuration `Sync`.
                let output = unsafe { call.run_upstream(&fallback, upstream) };
                $finish(fallback, output, &|proof| call.verify(proof).is_ok())
            })
        }

        /// Sets the [stand-in](crate#your-own-types) for all configurations that have the type of `config`.
        ///
        /// From now on, [`prove`], [`prove_with_preprocessed`] and [`prove_batch`] read the parameters of such
        /// a configuration from the stand-in, on all threads. A later call replaces the stand-in. The rules of
        /// [`Prover::like`] apply, but a stand-in that breaks them causes a [fallback](crate#fallback) instead
        /// of an error. A `Prover` ignores this setting.
        pub fn set_stand_in<SC: StarkGenericConfig, S: StarkGenericConfig>(config: &SC, stand_in: &S) {
            let _ = config;
            $crate::stand_in::register($crate::erased::Type::of::<SC>(), like::read(stand_in));
        }

        crate::prover::declare!($field $(, $challenger, $pcs_error)?);
        crate::prepared::declare!($field $(, $challenger)?);
        crate::light::declare!($field $(, $challenger, $pcs_error)?);

        impl<SC, A> Verified for Uni<'_, SC, A>
        where
            SC: StarkGenericConfig,
            $(SC::Challenger: $challenger,)?
            A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
        {
            type Proof = Proof<SC>;

            fn hides(&self) -> bool {
                self.config.is_zk() != 0
            }

            fn verify(&self, proof: &Proof<SC>) -> Result<(), String> {
                let key = self.verifier_key();
                verify_with_preprocessed(
                    self.config,
                    self.air,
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
                + for<'a> Air<VerifierConstraintFolderWithLookups<'a, SC>>
                + Clone,
        {
            type Proof = BatchProof<SC>;

            fn hides(&self) -> bool {
                self.config.is_zk() != 0
            }

            fn is_hiding_batch(&self) -> bool {
                self.hides()
            }

            fn verify(&self, proof: &BatchProof<SC>) -> Result<(), String> {
                let (airs, public_values) = self.verifier_inputs();
                let common = &self.prover_data.common;
                verify_batch(self.config, &airs, proof, &public_values, common)
                    .map_err(|error| format!("{error:?}"))
            }
        }
    };
}

pub(crate) use declare;
