//! The two tables of the Go package `prover/p3`'s examples, under that package's default configuration.

use p3_air_08::{Air, AirBuilder, BaseAir, WindowAccess};
use p3_batch_stark_08::{ProverData, StarkInstance, prove_batch, verify_batch};
use p3_challenger_08::DuplexChallenger;
use p3_commit_08::ExtensionMmcs;
use p3_dft_08::Radix2Bowers;
use p3_field_08::extension::QuinticTrinomialExtensionField;
use p3_field_08::{Field, PrimeCharacteristicRing};
use p3_fri_08::{FriParameters, TwoAdicFriPcs};
use p3_koala_bear_08::{KoalaBear, default_koalabear_poseidon2_16, default_koalabear_poseidon2_24};
use p3_lookup_08::InteractionBuilder;
use p3_matrix_08::dense::RowMajorMatrix;
use p3_merkle_tree_08::MerkleTreeMmcs;
use p3_symmetric_08::{PaddingFreeSponge, TruncatedPermutation};
use p3_uni_stark_08::StarkConfig;

/// A Go test requires that the Go package makes exactly this file.
/// The path is relative to the crate's directory, so that a compiled test serves every clone.
const GO_PROOF: &str = "../p3/testdata/permutation.proof";

#[derive(Clone)]
enum Table {
    Counter,
    Shuffled,
}

impl<F> BaseAir<F> for Table {
    fn width(&self) -> usize {
        1
    }

    fn main_next_row_columns(&self) -> Vec<usize> {
        match self {
            Self::Counter => vec![0],
            Self::Shuffled => Vec::new(),
        }
    }
}

impl<AB: AirBuilder<F = KoalaBear> + InteractionBuilder> Air<AB> for Table {
    fn eval(&self, builder: &mut AB) {
        let main = builder.main();
        let number = main.current_slice()[0];
        match self {
            Self::Counter => {
                let next = main.next_slice()[0];
                builder.when_first_row().assert_zero(number);
                builder
                    .when_transition()
                    .assert_eq(next, number + AB::Expr::ONE);
                builder.push_interaction("numbers", [number], 1);
            }
            Self::Shuffled => builder.push_interaction("numbers", [number], -1),
        }
    }
}

#[test]
fn plonky3_accepts_the_go_proof_and_makes_the_same_bytes() {
    // docs/reference/go-library.md shows this configuration.
    type F = KoalaBear;
    type Packed = <F as Field>::Packing;
    type Challenge = QuinticTrinomialExtensionField<F>;
    let leaves = PaddingFreeSponge::<_, 24, 16, 8>::new(default_koalabear_poseidon2_24());
    let nodes = TruncatedPermutation::<_, 2, 8, 16>::new(default_koalabear_poseidon2_16());
    let trees = MerkleTreeMmcs::<Packed, Packed, _, _, 2, 8>::new(leaves, nodes, 0);
    let fri = FriParameters {
        log_blowup: 2,
        log_final_poly_len: 0,
        max_log_arity: 3,
        num_queries: 110,
        batch_proof_of_work_bits: 0,
        commit_proof_of_work_bits: 0,
        query_proof_of_work_bits: 12,
        mmcs: ExtensionMmcs::<F, Challenge, _>::new(trees.clone()),
    };
    let pcs = TwoAdicFriPcs::new(Radix2Bowers, trees, fri);
    let challenger = DuplexChallenger::<F, _, 24, 16>::new(default_koalabear_poseidon2_24());
    let config = StarkConfig::<_, Challenge, _>::new(pcs, challenger);

    let airs = [Table::Counter, Table::Shuffled];
    let numbers = (0..32).map(F::from_usize);
    let traces = [numbers.clone().collect(), numbers.rev().collect()].map(RowMajorMatrix::new_col);
    let instances = [0, 1].map(|table| StarkInstance {
        air: &airs[table],
        trace: &traces[table],
        public_values: Vec::new(),
    });
    let data = ProverData::from_instances(&config, &instances).unwrap();

    let bytes = std::fs::read(GO_PROOF).unwrap();
    let proof = postcard::from_bytes(&bytes).unwrap();
    verify_batch(&config, &airs, &proof, &[vec![], vec![]], &data.common).unwrap();

    let own = prove_batch(&config, &instances, &data).unwrap();
    assert!(postcard::to_vec(&own).unwrap() == bytes);
}
