//! The engine's set-up gives upstream's data, and the first proof uses the key that it has left.

use super::circuits::{Config, Done, PREPROCESSED, ROWS, config_with_cap};
use super::goldilocks::{self, bytes};
use super::p3::batch_stark::{self, BatchProof, StarkInstance, verify_batch};
use super::p3::field::PrimeCharacteristicRing;
use super::p3::goldilocks::Goldilocks;
use super::p3::uni_stark::{self, Proof, verify_with_preprocessed};
use super::power::{Power, power};
use super::rpp;
use crate::isolation::{Isolated, assert_outcomes};
use crate::set_up_policy::forbid_sending_values;

fn fixed(rows: usize) -> Power<true> {
    Power { preprocessed: true, message_width: 1, ..power(rows) }
}

fn compare_batch(config: &Config, airs: &[Power<true>], proves: bool) {
    let traces = Vec::from_iter(airs.iter().map(Power::trace));
    let (traces, publics) = (Vec::from_iter(&traces), vec![Vec::new(); airs.len()]);
    let instances = StarkInstance::new_multiple(airs, &traces, &publics);
    let ours: rpp::ProverData<Config> = rpp::ProverData::from_instances(config, &instances).done();
    let theirs: batch_stark::ProverData<Config> = batch_stark::ProverData::from_instances(config, &instances).done();
    let describe = |data: &batch_stark::ProverData<Config>| {
        let global = data.common.preprocessed.as_ref().unwrap();
        let tables = global.instances.iter().map(|meta| meta.as_ref().map(|m| (m.matrix_index, m.width, m.degree_bits)));
        let lookups = format!("{:?}", data.common.lookups);
        let tree = &data.prover_only.preprocessed_prover_data;
        bytes((&global.commitment, Vec::from_iter(tables), &global.matrix_to_instance, lookups, tree))
    };
    assert!(describe(&ours) == describe(&theirs));
    if proves {
        let proof: BatchProof<Config> = rpp::prove_batch(config, &instances, &ours).done();
        verify_batch(config, airs, &proof, &publics, &ours.common).unwrap();
        let upstream: BatchProof<Config> = batch_stark::prove_batch(config, &instances, &ours).done();
        assert!(bytes(proof) == bytes(upstream));
    }
}

#[test]
fn a_batch_gets_upstreams_data_and_its_first_proof_sends_no_values() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        forbid_sending_values();
        compare_batch(&config_with_cap(1), &[fixed(4), power(8), fixed(32), fixed(1), fixed(32)], true);
        assert_eq!(rpp_p3::statistics().set_ups, 1);
        assert_outcomes([1, 0, 0]);
    });
}

#[test]
fn tall_trees_and_high_caps_equal_upstreams() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        // Only some leaves of the first tree are hashed again. The other caps lie below a table, and below the leaves.
        compare_batch(&config_with_cap(2), &[fixed(2), fixed(2048), fixed(1024), fixed(4)], false);
        compare_batch(&config_with_cap(4), &[fixed(32), fixed(1)], false);
        compare_batch(&config_with_cap(6), &[fixed(2)], false);
        assert_eq!(rpp_p3::statistics().set_ups, 3);
    });
}

#[test]
fn a_table_over_goldilocks_gets_upstreams_data() {
    type Config = goldilocks::Config;
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        forbid_sending_values();
        let (config, bits) = (goldilocks::config(2, Goldilocks::ONE), ROWS.ilog2() as usize);
        let ours: Option<_> = rpp::setup_preprocessed(&config, &PREPROCESSED, bits).done();
        let theirs: Option<_> = uni_stark::setup_preprocessed(&config, &PREPROCESSED, bits).done();
        let [(data, key), (their_data, their_key)] = [ours, theirs].map(Option::unwrap);
        let [first, second] = [(&data, &key), (&their_data, &their_key)].map(|(data, key)| {
            let key = (key.width, key.degree_bits, &key.commitment);
            bytes((data.width, data.degree_bits, &data.commitment, &data.prover_data, key))
        });
        assert!(first == second);

        let (trace, publics) = (goldilocks::trace(ROWS, std::convert::identity), [Goldilocks::ZERO]);
        let proof: Proof<Config> = rpp::prove_with_preprocessed(&config, &PREPROCESSED, trace, &publics, Some(&data)).done();
        verify_with_preprocessed(&config, &PREPROCESSED, &proof, &publics, Some(&key)).unwrap();
        assert_eq!(rpp_p3::statistics().set_ups, 1);
        assert_outcomes([1, 0, 0]);
    });
}
