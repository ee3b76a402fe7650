//! The result of a call depends neither on its size nor on the calls before it.

use std::panic::catch_unwind;

use super::circuits::{Config, Done, config, config_with_cap};
use super::p3::batch_stark::{self, BatchProof, ProverData, StarkInstance, verify_batch};
use super::p3::uni_stark::{Proof, verify};
use super::power::{Power, batch, power};
use super::rpp;
use super::symbolic::IS_06;
use crate::cluster::{Dev, remove_floor};
use crate::isolation::{Isolated, assert_outcomes, scratch};

fn assert_changed_values_are_refused(prover: &rpp::Prover) {
    let config = config();
    let [right, changed] = [0, 1].map(|first| {
        [power::<true>(8), Power { preprocessed: true, first, ..power(16) }]
    });
    batch!(instances, data = &config, &right);
    let traces = Vec::from_iter(instances.iter().map(|instance| instance.trace));
    let wrong = StarkInstance::new_multiple(&changed, &traces, &[vec![], vec![]]);
    for _ in 0..2 {
        let error = prover.prove_batch(&config, &wrong, &data).err().unwrap();
        assert_eq!(error.code(), "invalid", "{error}");
        assert!(error.to_string().contains("preprocessed commitment"), "{error}");
        prover.prove_batch(&config, &instances, &data).unwrap();
    }
}

#[test]
fn changed_preprocessed_values_are_refused_by_a_cold_and_a_warm_engine() {
    assert_changed_values_are_refused(&rpp::Prover::local().unwrap());
}

// With a GPU, a later call compares the values only after its request.
#[test]
fn changed_preprocessed_values_are_refused_during_the_proof() {
    Isolated::new().env("RPP_GPU", "cuda:999").warns(&["the CPU"], || {
        assert_changed_values_are_refused(&rpp::Prover::local().unwrap());
    });
}

#[test]
fn changed_preprocessed_values_are_refused_after_their_circuit_is_registered() {
    let data = scratch().join("dev");
    let _dev = Dev::start(&data);
    remove_floor(&data);
    assert_changed_values_are_refused(&rpp::Prover::cluster(data.join("validator-dev")).unwrap());
}

// An engine that hashed the columns itself would not notice the other tree.
#[test]
fn the_engine_builds_its_key_from_the_tree_in_the_provers_data() {
    Isolated::new().warns(&[], || {
        let config = config();
        let [right, other] = [0, 1].map(|first| [Power { preprocessed: true, first, ..power::<true>(16) }]);
        batch!(instances, data = &config, &right);
        batch!(_other_instances, other_data = &config, &other);
        let mixed = ProverData { common: data.common, prover_only: other_data.prover_only };
        let error = rpp::Prover::local().unwrap().prove_batch(&config, &instances, &mixed).err().unwrap();
        assert!(error.to_string().contains("preprocessed commitment"), "{error}");
    });
}

// The commitment does not bind the short table, so both circuits have the same definition.
#[test]
fn a_table_below_the_cap_gets_upstreams_proof_of_its_own_values() {
    let warning = "table 1 is shorter than the Merkle cap with cap_height 4, so nothing binds";
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[warning], || {
        let config = config_with_cap(4);
        for first in [0, 1] {
            let tall = Power { preprocessed: true, ..power::<true>(32) };
            let airs = [tall, Power { preprocessed: true, first, message_width: 1, ..power(1) }];
            batch!(instances, data = &config, &airs);
            let ours: BatchProof<Config> = rpp::prove_batch(&config, &instances, &data).done();
            let theirs: BatchProof<Config> = batch_stark::prove_batch(&config, &instances, &data).done();
            assert!(postcard::to_vec(&ours) == postcard::to_vec(&theirs));
        }
        assert_outcomes([2, 0, 0]);
    });
}

#[test]
fn a_small_call_with_a_degree_above_the_blow_up_gets_a_valid_proof() {
    Isolated::new().warns(&[], || {
        let config = config();
        for exponent in [5, 6] {
            let air = Power { exponent, ..power::<false>(4) };
            let proof: Proof<Config> = rpp::prove(&config, &air, air.trace(), &[]).done();
            verify(&config, &air, &proof, &[]).unwrap();

            let airs = [power::<true>(2), Power { exponent, ..power(4) }];
            batch!(instances, data = &config, &airs);
            let proof: BatchProof<Config> = rpp::prove_batch(&config, &instances, &data).done();
            verify_batch(&config, &airs, &proof, &[vec![], vec![]], &data.common).unwrap();
        }
        assert_outcomes(if IS_06 { [2, 2, 0] } else { [0, 4, 0] });
    });
}

fn prove_periodic_lookup(sends_periodic: bool) {
    let airs = [Power { message_width: 1, sends_periodic, ..power::<true>(4) }];
    let config = config();
    batch!(instances, data = &config, &airs);
    let proof: BatchProof<Config> = rpp::prove_batch(&config, &instances, &data).done();
    verify_batch(&config, &airs, &proof, &[vec![]], &data.common).unwrap();
}

#[test]
fn a_small_call_with_a_periodic_column_in_a_lookup_gets_a_valid_proof() {
    Isolated::new().warns(&[], || {
        prove_periodic_lookup(false);
        assert_outcomes([0, 1, 0]);
        prove_periodic_lookup(true);
        assert_outcomes([1, 1, 0]);
    });
}

#[test]
fn a_fallback_says_why_upstream_will_fail() {
    let warnings = ["[unavailable]", "a lookup of table 0 reads a periodic column"];
    Isolated::new().env("RPP_NODE", "./absent").warns(&warnings, || {
        assert!(catch_unwind(|| prove_periodic_lookup(true)).is_err());
    });
}

#[test]
fn an_invalid_period_is_named() {
    let (prover, config) = (rpp::Prover::local().unwrap(), config());
    for period in [0, 3, 16] {
        let air = Power { period, ..power::<false>(8) };
        let error = prover.prove(&config, &air, air.trace(), &[]).err().unwrap();
        let words = format!("periodic column 1 has {period} values, and the table has 8 rows");
        assert!(error.to_string().contains(&words), "{error}");
    }
}
