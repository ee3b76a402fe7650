//! A hiding configuration with chosen generators, and circuits with preprocessed columns.

use rand::SeedableRng;
use rand_chacha::ChaCha20Rng;

use super::circuits::{Challenge, Challenger, F};
use super::goldilocks::bytes;
use super::p3::batch_stark::CommonData;
use super::p3::commit::ExtensionMmcs;
use super::p3::dft::Radix2Bowers;
use super::p3::fri::{FriParameters, HidingFriPcs};
use super::p3::keccak::Keccak256Hash;
use super::p3::merkle_tree::MerkleTreeHidingMmcs;
use super::p3::symmetric::{CompressionFunctionFromHasher, SerializingHasher};
use super::p3::uni_stark::{StarkConfig, StarkGenericConfig};
use super::power::{Power, power};

type Leaves = SerializingHasher<Keccak256Hash>;
type Nodes = CompressionFunctionFromHasher<Keccak256Hash, 2, 32>;
type Trees<R> = MerkleTreeHidingMmcs<F, u8, Leaves, Nodes, R, 2, 32, 4>;
type Pcs<R> = HidingFriPcs<F, Radix2Bowers, Trees<R>, ExtensionMmcs<F, Challenge, Trees<R>>, R>;
pub type Config<R = ChaCha20Rng> = StarkConfig<Pcs<R>, Challenge, Challenger>;

pub const PUBLIC_SEED: u64 = 7;

pub fn rng(seed: u64) -> ChaCha20Rng {
    ChaCha20Rng::seed_from_u64(seed)
}

/// Takes the generators of the trees, of FRI's trees and of the masks.
pub fn config_with<R>(generators: [R; 3], cap_height: usize, codewords: usize) -> Config<R>
where
    Pcs<R>: Clone,
{
    build(generators, cap_height, codewords, (2, 2))
}

pub fn config_with_queries(queries: usize, log_blowup: usize) -> Config {
    build([1, 2, 3].map(rng), 0, 4, (queries, log_blowup))
}

fn build<R>([salts, fri_salts, masks]: [R; 3], cap_height: usize, codewords: usize, queries_and_blowup: (usize, usize)) -> Config<R>
where
    Pcs<R>: Clone,
{
    let trees = |cap_height, rng| Trees::new(Leaves::new(Keccak256Hash), Nodes::new(Keccak256Hash), cap_height, rng);
    let mut fri = FriParameters::new_testing(ExtensionMmcs::new(trees(0, fri_salts)), 0);
    (fri.num_queries, fri.log_blowup) = queries_and_blowup;
    let pcs = Pcs::new(Radix2Bowers, trees(cap_height, salts), fri, codewords, masks);
    Config::new(pcs, Challenger::from_hasher(Vec::new(), Keccak256Hash))
}

/// Takes the seed of the trees.
pub fn config(cap_height: usize, seed: u64) -> Config {
    config_with([seed, 1, 2].map(rng), cap_height, 4)
}

/// Returns a table with a preprocessed column and lookups.
pub fn fixed(rows: usize, first: usize) -> Power<true> {
    Power { preprocessed: true, message_width: 1, first, ..power(rows) }
}

pub fn describe<SC: StarkGenericConfig>(common: &CommonData<SC>) -> Vec<u8> {
    let global = common.preprocessed.as_ref().map(|global| {
        let tables = global.instances.iter().map(|meta| meta.as_ref().map(|m| (m.matrix_index, m.width, m.degree_bits)));
        (&global.commitment, Vec::from_iter(tables), &global.matrix_to_instance)
    });
    bytes((global, format!("{:?}", common.lookups)))
}
