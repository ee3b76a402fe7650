//! Sets up a cell for one of the two provers.

use std::time::{Duration, Instant};

use rand::SeedableRng;
use rand::rngs::SmallRng;
use rpp_p3_conformance::case::Suite;

use crate::cell::{Cell, Circuit};
use crate::cubic::CubicAir;
use crate::p3::koala_bear::{GenericPoseidon2LinearLayersKoalaBear, KoalaBear as F};
use crate::release::keccak_air::{KeccakAir, NUM_ROUNDS};
use crate::release::poseidon2_air::{RoundConstants, VectorizedPoseidon2Air};
use crate::{config, p3};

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
    pub proof: Vec<u8>,
}

/// Generates a trace, proves it and verifies the proof.
pub type Run = Box<dyn Fn() -> Sample>;

pub fn timed<T>(call: impl FnOnce() -> T) -> (T, Duration) {
    let start = Instant::now();
    (call(), start.elapsed())
}

/// Expands to a `Sample`. The verifying expression sees the proof under the given name.
macro_rules! sample {
    ($traces:expr, $prove:expr, |$proof:ident| $verify:expr) => {{
        use $crate::provers::{Sample, timed};
        let sizes = $traces.map(|trace| size_of_val(trace.values.as_slice()));
        let ($proof, prove) = timed(|| $prove.expect("proving failed"));
        let ((), verify) = timed(|| $verify.expect("the proof was refused"));
        let encoded = postcard::to_vec(&$proof).expect("every proof has an encoding");
        Sample {
            prove,
            verify,
            trace_bytes: sizes.iter().sum(),
            proof: encoded,
        }
    }};
}

macro_rules! uni {
    ($config:ident, $side:ident, $air:ident) => {
        uni!($config, $side, $air, $air.trace::<F>())
    };
    ($config:ident, $side:ident, $air:ident, $trace:expr) => {
        Box::new(move || {
            let trace = $trace;
            let prove = match $side {
                Side::Upstream => p3::uni_stark::prove,
                Side::Ours => $crate::release::ours::prove,
            };
            $crate::provers::sample!([&trace], prove(&$config, &$air, trace, &[]), |proof| {
                p3::uni_stark::verify(&$config, &$air, &proof, &[])
            })
        })
    };
}

macro_rules! batch {
    ($config:ident, $side:ident, $airs:ident) => {{
        use p3::batch_stark::{ProverData, StarkInstance, prove_batch, verify_batch};
        let is_zk = p3::uni_stark::StarkGenericConfig::is_zk(&$config);
        let degrees = $airs.each_ref().map(|air| air.log_rows + is_zk);
        let data = ProverData::from_airs_and_degrees(&$config, &$airs, &degrees);
        let data = data.expect("set-up failed");
        let traces = $airs.each_ref().map(|air| air.trace::<F>());
        let publics = degrees.map(|_| Vec::new());
        Box::new(move || {
            let traces = traces.each_ref();
            let instances = StarkInstance::new_multiple(&$airs, &traces, &publics);
            let prove = match $side {
                Side::Upstream => prove_batch,
                Side::Ours => $crate::release::ours::prove_batch,
            };
            $crate::provers::sample!(traces, prove(&$config, &instances, &data), |proof| {
                verify_batch(&$config, &$airs, &proof, &publics, &data.common)
            })
        })
    }};
}

pub(crate) use {batch, sample, uni};

/// Expands to the `Run` of a cubic table over the field `F` of the caller.
macro_rules! cubic {
    ($cell:ident, $side:ident, $degree:literal, $suite:ident, $mode:ident) => {{
        let Circuit::Cubic {
            width,
            messages,
            periodic,
        } = $cell.shape.circuit
        else {
            unreachable!("the caller has matched the other circuits");
        };
        let config = config::stark!($cell, $degree, $suite, $mode);
        let airs = [CubicAir {
            log_rows: $cell.shape.log_rows + $cell.shape.taller,
            width,
            messages,
            periodic,
        }];
        batch!(config, $side, airs)
    }};
}

/// Expands to the `Run` of a circuit without hiding over KoalaBear with degree 4.
macro_rules! plain {
    ($cell:ident, $side:ident, $suite:ident) => {{
        // The generators reserve room for the extension, as in Plonky3's own example.
        let rows = 1usize << ($cell.shape.log_rows + $cell.shape.taller);
        let spare = $cell.shape.log_blowup;
        let new_config = || config::stark!($cell, 4, $suite, plain);
        match $cell.shape.circuit {
            Circuit::Poseidon2 => {
                let constants = RoundConstants::from_rng(&mut SmallRng::seed_from_u64(1));
                let (config, air) = (new_config(), Poseidon2Air::new(constants));
                let hashes = rows * PERMUTATIONS_IN_ROW;
                uni!(
                    config,
                    $side,
                    air,
                    air.generate_vectorized_trace_rows(hashes, spare)
                )
            }
            Circuit::Keccak => {
                let (config, air, hashes) = (new_config(), KeccakAir {}, rows / NUM_ROUNDS);
                uni!(
                    config,
                    $side,
                    air,
                    air.generate_random_trace_rows::<F>(hashes, spare)
                )
            }
            _ => cubic!($cell, $side, 4, $suite, plain),
        }
    }};
}

/// Sets one side up with a configuration of its own, so that the sides share no cache.
pub fn set_up(cell: Cell, side: Side) -> Run {
    if let Circuit::Project(project) = cell.shape.circuit {
        return (project.set_up)(cell, side);
    }
    #[cfg(not(feature = "speed-09"))]
    if cell.shape.is_goldilocks() {
        type F = p3::goldilocks::Goldilocks;
        return match (cell.suite, cell.shape.hides) {
            (Suite::Poseidon2W8, false) => cubic!(cell, side, 2, Poseidon2W8, plain),
            (Suite::Poseidon2W8, true) => cubic!(cell, side, 2, Poseidon2W8, hiding),
            (Suite::Keccak, false) => cubic!(cell, side, 2, Keccak, plain),
            (Suite::Keccak, true) => cubic!(cell, side, 2, Keccak, hiding),
            _ => panic!("this build has no prover for {cell}"),
        };
    }
    match (cell.suite, cell.shape.hides) {
        #[cfg(not(feature = "speed-09"))]
        (Suite::Poseidon2, false) => plain!(cell, side, Poseidon2),
        #[cfg(not(feature = "speed-09"))]
        (Suite::Poseidon2W16, false) => plain!(cell, side, Poseidon2W16),
        #[cfg(not(feature = "speed-09"))]
        (Suite::Poseidon2W16, true) => cubic!(cell, side, 4, Poseidon2W16, hiding),
        #[cfg(not(feature = "speed-09"))]
        (Suite::Keccak, false) => plain!(cell, side, Keccak),
        #[cfg(not(feature = "speed-09"))]
        (Suite::Keccak, true) => cubic!(cell, side, 4, Keccak, hiding),
        (Suite::KeccakBytes, false) => plain!(cell, side, KeccakBytes),
        #[cfg(feature = "speed-09")]
        (Suite::Sha256, false) => plain!(cell, side, Sha256),
        #[cfg(feature = "speed-09")]
        (Suite::Blake3, false) => plain!(cell, side, Blake3),
        _ => panic!("this build has no prover for {cell}"),
    }
}
