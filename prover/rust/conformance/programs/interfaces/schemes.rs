//! Two schemes that every interface supports: BabyBear with degree 5, Keccak, blow-up 4 and no grinding.

use rand::SeedableRng;
use rand::rngs::StdRng;

use crate::F;
use crate::p3::challenger::{HashChallenger, SerializingChallenger32};
use crate::p3::commit::ExtensionMmcs;
use crate::p3::dft::Radix2DitParallel;
use crate::p3::field::extension::BinomialExtensionField;
use crate::p3::fri::{FriParameters, HidingFriPcs, TwoAdicFriPcs};
use crate::p3::keccak::{Keccak256Hash, KeccakF, VECTOR_LEN};
use crate::p3::merkle_tree::{MerkleTreeHidingMmcs, MerkleTreeMmcs};
use crate::p3::symmetric::{CompressionFunctionFromHasher, PaddingFreeSponge, SerializingHasher};
use crate::p3::uni_stark::StarkConfig;

const DEGREE: usize = 5;
const CAP_HEIGHT: usize = 3;

type Challenge = BinomialExtensionField<F, DEGREE>;
type Challenger = SerializingChallenger32<F, HashChallenger<u8, Keccak256Hash, 32>>;
type Sponge = PaddingFreeSponge<KeccakF, 25, 17, 4>;
type Leaves = SerializingHasher<Sponge>;
type Nodes = CompressionFunctionFromHasher<Sponge, 2, 4>;
type Cells = [F; VECTOR_LEN];
type Words = [u64; VECTOR_LEN];
type Dft = Radix2DitParallel<F>;
type Folds<T> = ExtensionMmcs<F, Challenge, T>;
type Trees = MerkleTreeMmcs<Cells, Words, Leaves, Nodes, 2, 4>;
type SaltedTrees = MerkleTreeHidingMmcs<Cells, Words, Leaves, Nodes, StdRng, 2, 4, 4>;
type PlainPcs = TwoAdicFriPcs<F, Dft, Trees, Folds<Trees>>;
type HidingPcs = HidingFriPcs<F, Dft, SaltedTrees, Folds<SaltedTrees>, StdRng>;

const SPONGE: Sponge = Sponge::new(KeccakF);

fn fri<T>(trees: T) -> FriParameters<Folds<T>> {
    FriParameters {
        log_blowup: 2,
        log_final_poly_len: 0,
        max_log_arity: 3,
        num_queries: 50,
        batch_proof_of_work_bits: 0,
        commit_proof_of_work_bits: 0,
        query_proof_of_work_bits: 0,
        mmcs: ExtensionMmcs::new(trees),
    }
}

fn challenger() -> Challenger {
    Challenger::from_hasher(Vec::new(), Keccak256Hash)
}

pub fn plain() -> StarkConfig<PlainPcs, Challenge, Challenger> {
    let trees = Trees::new(Leaves::new(SPONGE), Nodes::new(SPONGE), CAP_HEIGHT);
    let pcs = PlainPcs::new(Dft::default(), trees.clone(), fri(trees));
    StarkConfig::new(pcs, challenger())
}

pub fn hiding() -> StarkConfig<HidingPcs, Challenge, Challenger> {
    let trees = |seed| {
        let salts = StdRng::seed_from_u64(seed);
        SaltedTrees::new(Leaves::new(SPONGE), Nodes::new(SPONGE), CAP_HEIGHT, salts)
    };
    let masks = StdRng::seed_from_u64(3);
    let pcs = HidingPcs::new(Dft::default(), trees(1), fri(trees(2)), DEGREE, masks);
    StarkConfig::new(pcs, challenger())
}
