//! The public types of the light set-up, for every release of Plonky3.

/// Declares the light set-up and its handles with the bounds of one release, inside the macro `api::declare`.
macro_rules! declare {
    ($field:path $(, $challenger:path, $pcs_error:ty)?) => {
        /// The settings of a [light set-up](crate#heavy-circuits), which keeps neither the extension of the
        /// preprocessed columns nor their Merkle tree.
        ///
        /// Its results are upstream's verifying data and a small handle that proves. The configuration must be supported,
        /// or have a stand-in. A set-up has your PCS commit to a few short columns, which advances the generator of its trees.
        #[derive(Clone, Default)]
        pub struct LightSetUp {
            generator: Option<light::Generator>,
            prover: Option<Prover>,
            #[allow(dead_code, reason = "Plonky3 0.6 has no budgets")]
            lookup_budgets: Option<(Vec<usize>, usize)>,
        }

        /// One AIR after its light set-up. Threads can share it.
        pub struct CircuitHandle<'a, SC: StarkGenericConfig, A> {
            config: &'a SC,
            air: &'a A,
            prover: Option<Prover>,
            exports: Arc<Exports>,
        }

        /// The AIRs of a batch after their light set-up. Threads can share them.
        pub struct BatchHandle<'a, SC: StarkGenericConfig, A> {
            config: &'a SC,
            airs: &'a [A],
            prover: Option<Prover>,
            exports: Arc<Exports>,
            /// This lacks the Merkle tree.
            data: ProverData<SC>,
        }

        impl LightSetUp {
            /// Returns settings under which the set-up and the proofs behave as the free functions do. They follow
            /// `RPP_AS`, `RPP_ENGINE`, `RPP_FALLBACK` and [`set_stand_in`].
            pub fn new() -> Self {
                Self::default()
            }

            /// Sets the generator of the salts, which hiding Merkle trees need.
            ///
            /// Each call of the function must return a new generator with the same seed. The key then equals that
            /// of upstream's set-up with a new configuration whose trees over the traces have this generator. The salts
            /// of preprocessed columns are public, so the seed may be public too. No mask is derived from it.
            ///
            /// From Plonky3 0.7 on, cloning hiding trees advances their generator. To get the key of a configuration that
            /// clones its trees for FRI, call `R::from_rng` on your generator once before you return it.
            #[must_use]
            pub fn with_salts<R: rand::Rng + 'static>(mut self, generator: impl Fn() -> R + Send + Sync + 'static) -> Self {
                self.generator = Some(Arc::new(move || Box::new(generator())));
                self
            }

            /// Gives the set-up and the proofs the cluster, the stand-in and the limits of a prover, so they never
            /// fall back. The set-up still runs on this machine.
            #[must_use]
            pub fn with_prover(mut self, prover: &Prover) -> Self {
                self.prover = Some(prover.clone());
                self
            }

            super::symbolic::since_07! {
                /// Sets the last two arguments of upstream's `from_airs_and_degrees_with_lookup_budgets` for a batch.
                #[must_use]
                pub fn with_lookup_budgets(mut self, overrides: &[usize], log_blowup: usize) -> Self {
                    self.lookup_budgets = Some((overrides.to_vec(), log_blowup));
                    self
                }
            }

            /// Sets up one AIR with `2^degree_bits` rows, as [`setup_preprocessed`](set_up::setup_preprocessed) does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the arguments do not fit together, if the configuration is not supported, or if
            /// the engine makes no correct commitment and a fallback is not allowed.
            pub fn circuit<'a, SC: StarkGenericConfig, A: QuotientAir<SC>>(
                &self,
                config: &'a SC,
                air: &'a A,
                degree_bits: usize,
            ) -> Result<CircuitHandle<'a, SC, A>, Error> {
                self.open_circuit(config, air, &[degree_bits.saturating_add(config.is_zk())], None)
            }

            /// Restores a handle from the result of [`CircuitHandle::to_bytes`], without committing again.
            ///
            /// It computes the preprocessed values once, to compare them with the handle.
            ///
            /// # Errors
            ///
            /// Returns [`Error::Invalid`] if the bytes are damaged, or if the handle is stale: the configuration, the
            /// AIR, the salts or the preprocessed values have changed.
            pub fn load_circuit<'a, SC: StarkGenericConfig, A: QuotientAir<SC>>(
                &self,
                config: &'a SC,
                air: &'a A,
                bytes: &[u8],
            ) -> Result<CircuitHandle<'a, SC, A>, Error> {
                let saved = Record::decode(bytes)?;
                self.open_circuit(config, air, &saved.degree_bits.clone(), Some(saved))
            }

            /// Sets up these AIRs, as [`from_airs_and_degrees`](set_up::ProverData::from_airs_and_degrees) does. The
            /// logarithms of their heights include the doubling by a hiding configuration.
            ///
            /// # Errors
            ///
            /// Returns the errors of [`circuit`](Self::circuit).
            pub fn batch<'a, SC, A>(
                &self,
                config: &'a SC,
                airs: &'a [A],
                trace_ext_degree_bits: &[usize],
            ) -> Result<BatchHandle<'a, SC, A>, Error>
            where
                SC: StarkGenericConfig,
                SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
                A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
            {
                self.open_batch(config, airs, trace_ext_degree_bits, None)
            }

            /// Restores a handle from the result of [`BatchHandle::to_bytes`], without committing again.
            ///
            /// # Errors
            ///
            /// Returns the errors of [`load_circuit`](Self::load_circuit).
            pub fn load_batch<'a, SC, A>(
                &self,
                config: &'a SC,
                airs: &'a [A],
                bytes: &[u8],
            ) -> Result<BatchHandle<'a, SC, A>, Error>
            where
                SC: StarkGenericConfig,
                SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
                A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
            {
                let saved = Record::decode(bytes)?;
                self.open_batch(config, airs, &saved.degree_bits.clone(), Some(saved))
            }

            fn open_circuit<'a, SC: StarkGenericConfig, A: QuotientAir<SC>>(
                &self,
                config: &'a SC,
                air: &'a A,
                bits: &[usize],
                saved: Option<Record>,
            ) -> Result<CircuitHandle<'a, SC, A>, Error> {
                let exports = light::uni(config, air, bits, self.reading::<SC>(), self.request(saved))?;
                Ok(CircuitHandle { config, air, prover: self.prover_of(&exports), exports })
            }

            fn open_batch<'a, SC, A>(
                &self,
                config: &'a SC,
                airs: &'a [A],
                bits: &[usize],
                saved: Option<Record>,
            ) -> Result<BatchHandle<'a, SC, A>, Error>
            where
                SC: StarkGenericConfig,
                SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
                A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
            {
                let (reading, request) = (self.reading::<SC>(), self.request(saved));
                let (exports, data) = light::batch(config, airs, bits, reading, request, &|bare| {
                    super::symbolic::since_07! {
                        if let Some((budgets, log_blowup)) = &self.lookup_budgets {
                            let upstream = ProverData::from_airs_and_degrees_with_lookup_budgets;
                            return committed(upstream(config, bare, bits, budgets, *log_blowup));
                        }
                    }
                    committed(ProverData::from_airs_and_degrees(config, bare, bits))
                })?;
                Ok(BatchHandle { config, airs, prover: self.prover_of(&exports), exports, data })
            }

            /// The set-up compares a stand-in with the configuration by itself, and each call admits the stand-in.
            fn reading<SC>(&self) -> Reading {
                let stand_in = match &self.prover {
                    Some(prover) => prover.stand_in.clone(),
                    None => $crate::stand_in::registered($crate::erased::Type::of::<SC>()),
                };
                stand_in.map_or_else(Reading::default, Reading::like)
            }

            fn request(&self, saved: Option<Record>) -> light::Request<'_> {
                let (identity, limits) = Prover::place(self.prover.as_ref());
                light::Request {
                    generator: self.generator.as_ref(),
                    identity,
                    is_free: self.prover.is_none(),
                    deadline: limits.begin(),
                    saved,
                }
            }

            fn prover_of(&self, exports: &Arc<Exports>) -> Option<Prover> {
                self.prover.clone().map(|prover| Prover { prepared: Some(exports.clone()), ..prover })
            }
        }

        impl Prover {
            /// Returns the cluster and the limits of a handle's prover, or else those of the free functions.
            fn place(prover: Option<&Self>) -> (Option<PathBuf>, Limits) {
                match prover {
                    Some(prover) => (prover.cluster.clone(), prover.limits.clone()),
                    None => (settings::identity(), Limits::default()),
                }
            }

            /// Returns a handle's prover, or else a prover with the cluster and the stand-in of the free functions.
            fn or_free<SC>(prover: Option<&Self>, exports: &Arc<Exports>) -> Self {
                prover.cloned().unwrap_or_else(|| Self {
                    cluster: settings::identity(),
                    replay: None,
                    limits: Limits::default(),
                    stand_in: $crate::stand_in::registered($crate::erased::Type::of::<SC>()),
                    prepared: Some(exports.clone()),
                })
            }
        }

        impl<'a, SC: StarkGenericConfig, A> CircuitHandle<'a, SC, A> {
            /// Returns the key for upstream's verifier, unless the AIR has no preprocessed columns.
            pub fn verifier_key(&self) -> Option<p3::uni_stark::PreprocessedVerifierKey<SC>> {
                light::verifier_key(self.exports.handle()?)
            }

            /// Returns the bytes that [`LightSetUp::load_circuit`] takes. They contain the key and no secret.
            pub fn to_bytes(&self) -> Vec<u8> {
                self.exports.saved()
            }

            /// Returns the circuit as a prover prepares it, whose calls never fall back, and can be submitted.
            pub fn prepared(&self) -> PreparedCircuit<'a, SC, A> {
                let prover = Prover::or_free::<SC>(self.prover.as_ref(), &self.exports);
                PreparedCircuit { prover, config: self.config, air: self.air, preprocessed: None }
            }
        }

        impl<SC: StarkGenericConfig, A> BatchHandle<'_, SC, A> {
            /// Returns the data for upstream's verifier.
            pub fn common(&self) -> &p3::batch_stark::CommonData<SC> {
                &self.data.common
            }

            /// Returns the bytes that [`LightSetUp::load_batch`] takes. They contain the key and no secret.
            pub fn to_bytes(&self) -> Vec<u8> {
                self.exports.saved()
            }

            /// Returns the batch as a prover prepares it, whose calls never fall back, and can be submitted.
            pub fn prepared(&self) -> PreparedBatch<'_, SC, A> {
                let prover = Prover::or_free::<SC>(self.prover.as_ref(), &self.exports);
                PreparedBatch { prover, config: self.config, airs: self.airs, prover_data: &self.data }
            }
        }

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
            /// Proves one trace, as [`prove_with_preprocessed`] or the set-up's [prover](LightSetUp::with_prover) does.
            ///
            /// A proof never goes to upstream for being small. [A fallback](crate#heavy-circuits) repeats the whole set-up.
            ///
            /// # Errors
            ///
            /// Returns the reason if the handle turns out to be stale, if the set-up's prover makes no proof, or if
            /// upstream returns an error after a fallback.
            ///
            /// # Panics
            ///
            /// Without a prover, it panics where [`prove_with_preprocessed`] does.
            #[track_caller]
            pub fn prove(&self, trace: &RowMajorMatrix<Val<SC>>, public_values: &[Val<SC>]) -> Result<Proof<SC>, Error> {
                if self.prover.is_some() {
                    return self.prepared().prove(trace, public_values);
                }
                let (config, air) = (self.config, self.air);
                let reading = like::reading(config).of(&self.exports);
                let call = Uni { config, air, trace, public_values, preprocessed: None, reading };
                driver::offer(&call).or_else(|fallback| {
                    let whole = light_commit::commit_again(config, std::slice::from_ref(air), &self.exports, &fallback)?;
                    let data = whole.zip(self.verifier_key()).map(|(prover_data, key)| PreprocessedProverData {
                        width: key.width,
                        degree_bits: key.degree_bits,
                        commitment: key.commitment,
                        prover_data,
                    });
                    let upstream = p3::uni_stark::prove_with_preprocessed;
                    let proof = proved(upstream(config, air, trace.clone(), public_values, data.as_ref()))?;
                    Ok(fallback.finish(proof, &|proof| call.verify(proof).is_ok()))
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
            /// Proves one trace for each AIR, as [`prove_batch`] or the set-up's [prover](LightSetUp::with_prover) does.
            ///
            /// A proof never goes to upstream for being small. [A fallback](crate#heavy-circuits) repeats the whole set-up.
            ///
            /// # Errors
            ///
            /// Returns the errors of [`CircuitHandle::prove`].
            ///
            /// # Panics
            ///
            /// Without a prover, it panics where [`prove_batch`] does.
            #[track_caller]
            pub fn prove(
                &self,
                traces: &[&RowMajorMatrix<Val<SC>>],
                public_values: &[Vec<Val<SC>>],
            ) -> Result<BatchProof<SC>, Error> {
                let (config, prepared) = (self.config, self.prepared());
                if self.prover.is_some() {
                    return prepared.prove(traces, public_values);
                }
                let instances = &prepared.instances(traces, public_values)?;
                let reading = like::reading(config).of(&self.exports);
                let call = Batch { config, instances, prover_data: &self.data, reading };
                driver::offer(&call).or_else(|fallback| {
                    let whole = light_commit::commit_again(config, self.airs, &self.exports, &fallback)?;
                    let data = light_commit::with_tree(&self.data, whole);
                    let upstream = || p3::batch_stark::prove_batch(config, instances, &data);
                    // SAFETY: The bounds make the arguments other than the configuration `Sync`.
                    let proof = proved(unsafe { call.run_upstream(&fallback, upstream) })?;
                    Ok(fallback.finish(proof, &|proof| call.verify(proof).is_ok()))
                })
            }
        }
    };
}

pub(crate) use declare;
