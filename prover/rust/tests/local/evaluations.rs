//! A call runs each AIR once symbolically, and the first call of a circuit also in upstream's verifier. A key makes the
//! symbolic run in its set-up. The second run of a table with lookups has its own thread, unless there is only one.

use super::circuits::{Config, Counter, Done, EVALUATIONS, F, PLAIN, PORTS, Port, ROWS, config, config_with_queries, local};
use super::p3::batch_stark::{self, BatchProof};
use super::p3::field::PrimeCharacteristicRing;
use super::p3::uni_stark::{self, Proof};
use super::rpp;
use crate::isolation::{Isolated, assert_outcomes};

const LOG_ROWS: usize = ROWS.ilog2() as usize;

/// The runs of an AIR in upstream's verifier in a later call. Only that verifier can check a converted proof.
const LATER: usize = super::symbolic::IS_06 as usize;

/// Returns the result of a call, and how often it has evaluated an AIR.
fn counted<T>(call: impl FnOnce() -> T) -> (T, usize) {
    EVALUATIONS.take();
    (call(), EVALUATIONS.take())
}

#[test]
fn only_the_first_proof_of_a_circuit_needs_upstreams_verifier() {
    Isolated::new().warns(&[], || {
        let (config, prover) = (config(), local());
        let prove = |config: &Config, rows| counted(|| prover.prove(config, &PLAIN, Counter::trace_with(rows), &[F::ZERO]).unwrap()).1;
        for (config, rows) in [(&config, ROWS), (&config, 2 * ROWS), (&config_with_queries(3, 2), ROWS)] {
            assert_eq!([prove(config, rows), prove(config, rows)], [2, 1 + LATER]);
        }

        let traces = [Port::trace(0..ROWS), Port::trace((0..ROWS).rev())];
        let (instances, data) = Port::batch(&config, &traces);
        let prove = || counted(|| prover.prove_batch(&config, &instances, &data).unwrap()).1;
        assert_eq!([prove(), prove()], [2, 1 + LATER].map(|each| each * PORTS.len()));
    });
}

#[test]
fn a_key_evaluates_each_air_symbolically_only_in_its_set_up() {
    let (key, runs) = counted(|| local().setup_uni(config(), PLAIN, LOG_ROWS).unwrap());
    let (proof, proving) = counted(|| key.prove(&Counter::trace(), &[F::ZERO]).unwrap());
    let ((), verifying) = counted(|| key.verify(&proof, &[F::ZERO]).unwrap());
    assert_eq!([runs, proving, verifying], [1; 3]);
    assert!(key.verify(&proof, &[F::ONE]).is_err());
    assert_eq!(counted(|| key.prove(&Counter::trace(), &[F::ZERO]).unwrap()).1, LATER);
    assert_eq!(counted(|| key.submit(&Counter::trace(), &[F::ZERO]).unwrap().wait().unwrap()).1, LATER);

    let (traces, publics) = ([Port::trace(0..ROWS), Port::trace((0..ROWS).rev())], [vec![], vec![]]);
    let has_one_thread = std::thread::available_parallelism().is_ok_and(|cores| cores.get() == 1);
    let (key, runs) = counted(|| local().setup(config(), PORTS, &[LOG_ROWS; 2]).unwrap());
    let (proof, proving) = counted(|| key.prove(&traces, &publics).unwrap());
    let ((), verifying) = counted(|| key.verify(&proof, &publics).unwrap());
    assert_eq!([runs, proving, verifying], [1 + usize::from(has_one_thread), 1, 1].map(|each| each * PORTS.len()));
    let (_, data) = Port::batch(key.config(), &traces);
    assert_eq!(format!("{:?}", key.common().lookups), format!("{:?}", data.common.lookups));
}

#[test]
fn a_small_proof_adds_only_the_evaluation_in_the_verifier() {
    Isolated::new().warns(&[], || {
        // A call of Plonky3 0.6 also checks that the blow-up suffices for the constraints.
        let further = 1 + usize::from(super::symbolic::IS_06);
        let (config, publics) = (config(), [F::ZERO]);
        let (_, theirs): (Proof<Config>, _) = counted(|| uni_stark::prove(&config, &PLAIN, Counter::trace(), &publics).done());
        let (_, ours): (Proof<Config>, _) = counted(|| rpp::prove(&config, &PLAIN, Counter::trace(), &publics).done());
        assert_eq!(ours, theirs + further);

        let traces = [Port::trace(0..ROWS), Port::trace((0..ROWS).rev())];
        let (instances, data) = Port::batch(&config, &traces);
        let (_, theirs): (BatchProof<Config>, _) = counted(|| batch_stark::prove_batch(&config, &instances, &data).done());
        let (_, ours): (BatchProof<Config>, _) = counted(|| rpp::prove_batch(&config, &instances, &data).done());
        assert_eq!(ours, theirs + further * PORTS.len());
        assert_outcomes([0, 2, 0]);
    });
}
