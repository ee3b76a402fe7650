//! Errors in a batch give the table's index, although all tables have one name.

use p3_field_08::PrimeCharacteristicRing;
use p3_matrix_08::Matrix;
use rpp_p3::Error;
use rpp_p3::v08::Prover;

use crate::cluster::{Dev, rpp_node};
use crate::isolation::{Isolated, scratch};
use crate::v08::circuits::{F, PORTS, Port, ROWS, config};

fn assert_indices(prover: &Prover) {
    let (prover, valid) = (prover.clone().with_security_floor(0), || {
        Port::trace(0..ROWS)
    });
    let mut broken = valid();
    broken.row_mut(9)[2] = F::ONE;
    for (index, traces) in [
        (0, [broken.clone(), valid()]),
        (1, [valid(), broken]),
        // The second table receives messages that the first does not send.
        (1, [valid(), Port::trace(0..2 * ROWS)]),
    ] {
        let log_rows = traces
            .each_ref()
            .map(|trace| trace.height().ilog2() as usize);
        let key = prover.setup(config(), PORTS, &log_rows).unwrap();
        let job = key.submit(&traces, &[Vec::new(), Vec::new()]);
        match job.and_then(|job| job.wait()).err() {
            Some(Error::Unsatisfied { table, reason, .. }) => {
                assert_eq!(table, Some(index), "{reason}");
                let words = format!("table {index} of the batch");
                assert!(reason.contains(&words), "{reason}");
            }
            other => panic!("{other:?}"),
        }
    }
}

#[test]
fn the_engine_gives_the_index() {
    assert_indices(&Prover::local().unwrap());
}

#[test]
fn a_job_gives_the_index() {
    let data = scratch().join("dev");
    Isolated::new().warns(&[], || {
        let _dev = Dev::start(&data);
        let mut lower = rpp_node();
        lower.args(["circuits", "enable", "--floor", "0", "--data"]);
        assert!(lower.arg(data.join("voter-1")).status().unwrap().success());
        assert_indices(&Prover::cluster(data.join("validator-dev")).unwrap());
    });
}
