//! Plonky3 0.6 and 0.7 make hiding proofs whose masks do not suffice, so every path warns about them.

use std::panic::catch_unwind;

use rand::SeedableRng;
use rand_chacha::ChaCha20Rng;

use super::circuits::{Challenge, Challenger, Done, F};
use super::p3::batch_stark::{ProverData, StarkInstance};
use super::p3::commit::ExtensionMmcs;
use super::p3::dft::Radix2Bowers;
use super::p3::fri::{FriParameters, HidingFriPcs};
use super::p3::keccak::Keccak256Hash;
use super::p3::merkle_tree::MerkleTreeHidingMmcs;
use super::p3::symmetric::{CompressionFunctionFromHasher, SerializingHasher};
use super::p3::uni_stark::{StarkConfig, verify};
use super::power::{Power, batch, power};
use super::rpp;
use crate::isolation::{Isolated, assert_outcomes, children};

type Leaves = SerializingHasher<Keccak256Hash>;
type Nodes = CompressionFunctionFromHasher<Keccak256Hash, 2, 32>;
type Trees<const SALT: usize> =
    MerkleTreeHidingMmcs<F, u8, Leaves, Nodes, ChaCha20Rng, 2, 32, SALT>;
type Pcs<T> = HidingFriPcs<F, Radix2Bowers, T, ExtensionMmcs<F, Challenge, T>, ChaCha20Rng>;
type Config<const SALT: usize> = StarkConfig<Pcs<Trees<SALT>>, Challenge, Challenger>;

const FALLS_BACK: &str = "falling back";
const SHORT: &str = "table 0 (Power) has 32 rows, but 100 queries need at least 208 to hide it. \
                     The proof can reveal the whole trace";

fn config<const SALT: usize>(codewords: usize, queries: usize) -> Config<SALT> {
    let (leaves, nodes) = (Leaves::new(Keccak256Hash), Nodes::new(Keccak256Hash));
    let trees = Trees::new(leaves, nodes, 0, ChaCha20Rng::seed_from_u64(1));
    let mut fri = FriParameters::new_testing(ExtensionMmcs::new(trees.clone()), 0);
    fri.num_queries = queries;
    let rng = ChaCha20Rng::seed_from_u64(2);
    let pcs = HidingFriPcs::new(Radix2Bowers, trees, fri, codewords, rng);
    StarkConfig::new(pcs, Challenger::from_hasher(Vec::new(), Keccak256Hash))
}

fn prove<const SALT: usize>(config: &Config<SALT>, air: Power<false>) {
    let proof = rpp::prove(config, &air, air.trace(), &[]);
    verify(config, &air, &proof, &[]).unwrap();
}

// The proofs of these releases list their salts differently.
#[test]
fn a_trial_opening_shows_the_salts_of_fri() {
    fn code<const SALT: usize>() -> &'static str {
        let (leaves, nodes) = (Leaves::new(Keccak256Hash), Nodes::new(Keccak256Hash));
        let rng = || ChaCha20Rng::seed_from_u64(1);
        // The name of a reference is not that of Plonky3's trees.
        let concealed = Trees::<SALT>::new(leaves, nodes.clone(), 0, rng());
        let mut fri = FriParameters::new_testing(ExtensionMmcs::<F, Challenge, _>::new(&concealed), 0);
        fri.num_queries = 2;
        let trees = Trees::<4>::new(leaves, nodes, 0, rng());
        let pcs = HidingFriPcs::<F, _, _, _, _>::new(Radix2Bowers, trees, fri, 4, rng());
        let challenger = Challenger::from_hasher(Vec::new(), Keccak256Hash);
        let own = StarkConfig::<_, Challenge, _>::new(pcs, challenger);
        let nowhere = rpp::Prover::cluster("no-such-identity").unwrap();
        let (like, air) = (nowhere.like(&config::<4>(4, 2)), power(32));
        let result = like.prove(&own, &air, air.trace(), &[]);
        result.err().expect("there is no cluster").code()
    }
    Isolated::new().warns(&[], || {
        assert_eq!([code::<4>(), code::<5>()], ["unavailable", "invalid"]);
    });
}

#[test]
fn a_short_table_gets_its_warning_on_every_path() {
    for (name, value, warnings) in [
        ("RPP_FALLBACK", "on", &[FALLS_BACK, SHORT][..]),
        ("RPP_FALLBACK", "unsupported", &[FALLS_BACK, SHORT]),
        ("RPP_NODE", "./absent", &[FALLS_BACK, SHORT]),
        ("RPP_AS", "absent", &[FALLS_BACK, SHORT]),
        ("RPP_ENGINE", "off", &[SHORT]),
    ] {
        Isolated::new().env(name, value).warns(warnings, || {
            prove(&config::<4>(4, 100), power(32));
            prove(&config::<4>(4, 100), power(32));
            assert_eq!(children(), []);
        });
    }
}

#[test]
fn a_short_table_gets_no_proof_without_a_fallback() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        let panic = catch_unwind(|| prove(&config::<4>(4, 100), power(32)));
        let message = *panic.unwrap_err().downcast::<String>().unwrap();
        assert!(message.contains("(Power) has 32 rows"), "{message}");

        let (config, air) = (config::<4>(4, 100), power::<false>(32));
        for prover in [rpp::Prover::local(), rpp::Prover::cluster("absent")] {
            let circuit = prover.unwrap().prepare(&config, &air, None);
            let proved = circuit.prove(&air.trace(), &[]).err();
            for error in [proved, circuit.submit(&air.trace(), &[]).err()] {
                let error = error.unwrap();
                assert_eq!(error.code(), "invalid");
                assert!(error.to_string().contains("E237-hiding"), "{error}");
            }
        }
        assert_outcomes([0, 0, 0]);
    });
}

#[test]
fn the_least_height_is_that_of_the_engine() {
    let warnings = [FALLS_BACK, "13 queries need at least 34 to hide it"];
    let test = Isolated::new().env("RPP_FALLBACK", "unsupported");
    test.warns(&warnings, || {
        prove(&config::<4>(4, 12), power(32));
        assert_outcomes([1, 0, 0]);
        prove(&config::<4>(4, 13), power(32));
        assert_outcomes([1, 0, 1]);
    });
}

#[test]
fn an_unsupported_configuration_is_checked_too() {
    let codewords = "hiding FRI has 3 random codewords";
    Isolated::new().warns(&["salts of 33 elements", SHORT, codewords], || {
        prove(&config::<33>(3, 100), power(32));
    });
}

#[test]
fn every_short_table_of_a_batch_is_named() {
    let warnings = [
        "table 1 (Power) has 16 rows, but 2 queries need at least 20",
        "table 3 (Power) has 8 rows, but 2 queries need at least 12",
        "0 random codewords, but an extension of degree 4 needs at least 4. \
         The proof can reveal information about the trace of table 0 (Power), table 1",
    ];
    Isolated::new().env("RPP_ENGINE", "off").warns(&warnings, || {
        // A lookup opens its table at a second point.
        let looks_up = Power { message_width: 1, ..power(16) };
        let (config, airs) = (config::<4>(0, 2), [power::<true>(16), looks_up, power(32), power(8)]);
        batch!(instances, data = &config, &airs);
        rpp::prove_batch(&config, &instances, &data);
    });
}

#[test]
fn no_circuit_silences_another() {
    // These are more warnings than any other kind may have.
    const CIRCUITS: usize = 110;
    let test = Isolated::new().env("RPP_ENGINE", "off");
    test.warns(&["has 8 rows"; CIRCUITS], || {
        for offset in 0..CIRCUITS {
            prove(&config::<4>(4, 1), Power { offset, ..power(8) });
        }
    });
}
