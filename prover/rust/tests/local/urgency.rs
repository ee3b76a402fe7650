//! Deadlines and priorities of a cluster's jobs.

use std::time::Duration;

use p3_field_08::PrimeCharacteristicRing;
use rpp_p3::Error;
use rpp_p3::v08::Prover;

use crate::cluster::{Dev, rpp_node};
use crate::isolation::{Isolated, scratch};
use crate::v08::circuits::{Counter, F, PLAIN, config};

fn failure(prover: &Prover) -> Option<Error> {
    prover
        .prove(&config(), &PLAIN, Counter::trace(), &[F::ZERO])
        .err()
}

#[test]
fn a_job_has_the_deadline_and_the_priority_of_its_prover() {
    let data = scratch().join("dev");
    Isolated::new().warns(&[], || {
        let (_dev, identity) = (Dev::start(&data), data.join("validator-dev"));
        let mut lower = rpp_node();
        lower.args(["circuits", "enable", "--floor", "0", "--data"]);
        assert!(lower.arg(data.join("voter-1")).status().unwrap().success());
        let cluster = || Prover::cluster(&identity).unwrap();

        for prover in [cluster(), Prover::local().unwrap()] {
            let late = failure(&prover.with_deadline(Duration::ZERO));
            assert_eq!(late.map(|error| error.code()), Some("timed-out"));
        }
        let urgent = cluster().with_deadline(Duration::from_secs(3600));
        assert_eq!(failure(&urgent.with_priority(-7)), None);
        let mut list = rpp_node();
        list.args(["jobs", "list", "--json", "--as"]);
        let jobs = String::from_utf8(list.arg(&identity).output().unwrap().stdout).unwrap();
        assert!(jobs.contains(r#""priority": -7"#), "{jobs}");
        assert!(jobs.contains(r#""deadline_ms": "#), "{jobs}");
        assert!(!jobs.contains(r#""deadline_ms": 0"#), "{jobs}");
    });
}
