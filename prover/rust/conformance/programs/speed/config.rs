//! Builds the configuration of a cell from Plonky3's fastest types.
//!
//! These are macros, because every combination of field, suite and hiding is a type of its own.

/// Expands to a Merkle tree with a cap of height 3. A hiding tree has salts of 4 elements.
macro_rules! tree {
    (plain, $cells:ty, $words:ty, $digest:literal, $leaves:expr, $nodes:expr) => {
        p3::merkle_tree::MerkleTreeMmcs::<$cells, $words, _, _, 2, $digest>::new($leaves, $nodes, 3)
    };
    (hiding, $cells:ty, $words:ty, $digest:literal, $leaves:expr, $nodes:expr) => {{
        type Tree<H, C, R> =
            p3::merkle_tree::MerkleTreeHidingMmcs<$cells, $words, H, C, R, 2, $digest, 4>;
        Tree::new($leaves, $nodes, 3, config::generator(1))
    }};
}

/// Expands to the Merkle tree and the challenger of a suite, over the field `F` of the caller.
macro_rules! hashes {
    (Poseidon2, $mode:ident) => {{
        use p3::koala_bear::{default_koalabear_poseidon2_16, default_koalabear_poseidon2_24};
        config::hashes!(@sponge $mode, 24, 16, default_koalabear_poseidon2_24, 16, 8, default_koalabear_poseidon2_16)
    }};
    (Poseidon2W16, $mode:ident) => {{
        use p3::koala_bear::default_koalabear_poseidon2_16 as permutation;
        config::hashes!(@sponge $mode, 16, 8, permutation, 16, 8, permutation)
    }};
    (Poseidon2BabyBear, $mode:ident) => {{
        use p3::baby_bear::default_babybear_poseidon2_16 as permutation;
        config::hashes!(@sponge $mode, 16, 8, permutation, 16, 8, permutation)
    }};
    (Poseidon2BabyBearW24, $mode:ident) => {{
        use p3::baby_bear::{default_babybear_poseidon2_16, default_babybear_poseidon2_24};
        config::hashes!(@sponge $mode, 24, 16, default_babybear_poseidon2_24, 16, 8, default_babybear_poseidon2_16)
    }};
    (Poseidon2W8, $mode:ident) => {{
        use p3::goldilocks::default_goldilocks_poseidon2_8 as permutation;
        config::hashes!(@sponge $mode, 8, 4, permutation, 8, 4, permutation)
    }};
    (Keccak, $mode:ident) => {{
        use p3::keccak::{Keccak256Hash, KeccakF, VECTOR_LEN};
        let hash = p3::symmetric::PaddingFreeSponge::<KeccakF, 25, 17, 4>::new(KeccakF);
        let leaves = p3::symmetric::SerializingHasher::new(hash);
        let nodes = p3::symmetric::CompressionFunctionFromHasher::<_, 2, 4>::new(hash);
        let tree = config::tree!($mode, [F; VECTOR_LEN], [u64; VECTOR_LEN], 4, leaves, nodes);
        (tree, <F as config::Serializes<_>>::challenger(Keccak256Hash))
    }};
    (KeccakBytes, $mode:ident) => { config::hashes!(@bytes $mode, p3::keccak::Keccak256Hash) };
    (Sha256, $mode:ident) => { config::hashes!(@bytes $mode, p3_sha256_09::Sha256) };
    (Blake3, $mode:ident) => { config::hashes!(@bytes $mode, p3_blake3_09::Blake3) };
    (@sponge $mode:ident, $width:literal, $rate:literal, $outer:ident, $nodes:literal, $digest:literal, $inner:ident) => {{
        type Packed = <F as p3::field::Field>::Packing;
        let (outer, inner) = ($outer(), $inner());
        let leaves = p3::symmetric::PaddingFreeSponge::<_, $width, $rate, $digest>::new(outer.clone());
        let nodes = p3::symmetric::TruncatedPermutation::<_, 2, $digest, $nodes>::new(inner);
        let tree = config::tree!($mode, Packed, Packed, $digest, leaves, nodes);
        (tree, p3::challenger::DuplexChallenger::<F, _, $width, $rate>::new(outer))
    }};
    (@bytes $mode:ident, $hash:expr) => {{
        let leaves = p3::symmetric::SerializingHasher::new($hash);
        let nodes = p3::symmetric::CompressionFunctionFromHasher::<_, 2, 32>::new($hash);
        let tree = config::tree!($mode, F, u8, 32, leaves, nodes);
        (tree, <F as config::Serializes<_>>::challenger($hash))
    }};
}

/// Expands to a configuration over the field `F` of the caller. `$mode` is `plain` or `hiding`.
macro_rules! stark {
    ($cell:ident, $degree:literal, $suite:ident, $mode:ident) => {{
        type E = p3::field::extension::BinomialExtensionField<F, $degree>;
        let (tree, challenger) = config::hashes!($suite, $mode);
        let fri = config::fri($cell, p3::commit::ExtensionMmcs::<F, E, _>::new(tree.clone()));
        let dft = p3::dft::Radix2DitParallel::<F>::default();
        let pcs = config::stark!(@$mode dft, tree, fri, $degree);
        p3::uni_stark::StarkConfig::<_, E, _>::new(pcs, challenger)
    }};
    (@plain $dft:ident, $tree:ident, $fri:ident, $codewords:literal) => {
        p3::fri::TwoAdicFriPcs::<F, _, _, _>::new($dft, $tree, $fri)
    };
    (@hiding $dft:ident, $tree:ident, $fri:ident, $codewords:literal) => {
        p3::fri::HidingFriPcs::<F, _, _, _, _>::new($dft, $tree, $fri, $codewords, config::generator(2))
    };
}

pub(crate) use {hashes, stark, tree};

use rand::SeedableRng;
use rand::rngs::StdRng;

use crate::cell::Cell;
use crate::p3::baby_bear::BabyBear;
use crate::p3::challenger::{HashChallenger, SerializingChallenger32, SerializingChallenger64};
use crate::p3::fri::FriParameters;
use crate::p3::goldilocks::Goldilocks;
use crate::p3::koala_bear::KoalaBear;
use crate::p3::symmetric::CryptographicHasher;

/// A field and its challenger over the hash of bytes `H`.
pub trait Serializes<H> {
    type Challenger;

    fn challenger(hash: H) -> Self::Challenger;
}

macro_rules! serializes {
    ($($field:ty: $challenger:ident),*) => {$(
        impl<H: CryptographicHasher<u8, [u8; 32]>> Serializes<H> for $field {
            type Challenger = $challenger<Self, HashChallenger<u8, H, 32>>;

            fn challenger(hash: H) -> Self::Challenger {
                $challenger::from_hasher(Vec::new(), hash)
            }
        }
    )*};
}

serializes!(
    KoalaBear: SerializingChallenger32,
    BabyBear: SerializingChallenger32,
    Goldilocks: SerializingChallenger64
);

pub fn generator(seed: u64) -> StdRng {
    StdRng::seed_from_u64(seed)
}

pub fn fri<M>(cell: Cell, mmcs: M) -> FriParameters<M> {
    FriParameters {
        log_blowup: cell.shape.log_blowup,
        log_final_poly_len: 0,
        max_log_arity: 3,
        num_queries: cell.shape.queries(),
        batch_proof_of_work_bits: 0,
        commit_proof_of_work_bits: 0,
        query_proof_of_work_bits: cell.pow_bits,
        mmcs,
    }
}
