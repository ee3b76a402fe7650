//! Each function of a release returns the engine's proof, and that proof equals upstream's.

use serde::Serialize;

use super::circuits::{
    AFTER_CHECKSUM, Config, Counter, Done, F, ON_PREPROCESSED, PLAIN, PREPROCESSED, Port, ROWS, config,
};
use super::p3::batch_stark::{self, BatchProof};
use super::p3::field::PrimeCharacteristicRing;
use super::p3::uni_stark::{self, Proof};
use super::rpp;
use crate::isolation::{Isolated, assert_outcomes};

fn assert_same<P: Serialize>(ours: [P; 2], theirs: P) {
    let bytes = |proof: &P| postcard::to_vec(proof).unwrap();
    assert!(ours.iter().all(|proof| bytes(proof) == bytes(&theirs)));
}

#[test]
fn proofs_equal_upstream() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        let (config, prover, publics) = (config(), rpp::Prover::local().unwrap(), [F::ZERO]);
        let trace = Counter::trace;
        assert_same::<Proof<Config>>(
            [
                rpp::prove::<Config, Counter>(&config, &PLAIN, trace(), &publics).done(),
                prover.prove(&config, &PLAIN, trace(), &publics).unwrap(),
            ],
            uni_stark::prove(&config, &PLAIN, trace(), &publics).done(),
        );

        let (air, data) = (&PREPROCESSED, Counter::setup(&config));
        let data = Some(&data);
        let first = rpp::prove_with_preprocessed(&config, air, trace(), &publics, data).done();
        ON_PREPROCESSED.set(Some(|| panic!("the engine must remember the values")));
        let second = prover
            .prove_with_preprocessed(&config, air, trace(), &publics, data)
            .unwrap();
        AFTER_CHECKSUM.set(None);
        assert_same::<Proof<Config>>(
            [first, second],
            uni_stark::prove_with_preprocessed(&config, air, trace(), &publics, data).done(),
        );

        // The traces are large enough for huge pages and for the extension in place.
        let rows = ROWS << 12;
        let traces = [Port::trace(0..rows), Port::trace((0..rows).rev())];
        let (instances, data) = Port::batch(&config, &traces);
        let large: BatchProof<Config> = rpp::prove_batch(&config, &instances, &data).done();
        assert_eq!(large.degree_bits, [17, 17]);

        let traces = [Port::trace(0..ROWS), Port::trace((0..ROWS).rev())];
        let (instances, data) = Port::batch(&config, &traces);
        assert_same::<BatchProof<Config>>(
            [
                rpp::prove_batch(&config, &instances, &data).done(),
                prover.prove_batch(&config, &instances, &data).unwrap(),
            ],
            batch_stark::prove_batch(&config, &instances, &data).done(),
        );
        assert_outcomes([7, 0, 0]);
    });
}
