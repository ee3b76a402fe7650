//! Only the engine or a cluster makes a hiding proof, and no call returns an invalid proof.

use std::panic::{AssertUnwindSafe, catch_unwind};

use super::circuits::{self, Challenge, Challenger, Done, F};
use super::goldilocks::bytes;
use super::p3::commit::ExtensionMmcs;
use super::p3::dft::Radix2Bowers;
use super::p3::field::PrimeCharacteristicRing;
use super::p3::fri::{FriParameters, HidingFriPcs};
use super::p3::keccak::Keccak256Hash;
use super::p3::matrix::dense::RowMajorMatrix;
use super::p3::merkle_tree::MerkleTreeHidingMmcs;
use super::p3::symmetric::{CompressionFunctionFromHasher, SerializingHasher};
use super::p3::uni_stark::{Proof, StarkConfig};
use super::power::power;
use super::rpp;
use super::salted::{Config, config, config_with_queries, rng};
use crate::isolation::{Isolated, assert_outcomes};

type Leaves = SerializingHasher<Keccak256Hash>;
type Nodes = CompressionFunctionFromHasher<Keccak256Hash, 2, 32>;
type Trees<const SALT: usize> = MerkleTreeHidingMmcs<F, u8, Leaves, Nodes, rand_chacha::ChaCha20Rng, 2, 32, SALT>;

fn trees<const SALT: usize>() -> Trees<SALT> {
    Trees::new(Leaves::new(Keccak256Hash), Nodes::new(Keccak256Hash), 0, rng(1))
}

/// Proves with generators that always have the same seeds.
fn prove(trace: RowMajorMatrix<F>) -> Proof<Config> {
    rpp::prove(&config(0, 1), &power::<false>(16), trace, &[]).done()
}

fn valid_trace() -> RowMajorMatrix<F> {
    power::<false>(16).trace()
}

fn panic_of<T>(call: impl FnOnce() -> T) -> String {
    let panic = catch_unwind(AssertUnwindSafe(call)).err().expect("the call must panic");
    *panic.downcast::<String>().unwrap()
}

#[test]
fn fixed_seeds_do_not_make_the_masks_of_a_small_proof() {
    Isolated::new().warns(&[], || {
        let [first, second] = [(); 2].map(|()| bytes(prove(valid_trace()).commitments.trace));
        assert!(first != second);
        assert_outcomes([2, 0, 0]);
    });
}

#[test]
fn a_hiding_call_fails_if_the_engine_makes_no_proof() {
    for (name, value, cause) in [("RPP_NODE", "./absent", "[unavailable]"), ("RPP_MEMORY_LIMIT", "1KiB", "[too-large]")] {
        for mode in ["on", "unsupported", "off"] {
            let stderr = Isolated::new().env(name, value).env("RPP_FALLBACK", mode).warns(&[], || {
                panic_of(|| prove(valid_trace()));
                assert_outcomes([0, 0, 0]);
            });
            assert!(stderr.contains("there is no hiding proof") && stderr.contains(cause), "{stderr}");
        }
    }
}

#[test]
fn a_disabled_engine_leaves_the_masks_to_the_configuration_with_a_warning() {
    Isolated::new().env("RPP_ENGINE", "off").warns(&["RPP_ENGINE is off"], || {
        let [first, second] = [(); 2].map(|()| bytes(prove(valid_trace()).commitments.trace));
        assert!(first == second);
    });
}

#[test]
fn an_invalid_trace_is_a_panic_that_names_its_row() {
    Isolated::new().env("RPP_FALLBACK", "unsupported").warns(&[], || {
        let mut trace = valid_trace();
        trace.row_mut(5)[1] = F::ONE;
        let hiding = panic_of(|| prove(trace.clone()));
        let plain = panic_of(|| rpp::prove(&circuits::config(), &power::<false>(16), trace, &[]));
        for message in [hiding, plain] {
            assert!(message.contains("the trace is invalid") && message.contains("row 5"), "{message}");
        }
        assert_outcomes([0, 0, 0]);
    });
}

#[test]
fn the_least_height_is_that_of_the_engine() {
    let (prover, air) = (rpp::Prover::local().unwrap(), power::<false>(32));
    let prove = |queries| prover.prove(&config_with_queries(queries, 2), &air, air.trace(), &[]).err();
    assert_eq!(prove(12), None);
    let error = prove(13).unwrap().to_string();
    assert!(error.contains("13 queries need at least 34 to hide it"), "{error}");
}

// The proofs of the releases list their salts differently.
#[test]
fn a_trial_opening_shows_the_salts_of_fri() {
    fn code<const SALT: usize>(nowhere: rpp::Prover) -> &'static str {
        // The name of a reference is not that of Plonky3's trees.
        let concealed = trees::<SALT>();
        let fri = FriParameters::new_testing(ExtensionMmcs::<F, Challenge, _>::new(&concealed), 0);
        let pcs = HidingFriPcs::<F, _, _, _, _>::new(Radix2Bowers, trees::<4>(), fri, 4, rng(1));
        let challenger = Challenger::from_hasher(Vec::new(), Keccak256Hash);
        let own = StarkConfig::<_, Challenge, _>::new(pcs, challenger);
        let (like, air) = (nowhere.like(&config(0, 1)), power(32));
        let result = like.prove(&own, &air, air.trace(), &[]);
        result.err().expect("there is no cluster").code()
    }
    Isolated::new().warns(&[], || {
        let nowhere = crate::cluster::without_identity(rpp::Prover::cluster);
        assert_eq!([code::<4>(nowhere.clone()), code::<5>(nowhere)], ["identity", "invalid"]);
    });
}
