//! The example `service` proves on a cluster, and a restarted process submits nothing again.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::{env, io, thread};

use p3_field_08::PrimeCharacteristicRing;
use p3_matrix_08::dense::RowMajorMatrix;
use rpp_p3::statistics;
use rpp_p3::v08::Prover;
use tokio::task::{JoinSet, spawn_blocking};

use crate::cluster::{Dev, rpp_node};
use crate::hiding;
use crate::isolation::{Isolated, is_inside, scratch};
use crate::v08::circuits::{F, PLAIN, config_with_queries};

#[allow(dead_code, reason = "the test calls `run` instead of `main`")]
#[path = "../../examples/service.rs"]
mod example;

#[test]
fn a_restarted_service_collects_its_jobs() {
    let data = scratch().join("dev");
    let identity = data.join("validator-dev");
    let _dev = (!is_inside()).then(|| Dev::start(&data));
    for _ in 0..2 {
        Isolated::new().env("RPP_AS", &identity).warns(&[], || {
            example::run(8).unwrap();
            assert_eq!(statistics().cluster, 8);
        });
    }
    let list = rpp_node()
        .args(["jobs", "list", "--json", "--as"])
        .arg(&identity)
        .output();
    let jobs = String::from_utf8(list.unwrap().stdout).unwrap();
    assert_eq!(jobs.matches(r#""state": "#).count(), 8, "{jobs}");
}

/// Keeps 32 hiding jobs in flight on one Tokio thread, and 32 stored jobs on threads of their own, until its input ends.
#[test]
#[ignore = "a test in cluster/client runs this service on a cluster whose certificates expire and whose voters fail"]
fn serves_until_its_input_ends() {
    const LOG_ROWS: usize = 7;
    const CALLS: usize = 32;
    static NEXT: AtomicUsize = AtomicUsize::new(0);
    static ENDED: AtomicBool = AtomicBool::new(false);
    fn next_request() -> Option<(RowMajorMatrix<F>, [F; 1])> {
        let first = F::from_usize(NEXT.fetch_add(1, Relaxed));
        let numbers = (0..1 << LOG_ROWS).map(|row| first + F::from_usize(row));
        let cells = numbers.flat_map(|number| [number, number.square()]);
        (!ENDED.load(Relaxed)).then(|| (RowMajorMatrix::new(cells.collect(), 2), [first]))
    }

    let prover = Prover::cluster(env::var("RPP_TEST_IDENTITY").unwrap()).unwrap();
    let prover = prover.with_security_floor(0);
    let hiding = prover
        .setup_uni(hiding::config_with_blowup(4, 40, 3), PLAIN, LOG_ROWS)
        .unwrap();
    let stored = prover
        .setup_uni(config_with_queries(40, 3), PLAIN, LOG_ROWS)
        .unwrap();
    println!(); // This ends the line of the test harness.
    thread::scope(|scope| {
        scope.spawn(|| {
            io::copy(&mut io::stdin(), &mut io::sink()).unwrap();
            ENDED.store(true, Relaxed);
        });
        for _ in 0..CALLS {
            scope.spawn(|| {
                while let Some((trace, publics)) = next_request() {
                    stored.prove(&trace, &publics).unwrap();
                    println!("proved");
                }
            });
        }
        let runtime = tokio::runtime::Builder::new_current_thread()
            .build()
            .unwrap();
        let calls = (0..CALLS).map(|_| hiding.clone()).map(|key| async move {
            while let Some((trace, publics)) = next_request() {
                let key = key.clone();
                let job = spawn_blocking(move || key.submit(&trace, &publics));
                job.await.unwrap().unwrap().await.unwrap();
                println!("proved");
            }
        });
        runtime.block_on(async { JoinSet::from_iter(calls).join_all().await });
    });
}
