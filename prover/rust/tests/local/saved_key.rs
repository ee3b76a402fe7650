//! What a key notices when its circuit changes, and the work that it saves.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};

use p3_air_08::{Air, AirBuilder, BaseAir};
use p3_matrix_08::dense::RowMajorMatrix;
use rand::SeedableRng;
use rand::rngs::StdRng;
use rpp_p3::v08::Prover;
use rpp_p3::{Cancellation, Error, Weakness, stop_engine};

use crate::cluster::{Dev, remove_floor, rpp_node};
use crate::hiding;
use crate::isolation::{Isolated, scratch};
use crate::v08::circuits::{self, F, PLAIN, ROWS, local, verifier};
use crate::v08::power::{COMPUTED, Power, power};

const BITS: usize = ROWS.ilog2() as usize;

fn salted(seed: u64) -> Prover {
    local().with_salts(move || StdRng::seed_from_u64(seed))
}

fn fixed(first: usize) -> Power<false> {
    Power {
        preprocessed: true,
        first,
        ..power(ROWS)
    }
}

#[track_caller]
fn assert_stale<T>(result: Result<T, Error>, words: &str) {
    let error = result.err().unwrap();
    assert!(
        error.code() == "stale-key" && error.to_string().contains(words),
        "{error:?}"
    );
}

#[test]
fn loading_names_what_has_changed() {
    let (config, prover) = (|| hiding::config(4, 2), salted(2));
    let saved = prover
        .setup_uni(config(), fixed(0), BITS)
        .unwrap()
        .to_bytes();
    COMPUTED.take();
    prover.load_uni(config(), fixed(0), &saved).unwrap();
    assert_eq!(COMPUTED.take(), 1);

    let other = hiding::config_with_blowup(4, 2, 3);
    assert_stale(
        prover.load_uni(other, fixed(0), &saved),
        "stale: the configuration",
    );
    assert_stale(
        salted(3).load_uni(config(), fixed(0), &saved),
        "stale: the generator",
    );
    for (air, words) in [
        (
            Power {
                offset: 1,
                ..fixed(0)
            },
            "the constraints",
        ),
        (power(ROWS), "stale: the columns"),
        (fixed(1), "stale: the preprocessed values"),
        (
            Power {
                rows: 2 * ROWS,
                ..fixed(0)
            },
            "stale: the AIR",
        ),
    ] {
        assert_stale(prover.load_uni(config(), air, &saved), words);
    }
}

#[test]
fn a_saved_key_has_the_checksum_of_its_periodic_values() {
    let golden = std::fs::read("tests/data/v2.handle").unwrap();
    let load = |air| verifier().load_uni(circuits::config(), air, &golden);
    let made = local()
        .setup_uni(circuits::config(), fixed(0), BITS)
        .unwrap();
    assert_eq!(made.to_bytes(), golden);
    let proof = made.prove(&fixed(0).trace(), &[]).unwrap();
    load(fixed(0)).unwrap().verify(&proof, &[]).unwrap();
    let changed = Power {
        period: ROWS / 2,
        ..fixed(0)
    };
    assert_stale(load(changed), "the periodic columns have changed");
}

#[test]
fn a_key_without_periodic_columns_keeps_version_1() {
    let key = local().setup(circuits::config(), circuits::PORTS, &[BITS; 2]);
    assert!(key.unwrap().to_bytes().starts_with(b"RPPHNDL\x01"));
}

#[test]
fn a_table_that_cannot_be_proved_gets_no_key() {
    for period in [2 * ROWS, 3] {
        let air = Power { period, ..fixed(0) };
        let error = local()
            .setup_uni(circuits::config(), air, BITS)
            .unwrap_err();
        assert!(
            error.code() == "invalid" && error.to_string().contains("period"),
            "{error:?}"
        );
    }
    // Plonky3 0.8 has no proof of so short a table, whatever the program accepts.
    let prover = local().accept_weakness(Weakness::ShortTable);
    let error = prover
        .setup_uni(hiding::config(4, 40), PLAIN, BITS)
        .unwrap_err();
    assert_eq!(error.code(), "weak", "{error:?}");
}

/// Breaks the rule that an AIR stays the same while a key owns it.
#[derive(Clone, Default)]
struct Changing(Arc<AtomicUsize>);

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
fn values_that_change_under_a_key_are_noticed() {
    Isolated::new().warns(&[], || {
        let air = Changing::default();
        let key = salted(2)
            .setup_uni(hiding::config(4, 2), air.clone(), BITS)
            .unwrap();
        // The engine first lacks the values, and then has the old values.
        air.0.store(1, Relaxed);
        assert_stale(key.prove(&fixed(0).trace(), &[]), CHANGED);
        air.0.store(0, Relaxed);
        key.prove(&fixed(0).trace(), &[]).unwrap();
        air.0.store(1, Relaxed);
        assert_stale(key.prove(&fixed(1).trace(), &[]), CHANGED);
    });
}

#[test]
fn wrong_settings_end_the_set_up() {
    let set_up = |prover: Prover, bits| prover.setup_uni(hiding::config(4, 2), fixed(0), bits);
    let calls = AtomicU64::new(0);
    let changing = move || StdRng::seed_from_u64(calls.fetch_add(1, Relaxed));
    let error = set_up(local().with_salts(changing), BITS).unwrap_err();
    assert!(
        error.code() == "invalid" && error.to_string().contains("does not repeat"),
        "{error:?}"
    );
    assert_eq!(set_up(local(), 23).unwrap_err().code(), "too-large");

    let cancellation = Cancellation::new();
    cancellation.cancel();
    let cancelled = set_up(local().with_cancellation(&cancellation), BITS);
    assert_eq!(cancelled.unwrap_err().code(), "cancelled");
}

#[test]
fn lookup_budgets_reach_upstream() {
    let air = Power::<true> {
        message_width: 1,
        ..power(8)
    };
    for (budget, columns) in [(0, 2), (5, 1)] {
        let prover = local().with_lookup_budgets(&[budget], 2);
        let key = prover
            .setup(circuits::config(), [air.clone()], &[3])
            .unwrap();
        assert_eq!(key.common().lookups[0].len(), columns);
    }
}

#[test]
fn a_cluster_gets_the_values_only_while_it_lacks_them() {
    let data = scratch().join("dev");
    let identity = data.join("validator-dev");
    Isolated::new().env("RPP_AS", &identity).warns(&[], || {
        let _dev = Dev::start(&data);
        remove_floor(&data);
        let prover = Prover::from_env().unwrap().with_security_floor(0);
        let (config, trace) = (|| hiding::config(4, 2), fixed(0).trace());
        let saved = prover
            .setup_uni(config(), fixed(0), BITS)
            .unwrap()
            .to_bytes();
        // A new engine has nothing, like that of a later process.
        let computed_by_a_new_process = || {
            stop_engine();
            let key = prover.load_uni(config(), fixed(0), &saved).unwrap();
            COMPUTED.take();
            key.prove(&trace, &[]).unwrap();
            key.submit(&trace, &[]).unwrap().wait().unwrap();
            COMPUTED.take()
        };
        assert_eq!([(); 2].map(|()| computed_by_a_new_process()), [1, 0]);

        let removal = rpp_node().args(["circuits", "remove", "Power"]).output();
        assert!(removal.unwrap().status.success());
        assert_eq!(computed_by_a_new_process(), 1);

        let air = Changing::default();
        let key = prover.setup_uni(config(), air.clone(), BITS).unwrap();
        air.0.store(1, Relaxed);
        assert_stale(key.prove(&trace, &[]), CHANGED);
    });
}
