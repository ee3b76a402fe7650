//! The engine converts the proofs of Plonky3 0.6, also those of a cluster.

use p3_field_06::PrimeCharacteristicRing;
use rpp_p3::v06::Prover;

use crate::cluster::{Dev, remove_floor};
use crate::isolation::scratch;
use crate::v06::circuits::{Counter, F, PREPROCESSED, ROWS, config};

#[test]
fn every_way_to_a_proof_gives_upstreams_bytes() {
    let directory = scratch().join("dev");
    let _dev = Dev::start(&directory);
    remove_floor(&directory);
    let (config, air, trace, publics) = (config(), &PREPROCESSED, Counter::trace, [F::ZERO]);
    let data = Counter::setup(&config);
    let data = Some(&data);
    let expected = p3_uni_stark_06::prove_with_preprocessed(&config, air, trace(), &publics, data);
    for prover in [
        Prover::local(),
        Prover::cluster(directory.join("validator-dev")),
    ] {
        let prover = prover.unwrap().with_security_floor(0);
        let key = prover.setup_uni(self::config(), PREPROCESSED, ROWS.ilog2() as usize);
        let key = key.unwrap();
        let job = key.submit(&trace(), &publics).unwrap();
        let resumed = job.id().map(|id| key.job(&id, &publics).unwrap().wait());
        let direct = prover.prove_with_preprocessed(&config, air, trace(), &publics, data);
        for proof in [direct, job.wait()].into_iter().chain(resumed) {
            assert_eq!(
                postcard::to_vec(&proof.unwrap()),
                postcard::to_vec(&expected)
            );
        }
    }
}
