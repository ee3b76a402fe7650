//! A key reports every failure as an error, and never falls back.

use std::time::Duration;

use p3_field_08::PrimeCharacteristicRing;
use p3_matrix_08::dense::RowMajorMatrix;
use p3_uni_stark_08::verify_with_preprocessed;
use rand::SeedableRng;
use rand::rngs::StdRng;
use rpp_p3::v08::Prover;
use rpp_p3::{Error, Weakness, statistics, stop_engine};

use crate::cluster::{Dev, remove_floor};
use crate::hiding;
use crate::isolation::{Isolated, assert_outcomes, engine, kill, scratch};
use crate::v08::circuits::{
    self, Counter, F, ON_EVALUATION, ON_PREPROCESSED, PLAIN, PORTS, PREPROCESSED, Port, ROWS,
    local, verifier,
};
use crate::wrong_leaf::OneWrongLeaf;

const LOG_ROWS: usize = ROWS.ilog2() as usize;
const PUBLICS: &[F] = &[F::ZERO];

#[track_caller]
fn assert_error<T>(result: Result<T, Error>, code: &str, words: &str) {
    let error = result.err().unwrap();
    assert!(
        error.code() == code && error.to_string().contains(words),
        "{error:?}"
    );
}

fn broken_trace() -> RowMajorMatrix<F> {
    let mut trace = Counter::trace();
    trace.row_mut(5)[1] = F::ONE;
    trace
}

#[test]
fn wrong_arguments_are_errors() {
    Isolated::new().warns(&[], || {
        let (prover, config) = (local(), || hiding::config(4, 2));
        assert_error(
            prover.setup_uni(config(), PLAIN, 1024),
            "invalid",
            "2^1024 rows",
        );
        assert_error(
            prover.setup_uni(config(), PREPROCESSED, 6),
            "invalid",
            "with 64 rows",
        );
        assert_error(
            prover.setup(config(), PORTS, &[5]),
            "invalid",
            "2 AIRs and 1 heights",
        );

        for air in [PLAIN, PREPROCESSED] {
            let key = prover.setup_uni(config(), air, LOG_ROWS).unwrap();
            assert_error(key.prove(&broken_trace(), PUBLICS), "unsatisfied", "row 5");
            assert_error(key.submit(&broken_trace(), PUBLICS), "unsatisfied", "row 5");
            assert_error(
                key.prove(&Counter::trace_with(64), PUBLICS),
                "invalid",
                "has 64 rows",
            );
            assert_error(
                key.prove(&RowMajorMatrix::new(Vec::new(), 0), PUBLICS),
                "invalid",
                "0 columns",
            );
            assert_error(
                key.prove(&Counter::trace(), &[]),
                "invalid",
                "0 public values",
            );
            let hurried = key.with_prover(&prover.clone().with_time_limit(Duration::ZERO));
            assert_error(
                hurried.prove(&Counter::trace(), PUBLICS),
                "timed-out",
                "limit",
            );
        }

        let prover = prover.accept_weakness(Weakness::RevealedBus);
        let key = prover.setup(config(), PORTS, &[LOG_ROWS; 2]).unwrap();
        let (traces, publics) = (
            [Port::trace(0..ROWS), Port::trace(1..=ROWS)],
            [Vec::new(), Vec::new()],
        );
        assert_error(key.prove(&traces[..1], &publics), "invalid", "1 traces");
        assert_error(key.prove(&traces, &publics), "unsatisfied", "wire");
        assert_outcomes([0, 0, 0]);
    });
}

#[test]
fn a_panic_of_the_air_is_an_error() {
    Isolated::new().warns(&[], || {
        let set_up = || local().setup_uni(circuits::config(), PREPROCESSED, LOG_ROWS);
        ON_EVALUATION.set(Some(|| panic!("no constraints")));
        assert_error(set_up(), "invalid", "no constraints");

        ON_PREPROCESSED.set(Some(|| panic!("no values")));
        let key = set_up().unwrap();
        assert_error(
            key.prove(&Counter::trace(), PUBLICS),
            "invalid",
            "no values",
        );
        key.prove(&Counter::trace(), PUBLICS).unwrap();
    });
}

#[test]
fn a_killed_engine_costs_one_error() {
    Isolated::new().warns(&[], || {
        let prover = local();
        ON_PREPROCESSED.set(Some(|| kill(engine())));
        let key = prover
            .setup_uni(hiding::config(4, 2), PREPROCESSED, LOG_ROWS)
            .unwrap();
        assert_error(key.prove(&Counter::trace(), PUBLICS), "engine", "SIGKILL");
        key.prove(&Counter::trace(), PUBLICS).unwrap();
        assert_outcomes([1, 0, 0]);
    });
}

#[test]
fn a_key_never_falls_back() {
    Isolated::new().env("RPP_ENGINE", "off").warns(&[], || {
        assert_error(Prover::from_env(), "unavailable", "RPP_ENGINE is off");
        let prover = local();
        let key = prover
            .setup_uni(circuits::config(), PREPROCESSED, LOG_ROWS)
            .unwrap();
        key.prove(&Counter::trace(), PUBLICS).unwrap();

        stop_engine();
        // SAFETY: No other thread of this process reads the environment.
        unsafe { std::env::set_var("RPP_NODE", "./absent") };
        assert_error(
            key.prove(&Counter::trace(), PUBLICS),
            "unavailable",
            "absent",
        );
        assert_error(
            prover.setup_uni(circuits::config(), PREPROCESSED, LOG_ROWS),
            "unavailable",
            "absent",
        );
        assert_outcomes([1, 0, 0]);
        assert_eq!(statistics().disabled, 0);
    });
}

#[test]
fn a_saved_handle_is_loaded_as_the_key_of_its_own_circuit() {
    let golden = std::fs::read("tests/data/v1.handle").unwrap();
    let (local, config) = (local(), || hiding::config(4, 2));
    let prover = local.clone().with_salts(|| StdRng::seed_from_u64(2));
    let made = prover.setup_uni(config(), PREPROCESSED, LOG_ROWS).unwrap();
    let key = prover.load_uni(config(), PREPROCESSED, &golden).unwrap();
    // Version 2 differs only in its number, and in the checksums of the periodic values and of the whole.
    let (saved, fields) = (key.to_bytes(), 8..golden.len() - 8);
    assert!(saved == made.to_bytes() && saved[fields.clone()] == golden[fields]);
    assert_eq!((saved[7], saved.len()), (2, golden.len() + 8));
    let (proof, theirs) = (
        key.prove(&Counter::trace(), PUBLICS).unwrap(),
        hiding::key_with_seed(2),
    );
    verify_with_preprocessed(&config(), &PREPROCESSED, &proof, PUBLICS, Some(&theirs)).unwrap();

    assert_error(
        prover.load_uni(config(), PREPROCESSED, b"text"),
        "damaged-key",
        "not a saved key",
    );
    assert_error(
        prover.load_uni(config(), PREPROCESSED, &golden[..40]),
        "damaged-key",
        "damaged",
    );
    assert_error(
        local.load_uni(config(), PREPROCESSED, &golden),
        "stale-key",
        "the key is stale: the generator",
    );
    assert_error(
        prover.load_uni(config(), PLAIN, &golden),
        "stale-key",
        "the key is stale: the columns",
    );
    assert_error(
        prover.load_uni(circuits::config(), PREPROCESSED, &golden),
        "stale-key",
        "the key is stale",
    );
    assert_error(
        prover.load(config(), PORTS, &golden),
        "stale-key",
        "the number of tables",
    );
}

#[test]
fn the_text_of_a_key_shows_no_generator() {
    let key = local()
        .setup_uni(hiding::config(4, 2), PLAIN, LOG_ROWS)
        .unwrap();
    let air = std::any::type_name::<Counter>();
    assert_eq!(
        format!("{key:?}"),
        format!("UniKey {{ air: {air:?}, log_rows: [5], place: Local, .. }}")
    );
}

#[test]
fn a_key_stays_with_its_cluster() {
    let data = scratch().join("dev");
    Isolated::new()
        .env("RPP_AS", data.join("validator-dev"))
        .warns(&[], || {
            let dev = Dev::start(&data);
            let key = Prover::from_env()
                .unwrap()
                .with_security_floor(0)
                .setup_uni(hiding::config(4, 2), PREPROCESSED, LOG_ROWS)
                .unwrap();
            assert_error(
                key.prove(&Counter::trace(), PUBLICS),
                "refused",
                "below-floor",
            );
            remove_floor(&data);
            let [valid, broken] = [Counter::trace(), broken_trace()]
                .map(|trace| key.submit(&trace, PUBLICS).unwrap());
            assert_eq!(valid.id().map(|id| id.len()), Some(64));
            valid.wait().unwrap();
            assert_error(broken.wait(), "unsatisfied", "row 5");

            let salts = || StdRng::seed_from_u64(2);
            let faulty = verifier().with_salts(move || OneWrongLeaf(salts(), 0));
            let saved = faulty
                .setup_uni(hiding::config(4, 2), PREPROCESSED, LOG_ROWS)
                .unwrap()
                .to_bytes();
            let prover = Prover::from_env()
                .unwrap()
                .with_security_floor(0)
                .with_salts(salts);
            let wrong = prover
                .load_uni(hiding::config(4, 2), PREPROCESSED, &saved)
                .unwrap();
            let error = wrong.prove(&Counter::trace(), PUBLICS).err().unwrap();
            assert!(
                error.remedy().contains("has a wrong commitment"),
                "{error:?}"
            );

            drop(dev);
            assert_error(key.prove(&Counter::trace(), PUBLICS), "unavailable", "");
            assert_outcomes([0, 0, 0]);
            assert_eq!(statistics().cluster, 1);
        });
}
