//! A prepared circuit exports once, and gives the proofs of ordinary calls.

use p3_field_08::PrimeCharacteristicRing;
use rpp_p3::Error;
use rpp_p3::v08::Prover;
use serde::Serialize;

use crate::isolation::Isolated;
use crate::v08::circuits::{
    Counter, EVALUATIONS, F, PLAIN, PORTS, PREPROCESSED, Port, ROWS, config,
};

fn bytes(proof: Result<impl Serialize, Error>) -> Vec<u8> {
    postcard::to_allocvec(&proof.unwrap()).unwrap()
}

#[test]
fn an_air_is_exported_once_for_each_height() {
    Isolated::new().warns(&[], || {
        let (config, prover, publics) = (config(), Prover::local().unwrap(), [F::ZERO]);
        let circuit = prover.prepare(&config, &PLAIN, None);
        for (rows, saved) in [(ROWS, 0), (ROWS, 1), (2 * ROWS, 0), (ROWS, 1)] {
            let trace = Counter::trace_with(rows);
            let expected = bytes(prover.prove_borrowed(&config, &PLAIN, &trace, &publics, None));
            // The verifier evaluates the AIR too.
            let ordinary = EVALUATIONS.take();
            assert_eq!(bytes(circuit.prove(&trace, &publics)), expected);
            assert_eq!(EVALUATIONS.take(), ordinary - saved);
            assert_eq!(
                bytes(circuit.submit(&trace, &publics).unwrap().wait()),
                expected
            );
            assert_eq!(EVALUATIONS.take(), ordinary - 1);
        }

        // The public values belong to each call, and another AIR of the same type has its own export.
        let error = circuit.prove(&Counter::trace(), &[F::ONE]).err();
        assert!(matches!(
            error,
            Some(Error::Unsatisfied { row: Some(0), .. })
        ));
        let data = Counter::setup(&config);
        let other = prover.prepare(&config, &PREPROCESSED, Some(&data));
        other.prove(&Counter::trace(), &publics).unwrap();
    });
}

#[test]
fn a_prepared_batch_needs_one_trace_for_each_air() {
    Isolated::new().warns(&[], || {
        let (config, prover) = (config(), Prover::local().unwrap());
        let traces = [Port::trace(0..ROWS), Port::trace((0..ROWS).rev())];
        let (instances, data) = Port::batch(&config, &traces);
        let expected = bytes(prover.prove_batch(&config, &instances, &data));

        let batch = prover.prepare_batch(&config, &PORTS, &data);
        let (traces, publics) = (traces.each_ref(), [Vec::new(), Vec::new()]);
        assert_eq!(bytes(batch.prove(&traces, &publics)), expected);
        assert_eq!(
            bytes(batch.submit(&traces, &publics).unwrap().wait()),
            expected
        );
        let error = batch.prove(&traces[..1], &publics).err().unwrap();
        assert!(
            error.to_string().contains("2 AIRs, but 1 traces"),
            "{error}"
        );
    });
}
