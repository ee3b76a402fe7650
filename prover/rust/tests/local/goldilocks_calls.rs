//! The ways to a proof over Goldilocks. The conformance tests cover the other configurations.

use std::path::Path;

use p3_field_08::PrimeCharacteristicRing;
use p3_goldilocks_08::Goldilocks;
use rpp_p3::v08::{Prover, prove};

use crate::cluster::{Dev, remove_floor, rpp_node};
use crate::isolation::{Isolated, assert_outcomes, scratch};
use crate::v08::circuits::{PLAIN, ROWS};
use crate::v08::goldilocks::{bytes, config, trace, unreduced};

const PUBLICS: [Goldilocks; 1] = [Goldilocks::ZERO];

#[test]
fn every_kind_of_call_gives_upstreams_bytes() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        let (config, trace) = (config(2, Goldilocks::NEG_ONE), trace(ROWS, unreduced));
        let prover = Prover::local().unwrap();
        let like = prover.clone().like(&config);
        let proofs = [
            prove(&config, &PLAIN, trace.clone(), &PUBLICS).unwrap(),
            like.prove(&config, &PLAIN, trace.clone(), &PUBLICS)
                .unwrap(),
            prover
                .with_security_floor(0)
                .setup_uni(config.clone(), PLAIN, ROWS.ilog2() as usize)
                .unwrap()
                .prove(&trace, &PUBLICS)
                .unwrap(),
        ];
        let expected = bytes(p3_uni_stark_08::prove(&config, &PLAIN, trace, &PUBLICS).unwrap());
        assert!(proofs.into_iter().all(|proof| bytes(proof) == expected));
        assert_outcomes([3, 0, 0]);
    });
}

/// Returns the timeline of the newest job.
fn timeline(identity: &Path) -> String {
    let jobs = |arguments: &[&str]| {
        let mut command = rpp_node();
        command.arg("jobs").args(arguments);
        String::from_utf8(command.arg("--as").arg(identity).output().unwrap().stdout).unwrap()
    };
    let list = jobs(&["list"]);
    let is_id = |word: &&str| word.len() >= 16 && word.bytes().all(|b| b.is_ascii_hexdigit());
    let job = list.split_whitespace().find(is_id);
    jobs(&["show", job.unwrap(), "--timeline"])
}

#[test]
fn one_worker_and_four_workers_give_the_bytes_of_local_mode() {
    let data = scratch().join("dev");
    let identity = data.join("validator-dev");
    Isolated::new().env("RPP_AS", &identity).warns(&[], || {
        let (_dev, local) = (Dev::with_workers(&data, 4), Prover::local().unwrap());
        remove_floor(&data);
        let compare = |rows, start| {
            let (config, trace) = (
                config(4, Goldilocks::from_u8(start)),
                trace(rows, unreduced),
            );
            let expected = local.prove(&config, &PLAIN, trace.clone(), &PUBLICS);
            let proof = prove(&config, &PLAIN, trace, &PUBLICS).unwrap();
            assert!(bytes(proof) == bytes(expected.unwrap()));
            timeline(&identity)
        };
        assert!(compare(ROWS, 0).contains("not split"));
        // On an overloaded machine, a late worker can miss a split.
        assert!((1..=5).any(|start| compare(1 << 16, start).contains("split over 4 devices")));
    });
}
