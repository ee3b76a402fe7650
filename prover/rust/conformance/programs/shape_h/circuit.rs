//! Shape H: a hiding table over Goldilocks, with the dimensions and the scheme of a public recursion circuit.
//!
//! `prover/usercircuit/shapetest/recursion.go` has the same circuit.

use rand::SeedableRng;
use rand::rngs::StdRng;

use crate::p3::air::{Air, AirBuilder, BaseAir, WindowAccess};
use crate::p3::challenger::DuplexChallenger;
use crate::p3::commit::ExtensionMmcs;
use crate::p3::dft::Radix2DitParallel;
use crate::p3::field::extension::CubicTrinomialExtensionField;
use crate::p3::field::{Field, PrimeCharacteristicRing};
use crate::p3::fri::{FriParameters, HidingFriPcs};
use crate::p3::goldilocks::{Goldilocks as F, Poseidon2Goldilocks, default_goldilocks_poseidon2_8};
use crate::p3::lookup::{Count, InteractionBuilder};
use crate::p3::matrix::dense::RowMajorMatrix;
use crate::p3::merkle_tree::MerkleTreeHidingMmcs;
use crate::p3::symmetric::{PaddingFreeSponge, TruncatedPermutation};
use crate::p3::uni_stark::StarkConfig;

type Challenge = CubicTrinomialExtensionField<F>;
type Packed = <F as Field>::Packing;
type Permutation = Poseidon2Goldilocks<8>;
type Leaves = PaddingFreeSponge<Permutation, 8, 4, 4>;
type Nodes = TruncatedPermutation<Permutation, 2, 4, 8>;
type Trees = MerkleTreeHidingMmcs<Packed, Packed, Leaves, Nodes, StdRng, 2, 4, 4>;
type Pcs = HidingFriPcs<F, Radix2DitParallel<F>, Trees, ExtensionMmcs<F, Challenge, Trees>, StdRng>;
pub type Config = StarkConfig<Pcs, Challenge, DuplexChallenger<F, Permutation, 8, 4>>;

pub const LOG_BLOWUP: usize = 4;
pub const QUERIES: usize = 128;
const CAP_HEIGHT: usize = 6;
const RANDOM_CODEWORDS: usize = 4;

/// Returns the generator of the trees over the traces, whose first salts are those of the key.
pub fn key_salts() -> StdRng {
    StdRng::seed_from_u64(2)
}

/// The seeds are fixed, so the first set-up of every configuration gives the same key.
pub fn config(pow_bits: usize) -> Config {
    let permutation = default_goldilocks_poseidon2_8;
    let trees = |salts| {
        let (leaves, nodes) = (Leaves::new(permutation()), Nodes::new(permutation()));
        Trees::new(leaves, nodes, CAP_HEIGHT, salts)
    };
    let fri = FriParameters {
        log_blowup: LOG_BLOWUP,
        log_final_poly_len: 0,
        max_log_arity: 1,
        num_queries: QUERIES,
        batch_proof_of_work_bits: 0,
        commit_proof_of_work_bits: 0,
        query_proof_of_work_bits: pow_bits,
        mmcs: ExtensionMmcs::new(trees(StdRng::seed_from_u64(1))),
    };
    let masks = StdRng::seed_from_u64(3);
    let pcs = Pcs::new(
        Radix2DitParallel::default(),
        trees(key_salts()),
        fri,
        RANDOM_CODEWORDS,
        masks,
    );
    Config::new(pcs, DuplexChallenger::new(permutation()))
}

const SBOXES: usize = 47;
const WIRES: usize = 23;
const WIDTH: usize = 2 * SBOXES;
pub const PREPROCESSED: usize = SBOXES + WIRES;
const BUSES: [&str; 6] = ["a", "b", "c", "d", "e", "f"];

/// A row has the inputs and then the outputs of 47 S-boxes of degree 7, whose constants are preprocessed.
/// The first 23 inputs combine two outputs of the previous row with a preprocessed weight. On each bus,
/// a row sends one output, and receives that of the next row.
#[derive(Clone, Copy)]
pub struct SboxAir {
    pub log_rows: usize,
    /// No constraint reads the columns after the first 70. With no columns, all constants and weights are 1.
    pub preprocessed: usize,
}

/// Returns an endless sequence of values that do not compress.
fn noise(start: u64) -> impl Iterator<Item = F> {
    F::from_u64(0xfedc_ba98_7654_3210).shifted_powers(F::from_u64(start))
}

impl SboxAir {
    /// Returns the constants and the weights of each row.
    fn constants(&self) -> impl Iterator<Item = [F; PREPROCESSED]> {
        let mut values = (self.preprocessed > 0)
            .then(|| noise(1))
            .into_iter()
            .flatten();
        (0..1 << self.log_rows)
            .map(move |_| std::array::from_fn(|_| values.next().unwrap_or(F::ONE)))
    }

    pub fn trace(&self) -> RowMajorMatrix<F> {
        let mut cells = Vec::from_iter(noise(2).take(WIDTH << self.log_rows));
        let mut wires = [F::ZERO; WIRES];
        for (row, constants) in cells.chunks_mut(WIDTH).zip(self.constants()) {
            let (inputs, outputs) = row.split_at_mut(SBOXES);
            inputs[..WIRES].copy_from_slice(&wires);
            for (i, output) in outputs.iter_mut().enumerate() {
                *output = (inputs[i] + constants[i]).exp_const_u64::<7>();
            }
            wires =
                std::array::from_fn(|i| outputs[i] * constants[SBOXES + i] + outputs[WIRES + i]);
        }
        RowMajorMatrix::new(cells, WIDTH)
    }
}

impl BaseAir<F> for SboxAir {
    fn width(&self) -> usize {
        WIDTH
    }

    fn preprocessed_width(&self) -> usize {
        self.preprocessed
    }

    fn preprocessed_trace(&self) -> Option<RowMajorMatrix<F>> {
        let (further, mut values) = (self.preprocessed.checked_sub(PREPROCESSED)?, noise(3));
        let mut cells = Vec::with_capacity(self.preprocessed << self.log_rows);
        for constants in self.constants() {
            cells.extend(constants);
            cells.extend(values.by_ref().take(further));
        }
        Some(RowMajorMatrix::new(cells, self.preprocessed))
    }

    fn preprocessed_next_row_columns(&self) -> Vec<usize> {
        Vec::new()
    }
}

impl<AB: InteractionBuilder<F = F>> Air<AB> for SboxAir {
    fn eval(&self, builder: &mut AB) {
        let main = builder.main();
        let (inputs, outputs) = main.current_slice().split_at(SBOXES);
        let (next_inputs, next_outputs) = main.next_slice().split_at(SBOXES);
        let constant = |builder: &AB, column: usize| match self.preprocessed {
            0 => AB::Expr::ONE,
            _ => builder.preprocessed().current_slice()[column].into(),
        };
        for i in 0..SBOXES {
            let constant = constant(builder, i);
            builder.assert_eq((inputs[i] + constant).exp_const_u64::<7>(), outputs[i]);
        }
        for i in 0..WIRES {
            let weight = constant(builder, SBOXES + i);
            let wire = outputs[i] * weight + outputs[WIRES + i];
            builder.when_transition().assert_eq(wire, next_inputs[i]);
        }
        for (i, bus) in BUSES.into_iter().enumerate() {
            builder.push_interaction(bus, [outputs[i]], Count::bounded(AB::Expr::ONE, 1));
            builder.push_interaction(bus, [next_outputs[i]], Count::bounded(-AB::Expr::ONE, 1));
        }
    }
}
