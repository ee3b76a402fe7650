//! A service that keeps the key of a hiding circuit in a struct, and proves from four threads.
//!
//! ```sh
//! cargo run --release --example key -- prove DIR         # sets up the key, or loads it from DIR
//! cargo run --release --example key -- verify DIR        # derives the key, without rpp-node
//! cargo run --release --example key -- verify DIR FILE   # uses the pinned key in FILE
//! ```
//!
//! With `RPP_AS=me`, a cluster makes the proofs.

use std::error::Error;
use std::io::ErrorKind;
use std::path::Path;
use std::{fs, thread};

// This package has several releases of Plonky3 as dependencies, so their names carry a suffix.
use p3_air_08::{Air, AirBuilder, BaseAir, WindowAccess};
use p3_batch_stark_08::BatchProof;
use p3_challenger_08::DuplexChallenger;
use p3_commit_08::ExtensionMmcs;
use p3_dft_08::Radix2DitParallel;
use p3_field_08::extension::BinomialExtensionField;
use p3_field_08::{Field, PrimeCharacteristicRing};
use p3_fri_08::{FriParameters, HidingFriPcs};
use p3_goldilocks_08::{Goldilocks as F, Poseidon2Goldilocks, default_goldilocks_poseidon2_8};
use p3_matrix_08::dense::RowMajorMatrix;
use p3_merkle_tree_08::MerkleTreeHidingMmcs;
use p3_symmetric_08::{PaddingFreeSponge, TruncatedPermutation};
use p3_uni_stark_08::StarkConfig;
use rand::SeedableRng;
use rand::rngs::StdRng;
use rpp_p3::v08::{Key, Prover};

type Challenge = BinomialExtensionField<F, 2>;
type Packed = <F as Field>::Packing;
type Permutation = Poseidon2Goldilocks<8>;
type Leaves = PaddingFreeSponge<Permutation, 8, 4, 4>;
type Nodes = TruncatedPermutation<Permutation, 2, 4, 8>;
type Trees = MerkleTreeHidingMmcs<Packed, Packed, Leaves, Nodes, StdRng, 2, 4, 4>;
type Pcs = HidingFriPcs<F, Radix2DitParallel<F>, Trees, ExtensionMmcs<F, Challenge, Trees>, StdRng>;
type Config = StarkConfig<Pcs, Challenge, DuplexChallenger<F, Permutation, 8, 4>>;

const LOG_ROWS: usize = 7;
const COLUMNS: usize = 8;
const THREADS: u64 = 4;

/// Each row evaluates a polynomial at a secret point. The coefficients are the preprocessed program.
///
/// The public value is the number of a request, to which the transcript binds the proof.
struct Program;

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

fn trace(secret: F) -> RowMajorMatrix<F> {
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
fn config() -> Result<Config, Box<dyn Error>> {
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

#[derive(Clone, Debug)]
struct Service {
    key: Key<Config, Program>,
}

impl Service {
    fn start(path: &Path) -> Result<Self, Box<dyn Error>> {
        let prover = Prover::from_env()?;
        let key = match fs::read(path) {
            Ok(saved) => prover.load(config()?, [Program], &saved)?,
            Err(error) if error.kind() == ErrorKind::NotFound => {
                let key = prover.setup(config()?, [Program], &[LOG_ROWS])?;
                fs::write(path, key.to_bytes())?;
                key
            }
            Err(error) => return Err(error.into()),
        };
        Ok(Self { key })
    }

    fn answer(&self, request: u64, secret: F) -> Result<BatchProof<Config>, rpp_p3::Error> {
        self.key.prove(&[trace(secret)], &public_values(request))
    }
}

fn public_values(request: u64) -> [Vec<F>; 1] {
    [vec![F::from_u64(request)]]
}

fn prove(directory: &Path) -> Result<(), Box<dyn Error>> {
    fs::create_dir_all(directory)?;
    let service = Service::start(&directory.join("program.key"))?;
    let threads = Vec::from_iter((0..THREADS).map(|request| {
        let service = service.clone();
        thread::spawn(move || service.answer(request, F::from_u64(42 + request)))
    }));
    for (request, thread) in threads.into_iter().enumerate() {
        let proof = thread.join().map_err(|_| "a thread has panicked")??;
        let bytes = postcard::to_allocvec(&proof).map_err(|error| error.to_string())?;
        fs::write(directory.join(format!("{request}.proof")), bytes)?;
    }
    println!("{THREADS} threads have made their proofs");
    Ok(())
}

/// A verifier never takes its key from the prover. It derives the key, or has a copy that it trusts.
fn verify(directory: &Path, pinned: Option<Vec<u8>>) -> Result<(), Box<dyn Error>> {
    let verifier = Prover::without_engine();
    let key = match pinned {
        None => verifier.setup(config()?, [Program], &[LOG_ROWS])?,
        Some(pinned) => verifier.load(config()?, [Program], &pinned)?,
    };
    for request in 0..THREADS {
        let bytes = fs::read(directory.join(format!("{request}.proof")))?;
        let proof = postcard::from_bytes(&bytes).map_err(|error| error.to_string())?;
        key.verify(&proof, &public_values(request))?;
    }
    println!("Plonky3 accepts all {THREADS} proofs");
    Ok(())
}

pub fn run(arguments: &[&str]) -> Result<(), Box<dyn Error>> {
    match *arguments {
        ["prove", directory] => prove(Path::new(directory)),
        ["verify", directory] => verify(Path::new(directory), None),
        ["verify", directory, pinned] => verify(Path::new(directory), Some(fs::read(pinned)?)),
        _ => Err("usage: key prove DIR | key verify DIR [PINNED_KEY]".into()),
    }
}

fn main() -> Result<(), Box<dyn Error>> {
    let arguments = Vec::from_iter(std::env::args().skip(1));
    run(&Vec::from_iter(arguments.iter().map(String::as_str)))
}
