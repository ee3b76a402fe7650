//! A light set-up gives upstream's key, and its handle serves the engine and upstream's prover.

use super::circuits::{Done, PREPROCESSED, ROWS};
use super::goldilocks::{self, bytes};
use super::p3::batch_stark::{ProverData, verify_batch};
use super::p3::field::PrimeCharacteristicRing;
use super::p3::goldilocks::Goldilocks;
use super::p3::uni_stark::{self, Proof};
use super::power::{COMPUTED, Power, power};
use super::rpp::LightSetUp;
use super::salted::{Config, PUBLIC_SEED, config, describe, fixed, rng};
use crate::isolation::{Isolated, children};

/// Sets up a hiding batch and proves it twice with a loaded handle. Returns how often each proof has computed a table's columns.
fn prove_hiding_batch(cap_height: usize) -> [usize; 2] {
    let (airs, bits) = ([fixed(32, 0), power(32), fixed(64, 1), fixed(32, 2), fixed(64, 3)], [6, 6, 7, 6, 7]);
    let theirs: ProverData<Config> = ProverData::from_airs_and_degrees(&config(cap_height, PUBLIC_SEED), &airs, &bits).done();
    // The configuration's own generator does not make the key.
    let config = config(cap_height, 99);
    let set_up = LightSetUp::new().with_salts(|| rng(PUBLIC_SEED));
    let made = set_up.batch(&config, &airs, &bits).unwrap();
    let loaded = set_up.load_batch(&config, &airs, &made.to_bytes()).unwrap();
    assert!(describe(made.common()) == describe(&theirs.common));
    assert!(describe(loaded.common()) == describe(&theirs.common));

    let (traces, publics) = (airs.each_ref().map(Power::trace), vec![Vec::new(); airs.len()]);
    [(); 2].map(|()| {
        COMPUTED.take();
        let proof = loaded.prove(&traces.each_ref(), &publics).unwrap();
        let computed = COMPUTED.take();
        verify_batch(&config, &airs, &proof, &publics, &theirs.common).unwrap();
        computed
    })
}

/// Requires upstream's key and upstream's proof for one table over Goldilocks.
fn prove_plain_table() {
    let (config, bits) = (goldilocks::config(2, Goldilocks::ONE), ROWS.ilog2() as usize);
    let theirs: Option<_> = uni_stark::setup_preprocessed(&config, &PREPROCESSED, bits).done();
    let (data, their_key) = theirs.unwrap();
    let saved = LightSetUp::new().circuit(&config, &PREPROCESSED, bits).unwrap().to_bytes();
    let circuit = LightSetUp::new().load_circuit(&config, &PREPROCESSED, &saved).unwrap();
    let [ours, theirs] = [circuit.verifier_key().unwrap(), their_key].map(|key| bytes((key.width, key.degree_bits, key.commitment)));
    assert!(ours == theirs);

    let (trace, publics) = (goldilocks::trace(ROWS, std::convert::identity), [Goldilocks::ZERO]);
    let proof = circuit.prove(&trace, &publics).unwrap();
    let upstream: Proof<goldilocks::Config> =
        uni_stark::prove_with_preprocessed(&config, &PREPROCESSED, trace, &publics, Some(&data)).done();
    assert!(bytes(proof) == bytes(upstream));
}

#[test]
fn the_engine_makes_upstreams_key_and_asks_for_the_values_once() {
    Isolated::new().warns(&[], || {
        assert_eq!(prove_hiding_batch(1), [4, 0]);
        assert_eq!(prove_hiding_batch(4), [4, 0]);
        prove_plain_table();
        let calls = rpp_p3::statistics();
        assert_eq!((calls.set_ups, calls.engine), (3, 5));
    });
}

#[test]
fn without_the_engine_each_call_repeats_the_set_up() {
    Isolated::new().env("RPP_ENGINE", "off").warns(&[], || {
        for cap_height in [1, 4] {
            // Upstream's prover computes the columns too.
            let [first, second] = prove_hiding_batch(cap_height);
            assert!(first >= 4 && second == first);
        }
        prove_plain_table();
        assert_eq!((rpp_p3::statistics().disabled, children()), (5, Vec::new()));
    });
}
