//! The check with Plonky3 0.8: the AIRs that it ships give no false alarm, and hiding counts.

use std::array::from_fn;

use p3_blake3_air_08::Blake3Air;
use p3_field_08::{Field, PrimeCharacteristicRing};
use p3_keccak_air_08::KeccakAir;
use p3_koala_bear_08::GenericPoseidon2LinearLayersKoalaBear as Layers;
use p3_poseidon2_air_08::{Poseidon2Air, RoundConstants, VectorizedPoseidon2Air};
use rpp_p3::v08::{check, set_stand_in};
use rpp_p3::{CheckError, Error};

use crate::isolation::Isolated;
use crate::stand_in::own_config;
use crate::v08::circuits::{Config, F, PORTS, PREPROCESSED, config_with_queries};

fn config() -> Config {
    config_with_queries(200, 2)
}

#[test]
fn keccak_has_no_findings() {
    check(&config(), &[KeccakAir {}], &[]).unwrap();
}

#[test]
fn blake3_has_no_findings() {
    check(&config(), &[Blake3Air {}], &[]).unwrap();
}

#[test]
fn poseidon2_has_no_findings() {
    let constant = |i: usize| F::GENERATOR.exp_u64(100 + i as u64);
    let rounds = |first: usize| from_fn(|round| from_fn(|i| constant(first + 16 * round + i)));
    let constants = || RoundConstants::new(rounds(20), from_fn(constant), rounds(84));
    let single = Poseidon2Air::<F, Layers, 16, 3, 0, 4, 20>::new(constants());
    check(&config(), &[single], &[]).unwrap();
    let vectorized = VectorizedPoseidon2Air::<F, Layers, 16, 3, 0, 4, 20, 8>::new(constants());
    check(&config(), &[vectorized], &[]).unwrap();
}

#[test]
fn a_bus_that_a_masked_proof_reveals_is_found() {
    let config = crate::hiding::config(4, 2);
    check(&config, &[PREPROCESSED], &["security-floor:0"]).unwrap();
    let report = check(&config, &PORTS, &["security-floor:0"]).unwrap_err();
    assert!(report.to_string().contains("[revealed-bus]"), "{report}");
}

#[test]
fn a_configuration_that_cannot_be_read_fails_the_check() {
    Isolated::new().warns(&[], || {
        let check = |allowed| check(&own_config(), &[PREPROCESSED], allowed);
        let unread = check(&[]).unwrap_err();
        assert!(matches!(
            unread,
            CheckError::Failed(Error::Unsupported { .. })
        ));
        check(&["not-checked", "low-security"]).unwrap();

        set_stand_in(&own_config(), &crate::v08::circuits::config());
        let report = check(&["not-checked"]).unwrap_err().to_string();
        assert!(report.contains("[low-security]"), "{report}");
    });
}
