//! Sets a case up with Plonky3's types.

/// Expands to the `Entry` of one combination of types.
///
/// This is a macro because a generic function would need other trait bounds in each release.
macro_rules! entry {
    ($release:ident, $field:ident, $suite:ident) => {{
        use air::TableAir;
        use hashes::{Fields, Hashes};
        use p3::challenger::{CanObserve, CanSample};
        use p3::field::PrimeCharacteristicRing;
        use p3::{batch_stark, uni_stark};
        use $crate::case::{Case, Field, Kind, Release, Step, Suite, Types};
        use $crate::subject::{Handler, Request};

        type F = <hashes::$field as Fields>::Base;
        type E = <hashes::$field as Fields>::Extension;
        type Tree = <hashes::$suite as Hashes<F>>::Tree;
        type Challenger = <hashes::$suite as Hashes<F>>::Challenger;
        type Folds = p3::commit::ExtensionMmcs<F, E, Tree>;
        type Pcs = p3::fri::TwoAdicFriPcs<F, p3::dft::Radix2Dit<F>, Tree, Folds>;
        type Config = StarkConfig<Pcs, E, Challenger>;

        fn config(scheme: &Scheme) -> Config {
            let tree = <hashes::$suite as Hashes<F>>::tree;
            let traces = tree(&scheme.permutations, scheme.cap_height);
            let folds = Folds::new(tree(&scheme.permutations[2..], scheme.fri_cap_height));
            let pcs = Pcs::new(Default::default(), traces, fri_parameters(scheme, folds));
            let mut challenger = <hashes::$suite as Hashes<F>>::challenger(scheme);
            for step in &scheme.start_steps {
                match *step {
                    Step::Observe(value) => challenger.observe(F::from_u32(value)),
                    Step::Sample => {
                        let _: F = challenger.sample();
                    }
                }
            }
            stark_config(scheme, pcs, challenger)
        }

        fn uni(case: &Case) -> Result<Handler<'_>, String> {
            let (config, table) = (config(&case.scheme), &case.tables[0]);
            let air = TableAir::<F, false>::new(table);
            let publics = air.publics();
            let (data, key) = outcome(uni_stark::setup_preprocessed(
                &config,
                &air,
                table.log_height,
            ))?
            .unzip();
            Ok(Box::new(move |request| {
                let (data, key) = (data.as_ref(), key.as_ref());
                let proof = match request {
                    Request::UpstreamProof => outcome(uni_stark::prove_with_preprocessed(
                        &config,
                        &air,
                        air.trace(),
                        &publics,
                        data,
                    ))?,
                    Request::EngineProof => p3::Prover::local()
                        .and_then(|prover| {
                            prover.prove_with_preprocessed(
                                &config,
                                &air,
                                air.trace(),
                                &publics,
                                data,
                            )
                        })
                        .map_err(|error| error.to_string())?,
                    Request::Verify(bytes) => {
                        let proof = postcard::from_bytes(bytes).map_err(|e| e.to_string())?;
                        uni_stark::verify_with_preprocessed(&config, &air, &proof, &publics, key)
                            .map_err(|error| format!("{error:?}"))?;
                        return Ok(Vec::new());
                    }
                };
                postcard::to_allocvec(&proof).map_err(|error| error.to_string())
            }))
        }

        fn batch(case: &Case) -> Result<Handler<'_>, String> {
            let config = config(&case.scheme);
            let airs: Vec<_> = case.tables.iter().map(TableAir::<F, true>::new).collect();
            let publics: Vec<_> = airs.iter().map(TableAir::publics).collect();
            let traces: Vec<_> = airs.iter().map(TableAir::trace).collect();
            let heights: Vec<_> = case.tables.iter().map(|t| t.log_height).collect();
            let budgets: Vec<_> = case.tables.iter().map(|t| t.lookup_budget).collect();
            let data = outcome(
                batch_stark::ProverData::from_airs_and_degrees_with_lookup_budgets(
                    &config,
                    &airs,
                    &heights,
                    &budgets,
                    case.scheme.log_blowup,
                ),
            )?;
            Ok(Box::new(move |request| {
                let traces: Vec<_> = traces.iter().collect();
                let instances = batch_stark::StarkInstance::new_multiple(&airs, &traces, &publics);
                let proof = match request {
                    Request::UpstreamProof => {
                        outcome(batch_stark::prove_batch(&config, &instances, &data))?
                    }
                    Request::EngineProof => p3::Prover::local()
                        .and_then(|prover| prover.prove_batch(&config, &instances, &data))
                        .map_err(|error| error.to_string())?,
                    Request::Verify(bytes) => {
                        let proof = postcard::from_bytes(bytes).map_err(|e| e.to_string())?;
                        batch_stark::verify_batch(&config, &airs, &proof, &publics, &data.common)
                            .map_err(|error| format!("{error:?}"))?;
                        return Ok(Vec::new());
                    }
                };
                postcard::to_allocvec(&proof).map_err(|error| error.to_string())
            }))
        }

        Entry {
            types: Types {
                release: Release::$release,
                field: Field::$field,
                suite: Suite::$suite,
            },
            set_up: |case| match case.kind {
                Kind::Uni => uni(case),
                Kind::Batch => batch(case),
            },
        }
    }};
}

pub(super) use entry;
