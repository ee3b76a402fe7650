//! The public functions and the `Prover` of every release of Plonky3.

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
        use super::body::like;
        use super::body::uni::Uni;
        use super::symbolic::QuotientAir;
        use $crate::call::{Verified, release};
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
            let call = Uni { config, air, trace: &trace, public_values, preprocessed, reading: Default::default() };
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
            let call = Batch { config, instances, prover_data, reading: Default::default() };
            driver::offer(&call).map($success).unwrap_or_else(|fallback| {
                let output = p3::batch_stark::prove_batch(config, instances, prover_data);
                $finish(fallback, output, &|proof| call.verify(proof).is_ok())
            })
        }

        /// A prover that never falls back.
        ///
        /// The engine or the cluster makes every proof, however small, and every failure is an [`Error`].
        /// `RPP_ENGINE`, `RPP_FALLBACK` and `RPP_AS` have no effect.
        /// The [crate's documentation](crate#typed-errors) has an example.
        #[derive(Clone, Debug)]
        #[non_exhaustive]
        pub struct Prover {
            cluster: Option<PathBuf>,
            replay: Option<Arc<Replay>>,
            limits: Limits,
            stand_in: Option<Result<Arc<StandIn>, Error>>,
            prepared: Option<Arc<Exports>>,
        }

        impl Prover {
            /// Returns a prover that uses this machine's engine, and starts the engine if necessary.
            ///
            /// All provers and free functions of a process share one engine.
            ///
            /// # Errors
            ///
            /// Returns [`Error::Unavailable`] if `rpp-node` is missing, mismatched or fails to start.
            pub fn local() -> Result<Self, Error> {
                Self::start(None)
            }

            /// Returns a prover that uses the [cluster](crate#clusters) of an identity.
            ///
            /// The identity is a directory that `rpp-node join` has created. The cluster is first called
            /// for the first proof. **Its workers read the traces, and its voters may store them.**
            ///
            /// # Errors
            ///
            /// Returns [`Error::Unavailable`] if `rpp-node` is missing, mismatched or fails to start.
            pub fn cluster(identity: impl AsRef<Path>) -> Result<Self, Error> {
                Self::start(Some(settings::absolute(identity.as_ref())))
            }

            fn start(cluster: Option<PathBuf>) -> Result<Self, Error> {
                engine::running(cluster.as_deref(), &Deadline::unlimited())?;
                Ok(Self { cluster, replay: None, limits: Limits::default(), stand_in: None, prepared: None })
            }

            crate::limits::declare_setters!();

            /// Reads the parameters of every proof from a [stand-in](crate#your-own-types), instead of
            /// from the configuration of the call.
            ///
            /// The stand-in is a supported configuration that has the same proofs as yours, including the
            /// start of its transcript. It is read now, and its generators are never used. Your
            /// configuration still verifies each proof, so a wrong stand-in never gives an invalid proof.
            ///
            /// If either configuration hides, both must have the same random codewords and salts. Each
            /// call checks that before it sends the traces, by committing to one short column with your PCS.
            /// Your Merkle trees must therefore keep upstream's type of prover's data. With a cluster,
            /// a hiding configuration must also have upstream's types for the PCS and for FRI's trees.
            #[must_use]
            pub fn like<SC: StarkGenericConfig>(self, stand_in: &SC) -> Self {
                Self { stand_in: Some(like::read(stand_in)), ..self }
            }

            fn reading<SC: StarkGenericConfig>(&self, config: &SC) -> Result<Reading, Error> {
                let mut reading = match &self.stand_in {
                    None => Reading::default(),
                    Some(Ok(stand_in)) => like::admit(config, stand_in, self.cluster.is_some())?,
                    Some(Err(error)) => return Err(error.clone()),
                };
                reading.prepared.clone_from(&self.prepared);
                Ok(reading)
            }

            /// Uses this seed for every local hiding proof, so that a conformance test can replay the masks.
            ///
            /// Whoever knows the seed can test guesses of the witness. This method may change in any release.
            #[doc(hidden)]
            #[must_use]
            pub fn with_seed(self, seed: [u8; 32]) -> Self {
                let replay = Some(Arc::new(Replay(seed)));
                Self { replay, ..self }
            }

            /// Proves one trace, as [`prove`] does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the engine makes no proof that upstream's verifier accepts.
            pub fn prove<
                SC,
                #[cfg(debug_assertions)] A: for<'a> Air<DebugConstraintBuilder<'a, Val<SC>>>,
                #[cfg(not(debug_assertions))] A,
            >(
                &self,
                config: &SC,
                air: &A,
                trace: RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
            ) -> Result<Proof<SC>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
            {
                self.prove_with_preprocessed(config, air, trace, public_values, None)
            }

            /// Proves one trace with preprocessed columns, as [`prove_with_preprocessed`] does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the engine makes no proof that upstream's verifier accepts.
            pub fn prove_with_preprocessed<
                SC,
                #[cfg(debug_assertions)] A: for<'a> Air<DebugConstraintBuilder<'a, Val<SC>>>,
                #[cfg(not(debug_assertions))] A,
            >(
                &self,
                config: &SC,
                air: &A,
                trace: RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
                preprocessed: Option<&PreprocessedProverData<SC>>,
            ) -> Result<Proof<SC>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
            {
                let proof = self.prove_borrowed(config, air, &trace, public_values, preprocessed)?;
                release(trace.values);
                Ok(proof)
            }

            /// Proves a trace that the caller keeps, so that a retry after an error needs no clone.
            ///
            /// # Errors
            ///
            /// Returns the reason if the engine makes no proof that upstream's verifier accepts.
            pub fn prove_borrowed<SC, A>(
                &self,
                config: &SC,
                air: &A,
                trace: &RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
                preprocessed: Option<&PreprocessedProverData<SC>>,
            ) -> Result<Proof<SC>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
            {
                let call = Uni { config, air, trace, public_values, preprocessed, reading: self.reading(config)? };
                driver::demand(&call, self.cluster.as_deref(), self.replay.as_deref(), &self.limits.begin())
            }

            /// Proves several tables and their lookups, as [`prove_batch`] does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the engine makes no proof that upstream's verifier accepts.
            pub fn prove_batch<
                SC,
                #[cfg(debug_assertions)] A: for<'a> Air<DebugConstraintBuilder<'a, Val<SC>, SC::Challenge>>,
                #[cfg(not(debug_assertions))] A,
            >(
                &self,
                config: &SC,
                instances: &[StarkInstance<'_, SC, A>],
                prover_data: &ProverData<SC>,
            ) -> Result<BatchProof<SC>, Error>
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
                let call = Batch { config, instances, prover_data, reading: self.reading(config)? };
                driver::demand(&call, self.cluster.as_deref(), self.replay.as_deref(), &self.limits.begin())
            }

            /// Requests the proof of one trace, and returns as soon as the cluster has accepted the job.
            ///
            /// A local prover makes the proof before it returns.
            ///
            /// # Errors
            ///
            /// Returns the reason if the cluster does not accept the job, or the engine makes no proof.
            pub fn submit<'a, SC, A>(
                &self,
                config: &'a SC,
                air: &'a A,
                trace: RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
            ) -> Result<Pending<'a, Proof<SC>>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                A: QuotientAir<SC> + for<'b> Air<VerifierConstraintFolder<'b, SC>>,
            {
                self.submit_with_preprocessed(config, air, trace, public_values, None)
            }

            /// Requests the proof of one trace with preprocessed columns, as [`submit`](Self::submit) does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the cluster does not accept the job, or the engine makes no proof.
            pub fn submit_with_preprocessed<'a, SC, A>(
                &self,
                config: &'a SC,
                air: &'a A,
                trace: RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
                preprocessed: Option<&PreprocessedProverData<SC>>,
            ) -> Result<Pending<'a, Proof<SC>>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                A: QuotientAir<SC> + for<'b> Air<VerifierConstraintFolder<'b, SC>>,
            {
                let pending = self.submit_borrowed(config, air, &trace, public_values, preprocessed)?;
                release(trace.values);
                Ok(pending)
            }

            /// Requests the proof of a trace that the caller keeps, as [`submit`](Self::submit) does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the cluster does not accept the job, or the engine makes no proof.
            pub fn submit_borrowed<'a, SC, A>(
                &self,
                config: &'a SC,
                air: &'a A,
                trace: &RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
                preprocessed: Option<&PreprocessedProverData<SC>>,
            ) -> Result<Pending<'a, Proof<SC>>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                A: QuotientAir<SC> + for<'b> Air<VerifierConstraintFolder<'b, SC>>,
            {
                let call = Uni { config, air, trace, public_values, preprocessed, reading: self.reading(config)? };
                let (key, public_values) = (call.verifier_key(), public_values.to_vec());
                let verify = move |proof: &Proof<SC>| {
                    verify_with_preprocessed(config, air, proof, &public_values, key.as_ref())
                        .map_err(|error| format!("{error:?}"))
                };
                driver::submit(&call, self.cluster.as_deref(), &self.limits, Box::new(verify))
            }

            /// Requests the proof of several tables and their lookups, as [`submit`](Self::submit) does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the cluster does not accept the job, or the engine makes no proof.
            pub fn submit_batch<'a, SC, A>(
                &self,
                config: &'a SC,
                instances: &[StarkInstance<'_, SC, A>],
                prover_data: &'a ProverData<SC>,
            ) -> Result<Pending<'a, BatchProof<SC>>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                Val<SC>: $field,
                SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
                A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>
                    + for<'b> Air<VerifierConstraintFolderWithLookups<'b, SC>>
                    + Clone
                    + 'a,
            {
                let call = Batch { config, instances, prover_data, reading: self.reading(config)? };
                let (airs, public_values) = call.verifier_inputs();
                let verify = move |proof: &BatchProof<SC>| {
                    verify_batch(config, &airs, proof, &public_values, &prover_data.common)
                        .map_err(|error| format!("{error:?}"))
                };
                driver::submit(&call, self.cluster.as_deref(), &self.limits, Box::new(verify))
            }
        }

        crate::prepared::declare!($field $(, $challenger)?);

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
