//! The engine converts the proofs of Plonky3 0.6, also those of a cluster.

use p3_batch_stark_06::{ProverData, StarkInstance};
use p3_field_06::PrimeCharacteristicRing;
use rpp_p3::v06::Prover;

use crate::cluster::{Dev, remove_floor};
use crate::fallback::impostor;
use crate::isolation::{Isolated, scratch};
use crate::v06::circuits::{Counter, Done, F, PLAIN, PREPROCESSED, ROWS, config, config_with_cap};
use crate::v06::power::{Power, batch, power};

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
        let job = key.unwrap().submit(&trace(), &publics);
        let direct = prover.prove_with_preprocessed(&config, air, trace(), &publics, data);
        for proof in [direct, job.unwrap().wait()] {
            assert_eq!(
                postcard::to_allocvec(&proof.unwrap()),
                postcard::to_allocvec(&expected)
            );
        }
    }
}

#[test]
fn an_older_engine_is_not_asked_for_a_proof() {
    let binary = impostor(r"printf 'RPPPIPE\001\003' >&0; exec cat");
    Isolated::new().env("RPP_NODE", &binary).warns(&[], || {
        for prover in [Prover::local(), Prover::cluster("identity")] {
            let result = (prover.unwrap()).prove(&config(), &PLAIN, Counter::trace(), &[F::ZERO]);
            let error = result.err().unwrap();
            assert_eq!(error.code(), "unavailable");
            assert!(
                error.to_string().contains("too old for Plonky3 0.6"),
                "{error}"
            );
        }
    });
}

#[test]
fn an_older_engine_is_not_asked_for_a_proof_that_it_would_not_convert() {
    let binary = impostor(r"printf 'RPPPIPE\001\010' >&0; exec cat");
    Isolated::new()
        .env("RPP_NODE", &binary)
        .warns(&["nothing binds"], || {
            let (config, airs) = (config_with_cap(4), [power::<true>(32), power(1)]);
            batch!(instances, data = &config, &airs);
            let result = (Prover::local().unwrap()).prove_batch(&config, &instances, &data);
            let error = result.err().unwrap().to_string();
            assert!(error.contains("too old to convert such a proof"), "{error}");
        });
}
