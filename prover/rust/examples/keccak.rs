//! Proves Plonky3's Keccak AIR with Plonky3's prover and with the engine, and prints both times.
//!
//! The feature lets Plonky3 use all cores, as the engine does:
//!
//! ```sh
//! cargo run --release --features p3-maybe-rayon-08/parallel --example keccak [-- PERMUTATIONS]
//! ```

use std::error::Error;
use std::io::Write;
use std::process::ExitCode;
use std::time::Instant;

// This package has three releases of Plonky3 as dependencies, so their names carry a suffix.
use p3_challenger_08::DuplexChallenger;
use p3_commit_08::ExtensionMmcs;
use p3_dft_08::Radix2DitParallel;
use p3_field_08::extension::BinomialExtensionField;
use p3_field_08::{Field, PackedValue};
use p3_fri_08::{FriParameters, TwoAdicFriPcs};
use p3_keccak_air_08::{KeccakAir, generate_trace_rows};
use p3_koala_bear_08::{
    KoalaBear as F, default_koalabear_poseidon2_16, default_koalabear_poseidon2_24,
};
use p3_matrix_08::Matrix;
use p3_maybe_rayon_08::PARALLEL_ENABLED;
use p3_merkle_tree_08::MerkleTreeMmcs;
use p3_symmetric_08::{PaddingFreeSponge, TruncatedPermutation};
use p3_uni_stark_08::{StarkConfig, verify};

type Packed = <F as Field>::Packing;
type Challenge = BinomialExtensionField<F, 4>;

/// This many permutations fill 2^13 rows.
const DEFAULT_PERMUTATIONS: u64 = 341;

fn main() -> ExitCode {
    let Err(error) = run() else {
        return ExitCode::SUCCESS;
    };
    let remedy = error.downcast_ref().map_or("", rpp_p3::Error::remedy);
    eprintln!("error: {error}. {remedy}");
    ExitCode::FAILURE
}

fn run() -> Result<(), Box<dyn Error>> {
    let permutations = match std::env::args().nth(1).map(|text| text.parse()) {
        None => DEFAULT_PERMUTATIONS,
        Some(Ok(count @ 1..)) => count,
        Some(_) => return Err("the number of permutations must be a positive integer".into()),
    };
    // Without an engine, `prove` would fall back, and both times would be Plonky3's.
    rpp_p3::v08::Prover::local()?;

    let leaves = PaddingFreeSponge::<_, 24, 16, 8>::new(default_koalabear_poseidon2_24());
    let nodes = TruncatedPermutation::<_, 2, 8, 16>::new(default_koalabear_poseidon2_16());
    let trees = MerkleTreeMmcs::<Packed, Packed, _, _, 2, 8>::new(leaves, nodes, 3);
    let fri_trees = ExtensionMmcs::<F, Challenge, _>::new(trees.clone());
    let fri = FriParameters::new_benchmark_high_arity(fri_trees);
    let log_blowup = fri.log_blowup;
    let pcs = TwoAdicFriPcs::new(Radix2DitParallel::<F>::default(), trees, fri);
    let challenger = DuplexChallenger::<F, _, 24, 16>::new(default_koalabear_poseidon2_24());
    let config = StarkConfig::<_, Challenge, _>::new(pcs, challenger);

    let air = KeccakAir {};
    let generate =
        || generate_trace_rows::<F>((0..permutations).map(|i| [i; 25]).collect(), log_blowup);
    let trace = generate();
    println!(
        "The trace has {permutations} Keccak permutations in {} rows of {} columns.",
        trace.height(),
        trace.width()
    );
    println!(
        "Plonky3 was built {} vector instructions and {} its feature `parallel`.",
        if Packed::WIDTH > 1 { "with" } else { "without" },
        if PARALLEL_ENABLED { "with" } else { "without" },
    );

    let (theirs, their_time) = timed("p3_uni_stark::prove", || {
        p3_uni_stark_08::prove(&config, &air, trace, &[])
    });
    let trace = generate();
    let (ours, our_time) = timed("rpp_p3::v08::prove", || {
        rpp_p3::v08::prove(&config, &air, trace, &[])
    });

    for proof in [theirs?, ours?] {
        verify(&config, &air, &proof, &[])?;
    }
    println!("Plonky3's verifier accepts both proofs.");
    let statistics = rpp_p3::statistics();
    if statistics.cluster > 0 {
        println!("The cluster of RPP_AS made the second proof.");
    }
    if statistics.engine + statistics.cluster == 0 {
        println!("The engine was not used, so both proofs are Plonky3's.");
    } else {
        println!(
            "rpp-p3 took {:.2} of Plonky3's time ({:.1} times the speed).",
            our_time / their_time,
            their_time / our_time
        );
    }
    Ok(())
}

/// Runs a prover with a line of progress, and returns its result and the seconds that it took.
fn timed<T>(name: &str, prove: impl FnOnce() -> T) -> (T, f64) {
    print!("Proving with {name:<19} ... ");
    let _ = std::io::stdout().flush();
    let start = Instant::now();
    let result = prove();
    let seconds = start.elapsed().as_secs_f64();
    println!("{seconds:.2} s");
    (result, seconds)
}
