//! Makes one heavy hiding proof, and verifies it with Plonky3.
//!
//! The proof has 2^16 rows of 261 columns, a blow-up of 16 and Keccak trees. On one worker it needs
//! about 3 GiB. A cluster splits it among up to 16 workers:
//!
//! ```sh
//! RPP_AS=me cargo run --release --example heavy
//! ```

use std::error::Error;
use std::time::{Instant, SystemTime, UNIX_EPOCH};

// This package has three releases of Plonky3 as dependencies, so their names carry a suffix.
use p3_air_08::{Air, AirBuilder, BaseAir, WindowAccess};
use p3_challenger_08::{HashChallenger, SerializingChallenger32};
use p3_commit_08::ExtensionMmcs;
use p3_dft_08::Radix2DitParallel;
use p3_field_08::PrimeCharacteristicRing;
use p3_field_08::extension::BinomialExtensionField;
use p3_fri_08::{FriParameters, HidingFriPcs};
use p3_keccak_08::{Keccak256Hash, KeccakF, VECTOR_LEN};
use p3_koala_bear_08::KoalaBear as F;
use p3_matrix_08::dense::RowMajorMatrix;
use p3_merkle_tree_08::MerkleTreeHidingMmcs;
use p3_symmetric_08::{CompressionFunctionFromHasher, PaddingFreeSponge, SerializingHasher};
use p3_uni_stark_08::{StarkConfig, verify};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

type Challenge = BinomialExtensionField<F, 4>;
type Sponge = PaddingFreeSponge<KeccakF, 25, 17, 4>;
type Leaves = SerializingHasher<Sponge>;
type Nodes = CompressionFunctionFromHasher<Sponge, 2, 4>;
type Trees =
    MerkleTreeHidingMmcs<[F; VECTOR_LEN], [u64; VECTOR_LEN], Leaves, Nodes, StdRng, 2, 4, 4>;
type Challenger = SerializingChallenger32<F, HashChallenger<u8, Keccak256Hash, 32>>;

const LOG_ROWS: usize = 16;
const FREE: usize = 61;
const WIDTH: usize = 261;

/// Each column after the free columns is a sum of two products of three free columns.
struct Products;

fn product<R: PrimeCharacteristicRing>(column: usize, cell: impl Fn(usize) -> R) -> R {
    let factor = |place: usize| cell((column * (2 * place + 1) + column / FREE * place) % FREE);
    factor(0) * factor(1) * factor(2) + factor(3) * factor(4) * factor(5)
}

impl<T> BaseAir<T> for Products {
    fn width(&self) -> usize {
        WIDTH
    }
}

impl<AB: AirBuilder> Air<AB> for Products {
    fn eval(&self, builder: &mut AB) {
        let main = builder.main();
        let row = main.current_slice();
        for column in FREE..WIDTH {
            builder.assert_eq(row[column], product::<AB::Expr>(column, |i| row[i].into()));
        }
    }
}

fn trace(random: &mut StdRng) -> RowMajorMatrix<F> {
    let mut cells = F::zero_vec(WIDTH << LOG_ROWS);
    for row in cells.chunks_mut(WIDTH) {
        row[..FREE].fill_with(|| random.random());
        for column in FREE..WIDTH {
            row[column] = product(column, |i| row[i]);
        }
    }
    RowMajorMatrix::new(cells, WIDTH)
}

fn main() -> Result<(), Box<dyn Error>> {
    // The clock is enough for a sample witness. The engine draws the masks from the operating system.
    let now = SystemTime::now().duration_since(UNIX_EPOCH)?;
    let mut random = StdRng::seed_from_u64(now.as_secs());

    let sponge = Sponge::new(KeccakF {});
    let (leaves, nodes) = (Leaves::new(sponge), Nodes::new(sponge));
    let trees = Trees::new(leaves, nodes, 0, StdRng::from_rng(&mut random));
    let mut fri =
        FriParameters::new_benchmark_zk(ExtensionMmcs::<F, Challenge, _>::new(trees.clone()));
    (fri.log_blowup, fri.num_queries) = (4, 50);
    let masks = StdRng::from_rng(&mut random);
    let pcs = HidingFriPcs::new(Radix2DitParallel::<F>::default(), trees, fri, 4, masks);
    let challenger = Challenger::from_hasher(Vec::new(), Keccak256Hash);
    let config = StarkConfig::<_, Challenge, _>::new(pcs, challenger);

    let (trace, start) = (trace(&mut random), Instant::now());
    let proof = rpp_p3::v08::prove(&config, &Products, trace, &[]).map_err(|e| format!("{e:?}"))?;
    let took = start.elapsed();
    verify(&config, &Products, &proof, &[]).map_err(|e| format!("{e:?}"))?;
    let place = match rpp_p3::statistics().cluster {
        0 => "on this machine",
        _ => "in the cluster",
    };
    println!("proved {place} in {took:.1?}; Plonky3 accepts the proof");
    Ok(())
}
