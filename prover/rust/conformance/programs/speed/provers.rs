//! Sets a cell up over KoalaBear with Plonky3's fastest types.

use std::time::{Duration, Instant};

use p3_batch_stark_08::{ProverData, StarkInstance, verify_batch};
use p3_challenger_08::{DuplexChallenger, HashChallenger, SerializingChallenger32};
use p3_commit_08::ExtensionMmcs;
use p3_dft_08::Radix2DitParallel;
use p3_field_08::Field;
use p3_field_08::extension::BinomialExtensionField;
use p3_fri_08::{FriParameters, HidingFriPcs, TwoAdicFriPcs};
use p3_keccak_08::{Keccak256Hash, KeccakF, VECTOR_LEN};
use p3_keccak_air_08::{KeccakAir, NUM_ROUNDS};
use p3_koala_bear_08::{
    GenericPoseidon2LinearLayersKoalaBear, KoalaBear, default_koalabear_poseidon2_16,
    default_koalabear_poseidon2_24,
};
use p3_merkle_tree_08::{MerkleTreeHidingMmcs, MerkleTreeMmcs};
use p3_poseidon2_air_08::{RoundConstants, VectorizedPoseidon2Air};
use p3_symmetric_08::{
    CompressionFunctionFromHasher, PaddingFreeSponge, SerializingHasher, TruncatedPermutation,
};
use p3_uni_stark_08::{StarkConfig, StarkGenericConfig, verify};
use rand::SeedableRng;
use rand::rngs::{SmallRng, StdRng};
use rpp_p3_conformance::case::Suite;

use crate::cell::{Cell, Circuit};
use crate::cubic::CubicAir;

type F = KoalaBear;
type E = BinomialExtensionField<F, 4>;
type Packed = <F as Field>::Packing;
type Cells = [F; VECTOR_LEN];
type Lanes = [u64; VECTOR_LEN];
type ByteChallenger = SerializingChallenger32<F, HashChallenger<u8, Keccak256Hash, 32>>;

const PERMUTATIONS_IN_ROW: usize = 8;
type Poseidon2Air = VectorizedPoseidon2Air<
    F,
    GenericPoseidon2LinearLayersKoalaBear,
    16,
    3,
    0,
    4,
    20,
    PERMUTATIONS_IN_ROW,
>;

const CAP_HEIGHT: usize = 3;
const SALT: usize = 4;
const RANDOM_CODEWORDS: usize = 4;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Side {
    Upstream,
    Ours,
}

/// The figures of one proof. Generating the trace is in none of the times.
pub struct Sample {
    pub prove: Duration,
    pub verify: Duration,
    pub trace_bytes: usize,
    pub proof_bytes: usize,
}

/// Generates a trace, proves it and verifies the proof.
pub type Run = Box<dyn Fn() -> Sample>;

fn timed<T>(call: impl FnOnce() -> T) -> (T, Duration) {
    let start = Instant::now();
    (call(), start.elapsed())
}

/// Expands to a `Sample`. The verifying expression sees the proof under the given name.
macro_rules! sample {
    ($trace:ident, $prove:expr, |$proof:ident| $verify:expr) => {{
        let trace_bytes = size_of_val($trace.values.as_slice());
        let ($proof, prove) = timed(|| $prove.expect("proving failed"));
        let ((), verify) = timed(|| $verify.expect("the proof was refused"));
        let encoded = postcard::to_allocvec(&$proof).expect("every proof has an encoding");
        Sample {
            prove,
            verify,
            trace_bytes,
            proof_bytes: encoded.len(),
        }
    }};
}

macro_rules! uni {
    ($config:ident, $side:ident, $air:ident, $trace:expr) => {
        Box::new(move || {
            let trace = $trace;
            let prove = match $side {
                Side::Upstream => p3_uni_stark_08::prove,
                Side::Ours => rpp_p3::v08::prove,
            };
            sample!(trace, prove(&$config, &$air, trace, &[]), |proof| verify(
                &$config,
                &$air,
                &proof,
                &[]
            ))
        })
    };
}

macro_rules! batch {
    ($config:ident, $side:ident, $air:expr, $log_rows:expr) => {{
        let airs = [$air];
        let data =
            ProverData::from_airs_and_degrees(&$config, &airs, &[$log_rows + $config.is_zk()])
                .expect("set-up failed");
        let (trace, publics) = (airs[0].trace::<F>(1 << $log_rows), [Vec::new()]);
        Box::new(move || {
            let traces = [&trace];
            let instances = StarkInstance::new_multiple(&airs, &traces, &publics);
            let prove = match $side {
                Side::Upstream => p3_batch_stark_08::prove_batch,
                Side::Ours => rpp_p3::v08::prove_batch,
            };
            sample!(trace, prove(&$config, &instances, &data), |proof| {
                verify_batch(&$config, &airs, &proof, &publics, &data.common)
            })
        })
    }};
}

fn fri<M>(cell: Cell, tree: M) -> FriParameters<ExtensionMmcs<F, E, M>> {
    FriParameters {
        log_blowup: cell.shape.log_blowup,
        log_final_poly_len: 0,
        max_log_arity: 3,
        num_queries: cell.shape.queries(),
        batch_proof_of_work_bits: 0,
        commit_proof_of_work_bits: 0,
        query_proof_of_work_bits: cell.pow_bits,
        mmcs: ExtensionMmcs::new(tree),
    }
}

macro_rules! hiding {
    ($cell:ident, $side:ident, $tree:expr, $challenger:expr) => {{
        let Circuit::Cubic {
            width,
            messages,
            periodic,
        } = $cell.shape.circuit
        else {
            unreachable!("every hiding shape is cubic");
        };
        let (tree, dft) = ($tree, Radix2DitParallel::<F>::default());
        let (fri, masks) = (fri($cell, tree.clone()), StdRng::seed_from_u64(2));
        let pcs = HidingFriPcs::<F, _, _, _, _>::new(dft, tree, fri, RANDOM_CODEWORDS, masks);
        let config = StarkConfig::<_, E, _>::new(pcs, $challenger);
        let air = CubicAir {
            width,
            messages,
            periodic,
        };
        batch!(config, $side, air, $cell.shape.log_rows)
    }};
}

macro_rules! with_hashes {
    ($cell:ident, $side:ident, $tree:expr, $challenger:expr) => {{
        let (shape, tree) = ($cell.shape, $tree);
        let fri = fri($cell, tree.clone());
        let pcs = TwoAdicFriPcs::<F, _, _, _>::new(Radix2DitParallel::<F>::default(), tree, fri);
        let config = StarkConfig::<_, E, _>::new(pcs, $challenger);
        // The generators reserve room for the extension, as in Plonky3's own example.
        let (rows, spare) = (1usize << shape.log_rows, shape.log_blowup);
        match shape.circuit {
            Circuit::Poseidon2 => {
                let air =
                    Poseidon2Air::new(RoundConstants::from_rng(&mut SmallRng::seed_from_u64(1)));
                uni!(
                    config,
                    $side,
                    air,
                    air.generate_vectorized_trace_rows(rows * PERMUTATIONS_IN_ROW, spare)
                )
            }
            Circuit::Keccak => {
                let air = KeccakAir {};
                uni!(
                    config,
                    $side,
                    air,
                    air.generate_random_trace_rows::<F>(rows / NUM_ROUNDS, spare)
                )
            }
            Circuit::Cubic {
                width,
                messages,
                periodic,
            } => {
                let air = CubicAir {
                    width,
                    messages,
                    periodic,
                };
                batch!(config, $side, air, shape.log_rows)
            }
        }
    }};
}

/// Sets one side up with a configuration of its own, so that the sides share no cache.
pub fn set_up(cell: Cell, side: Side) -> Run {
    let (narrow, wide) = (
        default_koalabear_poseidon2_16(),
        default_koalabear_poseidon2_24(),
    );
    let nodes = TruncatedPermutation::<_, 2, 8, 16>::new(narrow.clone());
    let bytes = ByteChallenger::from_hasher(Vec::new(), Keccak256Hash);
    let salts = StdRng::seed_from_u64(1);
    match cell.suite {
        Suite::Poseidon2 => {
            let leaves = PaddingFreeSponge::<_, 24, 16, 8>::new(wide.clone());
            let tree = MerkleTreeMmcs::<Packed, Packed, _, _, 2, 8>::new(leaves, nodes, CAP_HEIGHT);
            with_hashes!(
                cell,
                side,
                tree,
                DuplexChallenger::<F, _, 24, 16>::new(wide)
            )
        }
        Suite::Poseidon2W16 => {
            let leaves = PaddingFreeSponge::<_, 16, 8, 8>::new(narrow.clone());
            let challenger = DuplexChallenger::<F, _, 16, 8>::new(narrow);
            if cell.shape.hides() {
                let tree = MerkleTreeHidingMmcs::<Packed, Packed, _, _, _, 2, 8, SALT>::new(
                    leaves, nodes, CAP_HEIGHT, salts,
                );
                return hiding!(cell, side, tree, challenger);
            }
            let tree = MerkleTreeMmcs::<Packed, Packed, _, _, 2, 8>::new(leaves, nodes, CAP_HEIGHT);
            with_hashes!(cell, side, tree, challenger)
        }
        Suite::Keccak => {
            let hash = PaddingFreeSponge::<KeccakF, 25, 17, 4>::new(KeccakF);
            let leaves = SerializingHasher::new(hash);
            let nodes = CompressionFunctionFromHasher::<_, 2, 4>::new(hash);
            if cell.shape.hides() {
                let tree = MerkleTreeHidingMmcs::<Cells, Lanes, _, _, _, 2, 4, SALT>::new(
                    leaves, nodes, CAP_HEIGHT, salts,
                );
                return hiding!(cell, side, tree, bytes);
            }
            let tree = MerkleTreeMmcs::<Cells, Lanes, _, _, 2, 4>::new(leaves, nodes, CAP_HEIGHT);
            with_hashes!(cell, side, tree, bytes)
        }
        Suite::KeccakBytes => {
            let tree = MerkleTreeMmcs::<F, u8, _, _, 2, 32>::new(
                SerializingHasher::new(Keccak256Hash),
                CompressionFunctionFromHasher::<_, 2, 32>::new(Keccak256Hash),
                CAP_HEIGHT,
            );
            with_hashes!(cell, side, tree, bytes)
        }
        Suite::Sha256 | Suite::Blake3 => unreachable!("--suites does not offer these"),
    }
}
