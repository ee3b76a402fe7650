//! The `Prover` of every release of Plonky3.

/// Declares the `Prover` with the bounds of one release. It uses the imports of `api::declare`.
macro_rules! declare {
    ($field:path $(, $challenger:path, $pcs_error:ty)?) => {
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
            /// Your Merkle trees must therefore keep upstream's type of prover's data. If FRI's trees have
            /// your own type, a call for a cluster also opens such a column, which includes FRI's proofs of work.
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
    };
}

pub(crate) use declare;
