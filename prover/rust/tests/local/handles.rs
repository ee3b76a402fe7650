//! What a handle refuses, and what it saves with the engine and with a cluster.

use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};

use p3_air_08::{Air, AirBuilder, BaseAir};
use p3_field_08::PrimeCharacteristicRing;
use p3_matrix_08::dense::RowMajorMatrix;
use p3_uni_stark_08::verify_with_preprocessed;
use rand::SeedableRng;
use rand::rngs::StdRng;
use rpp_p3::v08::{LightSetUp, Prover};
use rpp_p3::{Cancellation, Error, statistics, stop_engine};

use crate::cluster::{Dev, remove_floor, rpp_node};
use crate::fallback::impostor;
use crate::hiding;
use crate::isolation::{Isolated, assert_outcomes, scratch};
use crate::v08::circuits::{self, Counter, F, PLAIN, PREPROCESSED, ROWS};
use crate::v08::power::{COMPUTED, Power, power};

const BITS: usize = ROWS.ilog2() as usize;

fn salted(seed: u64) -> LightSetUp {
    LightSetUp::new().with_salts(move || StdRng::seed_from_u64(seed))
}

fn fixed(first: usize) -> Power<false> {
    Power {
        preprocessed: true,
        first,
        ..power(ROWS)
    }
}

#[track_caller]
fn assert_invalid<T>(result: Result<T, Error>, words: &str) {
    let error = result.err().unwrap();
    assert!(
        error.code() == "invalid" && error.to_string().contains(words),
        "{error:?}"
    );
}

#[test]
fn a_handle_of_version_1_is_loaded() {
    let golden = std::fs::read("tests/data/v1.handle").unwrap();
    Isolated::new().warns(&[], || {
        let (config, set_up) = (hiding::config(4, 2), salted(2));
        let made = set_up.circuit(&config, &PREPROCESSED, BITS).unwrap();
        assert!(made.to_bytes() == golden);
        let circuit = set_up
            .load_circuit(&config, &PREPROCESSED, &golden)
            .unwrap();
        let proof = circuit.prove(&Counter::trace(), &[F::ZERO]).unwrap();
        let key = hiding::key_with_seed(2);
        verify_with_preprocessed(&config, &PREPROCESSED, &proof, &[F::ZERO], Some(&key)).unwrap();
    });
}

#[test]
fn loading_names_what_has_changed() {
    Isolated::new().warns(&[], || {
        let (config, air, set_up) = (hiding::config(4, 2), fixed(0), salted(2));
        let saved = set_up.circuit(&config, &air, BITS).unwrap().to_bytes();
        let load =
            |set_up: &LightSetUp, config, air| set_up.load_circuit(config, &air, &saved).map(drop);

        COMPUTED.take();
        load(&set_up, &config, fixed(0)).unwrap();
        assert_eq!(COMPUTED.take(), 1);

        let other = hiding::config_with_blowup(4, 2, 3);
        assert_invalid(load(&set_up, &other, fixed(0)), "stale: the configuration");
        assert_invalid(
            load(
                &set_up,
                &config,
                Power {
                    offset: 1,
                    ..fixed(0)
                },
            ),
            "the constraints",
        );
        assert_invalid(load(&set_up, &config, power(ROWS)), "stale: the columns");
        assert_invalid(load(&salted(3), &config, fixed(0)), "stale: the generator");
        assert_invalid(
            load(&set_up, &config, fixed(1)),
            "stale: the preprocessed values",
        );
        assert_invalid(
            load(
                &set_up,
                &config,
                Power {
                    rows: 2 * ROWS,
                    ..fixed(0)
                },
            ),
            "stale: the AIR",
        );
        assert_invalid(set_up.load_circuit(&config, &air, &saved[..40]), "damaged");
        assert_invalid(
            set_up.load_batch(&config, &[power::<true>(ROWS)], &saved),
            "stale",
        );
        assert_invalid(
            set_up.load_batch(&config, &vec![power::<true>(ROWS); 2], &saved),
            "number of tables",
        );
    });
}

/// Breaks the rule that an AIR stays the same while a handle borrows it.
#[derive(Default)]
struct Changing(AtomicUsize);

impl BaseAir<F> for Changing {
    fn width(&self) -> usize {
        fixed(0).width()
    }

    fn preprocessed_width(&self) -> usize {
        1
    }

    fn preprocessed_trace(&self) -> Option<RowMajorMatrix<F>> {
        fixed(self.0.load(Relaxed)).preprocessed_trace()
    }
}

impl<AB: AirBuilder<F = F>> Air<AB> for Changing {
    fn eval(&self, builder: &mut AB) {
        fixed(0).eval(builder);
    }
}

const CHANGED: &str = "stale: the preprocessed values";

#[test]
fn values_that_change_under_a_handle_are_noticed_by_every_prover() {
    for engine in ["on", "off"] {
        Isolated::new().env("RPP_ENGINE", engine).warns(&[], || {
            let (config, air) = (hiding::config(4, 2), Changing::default());
            let circuit = salted(2).circuit(&config, &air, BITS).unwrap();
            // The engine first lacks the values, and then has the old values.
            air.0.store(1, Relaxed);
            assert_invalid(circuit.prove(&fixed(0).trace(), &[]), CHANGED);
            air.0.store(0, Relaxed);
            circuit.prove(&fixed(0).trace(), &[]).unwrap();
            air.0.store(1, Relaxed);
            assert_invalid(circuit.prove(&fixed(1).trace(), &[]), CHANGED);
            assert_eq!(statistics().fallbacks, 0);
        });
    }
}

#[test]
fn wrong_arguments_are_errors() {
    Isolated::new().warns(&[], || {
        let (config, air) = (hiding::config(4, 2), fixed(0));
        assert_invalid(
            LightSetUp::new().circuit(&config, &air, BITS),
            "has no generator",
        );
        let calls = AtomicU64::new(0);
        let changing = move || StdRng::seed_from_u64(calls.fetch_add(1, Relaxed));
        assert_invalid(
            LightSetUp::new()
                .with_salts(changing)
                .circuit(&config, &air, BITS),
            "does not repeat",
        );
        assert_invalid(salted(2).circuit(&config, &air, BITS + 1), "with 64 rows");
        assert_invalid(salted(2).circuit(&config, &air, usize::MAX), "degree bits");
        assert_invalid(
            salted(2).batch(&config, &[power::<true>(ROWS)], &[]),
            "1 AIRs and 0 heights",
        );
        assert_eq!(
            salted(2).circuit(&config, &air, 23).err().unwrap().code(),
            "too-large"
        );

        let circuit = salted(2).circuit(&config, &air, BITS).unwrap();
        let taller = Power {
            rows: 2 * ROWS,
            ..fixed(0)
        }
        .trace();
        assert_invalid(
            circuit.prepared().prove(&taller, &[]),
            "shape of its preprocessed data",
        );

        let cancellation = Cancellation::new();
        cancellation.cancel();
        let prover = Prover::local().unwrap().with_cancellation(&cancellation);
        let cancelled = salted(2).with_prover(&prover).circuit(&config, &air, BITS);
        assert_eq!(cancelled.err().unwrap().code(), "cancelled");
    });
}

#[test]
fn a_circuit_without_preprocessed_columns_has_a_handle_too() {
    Isolated::new().warns(&[], || {
        let (config, set_up) = (circuits::config(), LightSetUp::new());
        let saved = set_up.circuit(&config, &PLAIN, BITS).unwrap().to_bytes();
        let circuit = set_up.load_circuit(&config, &PLAIN, &saved).unwrap();
        assert!(circuit.verifier_key().is_none());
        circuit
            .prove(&Counter::trace_with(2 * ROWS), &[F::ZERO])
            .unwrap();
        assert_outcomes([1, 0, 0]);
    });
}

#[test]
fn lookup_budgets_reach_upstream() {
    let (config, airs) = (
        circuits::config(),
        [Power::<true> {
            message_width: 1,
            ..power(8)
        }],
    );
    for (budget, columns) in [(0, 2), (5, 1)] {
        let set_up = LightSetUp::new().with_lookup_budgets(&[budget], 2);
        let batch = set_up.batch(&config, &airs, &[3]).unwrap();
        assert_eq!(batch.common().lookups[0].len(), columns);
    }
}

#[test]
fn an_older_engine_leaves_the_set_up_to_this_process() {
    let test = Isolated::new().env(
        "RPP_NODE",
        impostor(r"printf 'RPPPIPE\001\012' >&0; exec cat"),
    );
    test.warns(&["too old for a light set-up"], || {
        let config = hiding::config(4, 2);
        let circuit = salted(2).circuit(&config, &PREPROCESSED, BITS).unwrap();
        let key = hiding::key_with_seed(2);
        assert_eq!(circuit.verifier_key().unwrap().commitment, key.commitment);
        let strict = salted(2).with_prover(&Prover::local().unwrap());
        let error = strict.circuit(&config, &PREPROCESSED, BITS).err().unwrap();
        assert_eq!((error.code(), statistics().set_ups), ("unavailable", 0));
    });
}

#[test]
fn a_fallback_says_what_it_costs() {
    let warnings = [
        "Plonky3's set-up",
        "Plonky3's prover",
        "repeats Plonky3's whole set-up",
    ];
    Isolated::new()
        .env("RPP_NODE", "./absent")
        .warns(&warnings, || {
            let (config, air) = (hiding::config(4, 2), fixed(0));
            let circuit = salted(2).circuit(&config, &air, BITS).unwrap();
            let proof = circuit.prove(&air.trace(), &[]).unwrap();
            verify_with_preprocessed(&config, &air, &proof, &[], circuit.verifier_key().as_ref())
                .unwrap();
            assert_outcomes([0, 0, 1]);
        });
}

#[test]
fn a_cluster_gets_the_values_only_while_it_lacks_them() {
    let data = scratch().join("dev");
    let identity = data.join("validator-dev");
    Isolated::new().env("RPP_AS", &identity).warns(&[], || {
        let _dev = Dev::start(&data);
        remove_floor(&data);
        let (config, air, set_up) = (hiding::config(4, 2), fixed(0), salted(2));
        let saved = set_up.circuit(&config, &air, BITS).unwrap().to_bytes();
        // A new engine has nothing, like that of a later process.
        let computed_by_a_new_process = || {
            stop_engine();
            let circuit = set_up.load_circuit(&config, &air, &saved).unwrap();
            COMPUTED.take();
            circuit.prove(&air.trace(), &[]).unwrap();
            circuit
                .prepared()
                .submit(&air.trace(), &[])
                .unwrap()
                .wait()
                .unwrap();
            COMPUTED.take()
        };
        assert_eq!([(); 2].map(|()| computed_by_a_new_process()), [1, 0]);

        let removal = rpp_node().args(["circuits", "remove", "Power"]).output();
        assert!(removal.unwrap().status.success());
        assert_eq!(computed_by_a_new_process(), 1);

        // A circuit that was prepared with upstream's data is compared with that data only once.
        let plain = circuits::config();
        let (whole, _) = p3_uni_stark_08::setup_preprocessed(&plain, &air, BITS)
            .unwrap()
            .unwrap();
        let circuit = Prover::cluster(&identity)
            .unwrap()
            .prepare(&plain, &air, Some(&whole));
        circuit.prove(&air.trace(), &[]).unwrap();
        stop_engine();
        COMPUTED.take();
        circuit.prove(&air.trace(), &[]).unwrap();
        assert_eq!((COMPUTED.take(), statistics().cluster), (0, 8));

        // A handle that turns out to be stale does not go on to this machine's engine, which has the old values.
        let (air, trace) = (Changing::default(), fixed(0).trace());
        let circuit = set_up.circuit(&config, &air, BITS).unwrap();
        let local = salted(2).with_prover(&Prover::local().unwrap());
        let local = local.load_circuit(&config, &air, &circuit.to_bytes());
        local.unwrap().prove(&trace, &[]).unwrap();
        air.0.store(1, Relaxed);
        assert_invalid(circuit.prove(&trace, &[]), CHANGED);
    });
}
