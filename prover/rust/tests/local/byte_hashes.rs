//! SHA-256 and BLAKE3. The conformance tests cover hiding, batches and the other releases.

use p3_challenger_08::{HashChallenger, SerializingChallenger32};
use p3_commit_08::ExtensionMmcs;
use p3_dft_08::Radix2Dit;
use p3_field_08::PrimeCharacteristicRing;
use p3_fri_08::{FriParameters, TwoAdicFriPcs};
use p3_merkle_tree_08::MerkleTreeMmcs;
use p3_symmetric_08::{CompressionFunctionFromHasher, SerializingHasher};
use p3_uni_stark_08::StarkConfig;
use rpp_p3::v08::Prover;
use {p3_blake3_08::Blake3, p3_sha256_08::Sha256};

use crate::v08::circuits::{Challenge, Counter, F, PLAIN};

type Nodes = CompressionFunctionFromHasher<Sha256, 2, 32>;
type Trees = MerkleTreeMmcs<F, u8, SerializingHasher<Sha256>, Nodes, 2, 32>;
type Pcs = TwoAdicFriPcs<F, Radix2Dit<F>, Trees, ExtensionMmcs<F, Challenge, Trees>>;
type Challenger = SerializingChallenger32<F, HashChallenger<u8, Blake3, 32>>;

fn config() -> StarkConfig<Pcs, Challenge, Challenger> {
    let trees = Trees::new(SerializingHasher::new(Sha256), Nodes::new(Sha256), 0);
    let fri = FriParameters::new_testing(ExtensionMmcs::new(trees.clone()), 0);
    let pcs = Pcs::new(Radix2Dit::default(), trees, fri);
    StarkConfig::new(pcs, Challenger::from_hasher(b"tag".to_vec(), Blake3))
}

#[test]
fn the_trees_and_the_transcript_may_have_different_hashes() {
    let prover = Prover::local().unwrap();
    let proof = prover.prove(&config(), &PLAIN, Counter::trace(), &[F::ZERO]);
    p3_uni_stark_08::verify(&config(), &PLAIN, &proof.unwrap(), &[F::ZERO]).unwrap();
}
