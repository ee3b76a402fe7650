//! The small hiding circuit of the examples `key` and `service`.

use std::error::Error;

// This package has several releases of Plonky3 as dependencies, so their names carry a suffix.
use p3_air_08::{Air, AirBuilder, BaseAir, WindowAccess};
use p3_challenger_08::DuplexChallenger;
use p3_commit_08::ExtensionMmcs;
use p3_dft_08::Radix2DitParallel;
use p3_field_08::extension::BinomialExtensionField;
use p3_field_08::{Field, PrimeCharacteristicRing};
use p3_fri_08::{FriParameters, HidingFriPcs};
use p3_goldilocks_08::{Goldilocks, Poseidon2Goldilocks, default_goldilocks_poseidon2_8};
use p3_matrix_08::dense::RowMajorMatrix;
use p3_merkle_tree_08::MerkleTreeHidingMmcs;
use p3_symmetric_08::{PaddingFreeSponge, TruncatedPermutation};
use p3_uni_stark_08::StarkConfig;
use rand::SeedableRng;
use rand::rngs::StdRng;

pub type F = Goldilocks;
type Challenge = BinomialExtensionField<F, 2>;
type Packed = <F as Field>::Packing;
type Permutation = Poseidon2Goldilocks<8>;
type Leaves = PaddingFreeSponge<Permutation, 8, 4, 4>;
type Nodes = TruncatedPermutation<Permutation, 2, 4, 8>;
type Trees = MerkleTreeHidingMmcs<Packed, Packed, Leaves, Nodes, StdRng, 2, 4, 4>;
type Pcs = HidingFriPcs<F, Radix2DitParallel<F>, Trees, ExtensionMmcs<F, Challenge, Trees>, StdRng>;
pub type Config = StarkConfig<Pcs, Challenge, DuplexChallenger<F, Permutation, 8, 4>>;

pub const LOG_ROWS: usize = 7;
const COLUMNS: usize = 8;

/// Each row evaluates a polynomial at a secret point. The coefficients are the preprocessed program.
///
/// The public value is the number of a request, to which the transcript binds the proof.
pub struct Program;

fn coefficients(row: usize) -> impl Iterator<Item = F> {
    (row * COLUMNS..(row + 1) * COLUMNS).map(|cell| F::from_usize(cell).cube())
}

impl BaseAir<F> for Program {
    fn width(&self) -> usize {
        1 + COLUMNS
    }

    fn num_public_values(&self) -> usize {
        1
    }

    fn preprocessed_width(&self) -> usize {
        COLUMNS
    }

    fn preprocessed_trace(&self) -> Option<RowMajorMatrix<F>> {
        let cells = (0..1 << LOG_ROWS).flat_map(coefficients);
        Some(RowMajorMatrix::new(cells.collect(), COLUMNS))
    }
}

impl<AB: AirBuilder<F = F>> Air<AB> for Program {
    fn eval(&self, builder: &mut AB) {
        let main = builder.main();
        let row = main.current_slice();
        for step in 0..COLUMNS {
            let coefficient = builder.preprocessed().current_slice()[step];
            builder.assert_eq(row[step] * row[0] + coefficient, row[step + 1]);
        }
    }
}

pub fn trace(secret: F) -> RowMajorMatrix<F> {
    let mut cells = Vec::with_capacity((1 + COLUMNS) << LOG_ROWS);
    for row in 0..1 << LOG_ROWS {
        cells.push(secret);
        for coefficient in coefficients(row) {
            cells.push(cells[cells.len() - 1] * secret + coefficient);
        }
    }
    RowMajorMatrix::new(cells, 1 + COLUMNS)
}

/// A key never uses these generators, but Plonky3's own prover would, so their seeds are secret.
pub fn config() -> Result<Config, Box<dyn Error>> {
    let mut seed = [0; 32];
    getrandom::fill(&mut seed).map_err(|error| error.to_string())?;
    let (mut random, permutation) = (StdRng::from_seed(seed), default_goldilocks_poseidon2_8);
    let (leaves, nodes) = (Leaves::new(permutation()), Nodes::new(permutation()));
    let trees = Trees::new(leaves, nodes, 0, StdRng::from_rng(&mut random));
    let mut fri = FriParameters::new_benchmark_zk(ExtensionMmcs::new(trees.clone()));
    (fri.log_blowup, fri.num_queries) = (4, 50);
    let pcs = Pcs::new(Radix2DitParallel::default(), trees, fri, 4, random);
    Ok(Config::new(pcs, DuplexChallenger::new(permutation())))
}

pub fn public_values(request: u64) -> [Vec<F>; 1] {
    [vec![F::from_u64(request)]]
}
