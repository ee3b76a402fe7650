//! A configuration over Goldilocks, whose elements can exceed the modulus in memory.

use serde::Serialize;

use super::circuits::{Counter, Done, PLAIN};
use super::p3::challenger::{CanObserve, DuplexChallenger};
use super::p3::commit::ExtensionMmcs;
use super::p3::dft::Radix2Bowers;
use super::p3::field::extension::BinomialExtensionField;
use super::p3::field::{PrimeCharacteristicRing, PrimeField64};
use super::p3::fri::{FriParameters, TwoAdicFriPcs};
use super::p3::goldilocks::{
    Goldilocks, Poseidon2Goldilocks, default_goldilocks_poseidon2_8, default_goldilocks_poseidon2_12,
};
use super::p3::matrix::dense::RowMajorMatrix;
use super::p3::merkle_tree::MerkleTreeMmcs;
use super::p3::symmetric::{PaddingFreeSponge, TruncatedPermutation};
use super::p3::uni_stark::{self, Proof, StarkConfig};
use super::rpp::Prover;

type Challenge = BinomialExtensionField<Goldilocks, 2>;
type Leaves = PaddingFreeSponge<Poseidon2Goldilocks<12>, 12, 8, 4>;
type Nodes = TruncatedPermutation<Poseidon2Goldilocks<8>, 2, 4, 8>;
type Trees = MerkleTreeMmcs<Goldilocks, Goldilocks, Leaves, Nodes, 2, 4>;
type FriTrees = ExtensionMmcs<Goldilocks, Challenge, Trees>;
type Pcs = TwoAdicFriPcs<Goldilocks, Radix2Bowers, Trees, FriTrees>;
type Challenger = DuplexChallenger<Goldilocks, Poseidon2Goldilocks<8>, 8, 4>;
pub type Config = StarkConfig<Pcs, Challenge, Challenger>;

/// Returns a configuration without grinding, whose transcript starts with the given element.
pub fn config(log_blowup: usize, start: Goldilocks) -> Config {
    let leaves = Leaves::new(default_goldilocks_poseidon2_12());
    let trees = Trees::new(leaves, Nodes::new(default_goldilocks_poseidon2_8()), 1);
    let mut fri = FriParameters::new_testing(FriTrees::new(trees.clone()), 0);
    (fri.commit_proof_of_work_bits, fri.query_proof_of_work_bits) = (0, 0);
    fri.log_blowup = log_blowup;
    let mut challenger = Challenger::new(default_goldilocks_poseidon2_8());
    challenger.observe(start);
    Config::new(Pcs::new(Radix2Bowers, trees, fri), challenger)
}

/// Returns the same element with the modulus added to it, if 64 bits suffice.
pub fn unreduced(value: Goldilocks) -> Goldilocks {
    let sum = value.as_canonical_u64().checked_add(Goldilocks::ORDER_U64);
    sum.map_or(value, Goldilocks::from_u64)
}

/// Returns the trace of a `Counter` after a change to each cell.
pub fn trace(rows: usize, change: fn(Goldilocks) -> Goldilocks) -> RowMajorMatrix<Goldilocks> {
    let mut trace = Counter::trace_with(rows);
    trace.values.iter_mut().for_each(|cell| *cell = change(*cell));
    trace
}

pub fn bytes(proof: impl Serialize) -> Vec<u8> {
    postcard::to_vec(&proof).unwrap()
}

#[test]
fn reduced_and_unreduced_cells_give_the_proof_of_upstream() {
    let [first, second] = [std::convert::identity, unreduced].map(|change| {
        let (config, publics) = (config(1, change(Goldilocks::ONE)), [change(Goldilocks::ZERO)]);
        let prover = Prover::local().unwrap();
        bytes(prover.prove(&config, &PLAIN, trace(64, change), &publics).unwrap())
    });
    assert!(first == second);
    let (config, trace) = (config(1, Goldilocks::ONE), trace(64, std::convert::identity));
    let upstream: Proof<Config> = uni_stark::prove(&config, &PLAIN, trace, &[Goldilocks::ZERO]).done();
    assert!(first == bytes(upstream));
}
