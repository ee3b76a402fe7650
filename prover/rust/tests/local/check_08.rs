//! The check with Plonky3 0.8: the AIRs that it ships give no false alarm, and hiding counts.

use std::array::from_fn;

use p3_blake3_air_08::Blake3Air;
use p3_field_08::{Field, PrimeCharacteristicRing};
use p3_keccak_air_08::KeccakAir;
use p3_koala_bear_08::GenericPoseidon2LinearLayersKoalaBear as Layers;
use p3_poseidon2_air_08::{Poseidon2Air, RoundConstants, VectorizedPoseidon2Air};
use rpp_p3::v08::check_strict;

use crate::v08::circuits::{F, PORTS, PREPROCESSED, config};

#[test]
fn keccak_has_no_findings() {
    check_strict(&config(), &[KeccakAir {}], &[]).unwrap();
}

#[test]
fn blake3_has_no_findings() {
    check_strict(&config(), &[Blake3Air {}], &[]).unwrap();
}

#[test]
fn poseidon2_has_no_findings() {
    let constant = |i: usize| F::GENERATOR.exp_u64(100 + i as u64);
    let rounds = |first: usize| from_fn(|round| from_fn(|i| constant(first + 16 * round + i)));
    let constants = || RoundConstants::new(rounds(20), from_fn(constant), rounds(84));
    let single = Poseidon2Air::<F, Layers, 16, 3, 0, 4, 20>::new(constants());
    check_strict(&config(), &[single], &[]).unwrap();
    let vectorized = VectorizedPoseidon2Air::<F, Layers, 16, 3, 0, 4, 20, 8>::new(constants());
    check_strict(&config(), &[vectorized], &[]).unwrap();
}

#[test]
fn a_bus_that_a_masked_proof_reveals_is_found() {
    let config = crate::hiding::config(4, 2);
    check_strict(&config, &[PREPROCESSED], &[]).unwrap();
    let report = check_strict(&config, &PORTS, &[]).unwrap_err();
    assert!(report.to_string().contains("[revealed-bus]"), "{report}");
}
