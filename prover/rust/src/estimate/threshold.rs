//! Estimates whether upstream finishes a proof sooner than a call through the engine.
//!
//! The engine does the same work in less time, but a call also pays for the export, the round trip
//! and the decoding, which hardly shrink with the height. The first call also starts the engine.
//! The crate verifies the proof of either prover, so both estimates include the verification.
//! Only the engine makes hiding proofs, so they need no estimate.
//! The constants have the unit of the module `kernels`, and those for arithmetic hold for AVX2.

pub(crate) mod set_up;

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use crate::base::settings;
use crate::base::statistics::statistics;
use crate::estimate::kernels::{Arithmetic, Hash, Set};
use crate::format::definition::{Outline, Shape};
use crate::format::prime::Prime;
use crate::format::scheme::{Parameters, Suite};

/// The arithmetic for each row of an extended trace.
const ROW: f64 = 920.0;
/// The arithmetic for each cell of an extended trace.
const EXTENDED_CELL: f64 = 4.0;
/// The further arithmetic for each cell of a trace, mostly for its constraints.
const TRACE_CELL: f64 = 18.0;
/// The arithmetic for each lookup message in each row of an extended trace.
const MESSAGE: f64 = 160.0;
/// The hashes for each row of an extended trace besides the cells: Merkle nodes, short leaves and FRI.
const ROW_HASHES: f64 = 4.0;
/// The further hashes for each row of a Merkle tree for lookups.
const TREE_HASHES: f64 = 2.0;

/// The round trip to the engine, and the engine's own start on a proof.
const ROUND_TRIP: f64 = 500_000.0;
/// Exporting the constraints of a column. Upstream's prover also evaluates them symbolically, so this is the difference.
const EXPORT_COLUMN: f64 = 1500.0;
/// Encoding, sending and decoding one opened cell.
const TRANSFER_CELL: f64 = 5.0;
/// Verifying one opened cell, without its hash.
const VERIFY_CELL: f64 = 4.0;
/// The hashes of the verifier for one query and one level of the tallest tree.
const VERIFY_HASHES: f64 = 3.0;

/// Starting the engine, and the new pages of its first proof.
const START: f64 = 16_000_000.0;
/// The new pages for the export of a column, and decoding and compiling its constraints, at the first proof of a circuit.
/// Other threads copy the traces and commit to them meanwhile.
const COMPILE_COLUMN: f64 = 4000.0;
/// Sending the engine one byte of the preprocessed values, which takes one thread.
const VALUE_BYTE: f64 = 1.2;
/// A proof that takes less time is never worth a second process.
const LEAST_WORK: f64 = 10_000_000.0;
/// A proof that takes one thread more time is large, even if upstream is the faster prover.
const LARGE_WORK: f64 = 1_000_000_000.0;
/// The estimates are rough, so the engine must be expected to need at most this share of upstream's time.
const MARGIN: f64 = 0.95;

/// How many times slower all Rust code is in a debug build, at least.
const DEBUG_SLOWDOWN: f64 = 10.0;
/// Proofs near the threshold do not get faster with more threads than this.
const USEFUL_THREADS: usize = 8;
/// Their speed grows with this power of the threads, which share cores and the memory bus.
const SCALING: f64 = 0.8;

/// The properties of the user's program and machine that decide how fast both provers are.
pub(crate) struct Build {
    upstream: Set,
    cpu: Set,
    engine: Set,
    /// The engine has a GPU, so it gets every large proof.
    gpu: bool,
    /// The engine has a memory limit, so it gets every large proof.
    limited: bool,
    /// Each proof needs a second request, in which the engine verifies and converts it.
    converts: bool,
    debug: bool,
    upstream_threads: usize,
    engine_threads: usize,
}

impl Build {
    pub(crate) fn current(upstream_threads: usize, engine_threads: usize, converts: bool) -> Self {
        let cpu = Set::detect();
        Self {
            upstream: Set::UPSTREAM,
            cpu,
            engine: cpu.of_engine(),
            gpu: settings::has_gpu(),
            limited: settings::has_memory_limit(),
            converts,
            debug: cfg!(debug_assertions),
            upstream_threads,
            engine_threads,
        }
    }

    fn rust_slowdown(&self) -> f64 {
        if self.debug { DEBUG_SLOWDOWN } else { 1.0 }
    }

    /// Returns upstream's cost of a hash in the Merkle trees of a configuration.
    fn upstream_hash(&self, parameters: &Parameters, hash: Hash) -> f64 {
        match (parameters.suite, parameters.format) {
            // Before 0.8, Keccak over bytes has no vectors. From 0.9 on, it uses those of the CPU, and
            // the format does not tell 0.9 from 0.8.
            (Suite::KeccakBytes, 7) => hash.single(),
            (Suite::KeccakBytes | Suite::Blake3, _) => hash.upstream(self.cpu),
            _ => hash.upstream(self.upstream),
        }
    }
}

/// Returns the speed-up of either prover on so many threads.
fn useful_threads(threads: usize) -> f64 {
    (threads.clamp(1, USEFUL_THREADS) as f64).powf(SCALING)
}

/// The size of a proof, in units that depend on no instruction set.
#[derive(Default)]
struct Work {
    cell_arithmetic: f64,
    row_arithmetic: f64,
    hashed_cells: f64,
    node_hashes: f64,
    /// The extended cells of the preprocessed columns, which the engine computes at its first proof.
    preprocessed_cells: f64,
    /// The leaves of the Merkle tree over the preprocessed columns.
    preprocessed_rows: f64,
    attempts: f64,
    columns: f64,
    levels: f64,
}

impl Work {
    fn of(outline: &Outline<'_>) -> Self {
        let (parameters, mut work) = (&outline.parameters, Self::default());
        let power = |exponent: u32| f64::from(exponent).exp2();
        for shape in &outline.shapes {
            let log_rows = shape.log_height.saturating_add(parameters.log_blowup);
            let (rows, messages) = (power(log_rows), shape.messages as f64);
            let width = shape.width as f64;
            let lookup_hashes = if shape.messages > 0 { TREE_HASHES } else { 0.0 };
            work.cell_arithmetic += rows * (EXTENDED_CELL * width + MESSAGE * messages)
                + power(shape.log_height) * TRACE_CELL * shape.width as f64;
            work.row_arithmetic += rows * ROW;
            work.hashed_cells += rows * width;
            work.node_hashes += rows * (ROW_HASHES + lookup_hashes);
            if shape.preprocessed_width > 0 {
                work.preprocessed_cells += rows * shape.preprocessed_width as f64;
                work.preprocessed_rows = work.preprocessed_rows.max(rows);
            }
            work.columns += width + shape.preprocessed_width as f64 + 4.0 * messages;
            work.levels = work.levels.max(log_rows.into());
        }
        let bits = &parameters.grinding;
        let once = [bits.lookup, bits.out_of_domain, bits.batching, bits.query].map(power);
        let folds = work.levels / f64::from(parameters.max_log_arity.max(1));
        work.attempts = once.iter().sum::<f64>() + folds * power(bits.fold);
        work
    }

    /// Returns the time of one thread without grinding.
    fn time(
        &self,
        parameters: &Parameters,
        arithmetic: &Arithmetic,
        hash: impl Fn(Hash) -> f64,
    ) -> f64 {
        let (leaves, nodes) = Hash::of_tree(parameters.suite);
        self.cell_arithmetic * arithmetic.cells
            + self.row_arithmetic * arithmetic.rows
            + self.hashed_cells / leaves.rate(parameters.prime) * hash(leaves)
            + self.node_hashes * hash(nodes)
    }

    /// Returns the time that one thread needs to commit to the preprocessed columns.
    fn commitment_time(
        &self,
        parameters: &Parameters,
        arithmetic: &Arithmetic,
        hash: impl Fn(Hash) -> f64,
    ) -> f64 {
        let (leaves, nodes) = Hash::of_tree(parameters.suite);
        let cell = EXTENDED_CELL * arithmetic.cells + hash(leaves) / leaves.rate(parameters.prime);
        self.preprocessed_cells * cell + self.preprocessed_rows * hash(nodes)
    }

    /// Returns the size of the extended preprocessed columns.
    fn preprocessed_bytes(&self, prime: Prime) -> f64 {
        self.preprocessed_cells * (prime.words() * size_of::<u32>()) as f64
    }

    /// Returns the time in which the engine receives and extends the preprocessed values, and does this share of their hashing.
    fn key_time(&self, parameters: &Parameters, build: &Build, hashed: f64) -> f64 {
        let blowup = f64::from(parameters.log_blowup).exp2();
        let value_bytes = self.preprocessed_bytes(parameters.prime) / blowup;
        let arithmetic = Arithmetic::engine(build.engine, parameters.prime);
        let hash = |hash: Hash| hashed * hash.engine(build.engine);
        let commitment = self.commitment_time(parameters, &arithmetic, hash);
        VALUE_BYTE * value_bytes + commitment / useful_threads(build.engine_threads)
    }
}

/// Returns the share of upstream's set-up that the engine hashes again for its first proof.
///
/// The engine receives the level of the Merkle tree that is two levels above the leaves. Shorter tables enter above that level.
fn rehashed_share(outline: &Outline<'_>) -> f64 {
    const UPPER_NODES: f64 = 0.05;
    let shapes = || outline.preprocessed_shapes().map(|(_, shape)| shape);
    let tallest = shapes().map(|shape| shape.log_height).fold(0, u32::max);
    let cells =
        |shape: &Shape<'_>| shape.preprocessed_width as f64 * f64::from(shape.log_height).exp2();
    let shorter: f64 = shapes()
        .filter(|shape| shape.log_height + 2 < tallest)
        .map(cells)
        .sum();
    let all: f64 = shapes().map(cells).sum();
    (UPPER_NODES + shorter / all.max(1.0)).min(1.0)
}

/// What a call through the engine is expected to save.
pub(crate) struct Estimate {
    /// The saving once the engine has made a proof. It is 0 if upstream is faster.
    saving: u64,
    /// The further cost of the engine's first proof.
    start: u64,
}

impl Estimate {
    pub(crate) fn new(outline: &Outline<'_>, build: &Build) -> Self {
        let (parameters, work) = (&outline.parameters, Work::of(outline));
        let (prime, transcript) = (parameters.prime, Hash::of_transcript(parameters.challenger));
        let rust = build.rust_slowdown();

        let hash = |hash| build.upstream_hash(parameters, hash);
        let upstream = work.time(
            parameters,
            &Arithmetic::upstream(build.upstream, prime),
            hash,
        ) + work.attempts * transcript.upstream(build.upstream);
        let large = upstream > LARGE_WORK;
        let parallel = upstream / useful_threads(build.upstream_threads);
        let upstream = parallel * rust;

        let hash = |hash: Hash| hash.engine(build.engine);
        let engine = work.time(parameters, &Arithmetic::engine(build.engine, prime), hash)
            + work.attempts * transcript.engine_attempt(build.engine);
        let (leaves, nodes) = Hash::of_tree(parameters.suite);
        let query = work.columns * (VERIFY_CELL + leaves.single() / leaves.rate(prime))
            + work.levels * VERIFY_HASHES * nodes.single();
        let queries = f64::from(parameters.queries);
        let verification = queries * query * rust;
        let transfer = ROUND_TRIP + (EXPORT_COLUMN + queries * TRANSFER_CELL) * work.columns * rust;
        let requests = if build.converts { 2.0 } else { 1.0 };
        let ours =
            requests * (transfer + verification) + engine / useful_threads(build.engine_threads);

        let saving = if large && (build.limited || build.gpu) {
            f64::INFINITY
        } else if upstream > LEAST_WORK {
            MARGIN * (upstream + verification) - ours
        } else {
            0.0
        };
        let start = START
            + COMPILE_COLUMN * work.columns / useful_threads(build.engine_threads)
            + work.key_time(parameters, build, rehashed_share(outline));
        // The conversions saturate, so a negative saving becomes 0.
        Self {
            saving: saving as u64,
            start: start as u64,
        }
    }

    /// Reports whether the call goes to upstream. `missed` is what the earlier calls of this process
    /// would have saved with a running engine, or `None` once the engine has made a proof.
    ///
    /// A program that proves once thus never pays for a start that is not worth it, and a program
    /// with many small proofs loses at most the cost of one start.
    fn prefers_upstream(&self, missed: Option<u64>) -> bool {
        self.saving == 0
            || missed.is_some_and(|missed| missed.saturating_add(self.saving) < self.start)
    }

    /// Reports whether upstream is the faster prover, given the earlier calls of this process.
    pub(crate) fn upstream_is_faster(&self) -> bool {
        let calls = statistics();
        let started = calls.engine > 0 || calls.set_ups > 0;
        self.prefers_upstream((!started).then(|| MISSED_SAVINGS.load(Relaxed)))
    }

    /// Records that the call has gone to upstream.
    pub(crate) fn forgo(&self) {
        MISSED_SAVINGS.fetch_add(self.saving, Relaxed);
    }
}

static MISSED_SAVINGS: AtomicU64 = AtomicU64::new(0);

#[cfg(test)]
pub(crate) mod tests {
    use super::Set::{Avx2, Avx512, Neon, NeonSha3, Scalar};
    use super::*;
    use crate::format::scheme::{Challenger, Grinding, Kind};

    pub(super) fn parameters(suite: Suite, log_blowup: u32) -> Parameters {
        Parameters {
            format: 8,
            kind: Kind::Uni,
            prime: Prime::KoalaBear,
            degree: 4,
            suite,
            challenger: if suite.is_poseidon2() {
                Challenger::Duplex16
            } else {
                Challenger::Keccak
            },
            log_blowup,
            log_final_poly_len: 0,
            max_log_arity: 3,
            queries: 100u32.div_ceil(log_blowup),
            grinding: Grinding::default(),
            hiding: None,
        }
    }

    pub(crate) fn build(upstream: Set, engine: Set) -> Build {
        Build {
            upstream,
            cpu: engine,
            engine,
            gpu: false,
            limited: false,
            converts: false,
            debug: false,
            upstream_threads: 1,
            engine_threads: 1,
        }
    }

    /// Returns the build with the same number of threads for both provers.
    pub(super) fn with_threads(threads: usize, build: Build) -> Build {
        Build {
            upstream_threads: threads,
            engine_threads: threads,
            ..build
        }
    }

    /// Returns three tables of a recursion circuit. In the speed program, the tallest table has 2^17 rows.
    pub(crate) fn recursion(log_height: u32) -> Outline<'static> {
        let tables = [(0, 80, 60, 8), (2, 64, 24, 8), (3, 32, 4, 2)];
        let shapes = tables.map(|(halvings, width, preprocessed_width, messages)| Shape {
            log_height: log_height - halvings,
            width,
            preprocessed_width,
            messages,
            opens_next: false,
            rows: &[],
            public_values: Vec::new(),
        });
        Outline {
            parameters: parameters(Suite::Poseidon2Width16, 3),
            shapes: shapes.into(),
        }
    }

    fn shape(log_height: u32, width: usize) -> Shape<'static> {
        Shape {
            log_height,
            width,
            preprocessed_width: 0,
            messages: 0,
            opens_next: false,
            rows: &[],
            public_values: Vec::new(),
        }
    }

    fn estimate(build: &Build, parameters: Parameters, log_height: u32, width: usize) -> Estimate {
        let shapes = vec![shape(log_height, width)];
        Estimate::new(&Outline { parameters, shapes }, build)
    }

    /// Returns the first height at which a table of 261 columns goes to a running engine.
    fn first_height(build: &Build, suite: Suite) -> Option<u32> {
        (1..24).find(|&log| !estimate(build, parameters(suite, 1), log, 261).prefers_upstream(None))
    }

    #[test]
    fn the_decision_agrees_with_measured_warm_calls() {
        // The last column is the time of a call through the engine, divided by that of upstream's proof and its verification.
        let cases = [
            (Avx2, Avx2, Suite::Keccak, 1, 7, 164, 1.05),
            (Avx2, Avx2, Suite::Keccak, 1, 11, 164, 0.78),
            (Avx2, Avx2, Suite::Keccak, 1, 5, 2633, 1.39),
            (Avx2, Avx2, Suite::Keccak, 1, 7, 2633, 1.08),
            (Avx2, Avx2, Suite::Keccak, 1, 8, 2633, 0.88),
            (Avx2, Avx2, Suite::Keccak, 1, 9, 2633, 0.74),
            (Avx2, Avx2, Suite::Keccak, 1, 13, 17, 0.60),
            (Avx2, Avx2, Suite::Poseidon2Width16, 1, 8, 164, 1.08),
            (Avx2, Avx2, Suite::Poseidon2Width16, 1, 12, 164, 0.77),
            (Avx2, Avx2, Suite::Poseidon2Width16, 1, 12, 17, 0.73),
            (Avx2, Avx2, Suite::Poseidon2Width16, 1, 5, 2633, 1.21),
            (Avx2, Avx2, Suite::Poseidon2Width16, 4, 7, 261, 0.93),
            // These ratios leave out the verification of upstream's proof, which would move them towards 1.
            (Scalar, Avx2, Suite::Poseidon2Width16, 4, 7, 261, 0.14),
            (Scalar, Avx2, Suite::Keccak, 1, 12, 8, 0.55),
            (Scalar, Avx2, Suite::Keccak, 1, 5, 2633, 2.09),
            (Scalar, Scalar, Suite::Keccak, 4, 7, 261, 1.58),
            (Scalar, Scalar, Suite::Poseidon2, 1, 12, 8, 1.17),
        ];
        for (upstream, engine, suite, log_blowup, log_height, width, ratio) in cases {
            let estimate = estimate(
                &build(upstream, engine),
                parameters(suite, log_blowup),
                log_height,
                width,
            );
            assert_eq!(
                estimate.prefers_upstream(None),
                ratio > 1.0,
                "2^{log_height} x {width}, {ratio}"
            );
        }
    }

    #[test]
    fn the_decision_agrees_with_measured_first_calls() {
        // The last column is the same ratio as for warm calls, with AVX2 on one thread.
        let (keccak, poseidon2) = (Suite::Keccak, Suite::Poseidon2Width16);
        let cases = [
            (keccak, 11, 164, 1.41),
            (keccak, 13, 164, 0.78),
            (keccak, 9, 2633, 1.20),
            (keccak, 10, 2633, 0.94),
            (keccak, 11, 17, 1.95),
            (keccak, 15, 17, 0.60),
            (poseidon2, 10, 164, 1.72),
            (poseidon2, 12, 164, 1.03),
            (poseidon2, 13, 164, 0.89),
            (poseidon2, 12, 17, 1.44),
            (poseidon2, 14, 17, 0.82),
            (poseidon2, 8, 2633, 1.32),
        ];
        for (suite, log_height, width, ratio) in cases {
            let estimate = estimate(&build(Avx2, Avx2), parameters(suite, 1), log_height, width);
            let stays = estimate.prefers_upstream(Some(0));
            assert_eq!(stays, ratio > 1.0, "2^{log_height} x {width}, {ratio}");
        }
        // On two threads, the start weighs more, and the project `rounds-13x164` has the ratio 1.06.
        let mut parameters = parameters(keccak, 1);
        parameters.grinding.query = 16;
        let two_threads = with_threads(2, build(Avx2, Avx2));
        assert!(estimate(&two_threads, parameters, 13, 164).prefers_upstream(Some(0)));
    }

    #[test]
    fn the_large_projects_go_to_the_engine_at_their_first_call() {
        let shapes = [
            (Suite::Poseidon2Width16, 14, 50, 4),
            (Suite::Keccak, 10, 11920, 0),
        ];
        for (suite, log_height, width, messages) in shapes {
            for (set, threads) in [(Avx2, 1), (Avx2, 2), (Avx512, 1), (Avx512, 2)] {
                let build = with_threads(threads, build(set, set));
                let mut parameters = parameters(suite, 2);
                parameters.grinding.query = 16;
                let shapes = vec![Shape {
                    messages,
                    ..shape(log_height, width)
                }];
                let estimate = Estimate::new(&Outline { parameters, shapes }, &build);
                assert!(!estimate.prefers_upstream(Some(0)), "{width}, {threads}");
            }
        }
    }

    #[test]
    fn weaker_kernels_of_the_engine_need_larger_proofs_or_more_threads() {
        let first = |upstream, engine, suite| first_height(&build(upstream, engine), suite);
        let saving = |upstream, engine, suite| {
            estimate(&build(upstream, engine), parameters(suite, 1), 14, 261).saving
        };
        assert!(saving(Avx2, Avx512, Suite::Poseidon2) > saving(Avx2, Avx2, Suite::Poseidon2));
        assert!(saving(Avx2, Avx2, Suite::Keccak) > saving(NeonSha3, NeonSha3, Suite::Keccak));
        assert!(saving(Neon, NeonSha3, Suite::Keccak) > saving(Neon, Neon, Suite::Keccak));
        for suite in [Suite::Keccak, Suite::Poseidon2, Suite::Sha256] {
            assert_eq!(first(Scalar, Scalar, suite), None);
        }
        assert_eq!(first(NeonSha3, NeonSha3, Suite::Blake3), None);
        let parallel = Build {
            engine_threads: 4,
            ..build(Scalar, Scalar)
        };
        assert!(first_height(&parallel, Suite::Keccak).is_some());
    }

    #[test]
    fn goldilocks_goes_to_the_engine_where_it_has_kernels() {
        for suite in [Suite::Poseidon2Width8, Suite::Keccak] {
            let stays = |upstream, engine, engine_threads| {
                let build = Build {
                    engine_threads,
                    ..build(upstream, engine)
                };
                let parameters = Parameters {
                    prime: Prime::Goldilocks,
                    ..parameters(suite, 3)
                };
                estimate(&build, parameters, 16, 64).prefers_upstream(Some(0))
            };
            assert!(!stays(Avx2, Avx2, 1) && !stays(Avx512, Avx512, 1));
            assert!(stays(Scalar, Scalar, 1));
            assert!(!stays(NeonSha3, NeonSha3, 1));
        }
    }

    #[test]
    fn a_gpu_or_a_memory_limit_gets_large_proofs_whatever_the_kernels() {
        for gpu in [false, true] {
            let configured = Build {
                gpu,
                limited: !gpu,
                ..build(Scalar, Scalar)
            };
            let first = first_height(&configured, Suite::Keccak).unwrap();
            let saving = |log_height| {
                estimate(&configured, parameters(Suite::Keccak, 1), log_height, 261).saving
            };
            assert_eq!(saving(first), u64::MAX);
            assert!(saving(first - 1) < u64::MAX);
        }
    }

    #[test]
    fn a_gpu_gets_large_proofs_of_every_field_and_hash() {
        let with_gpu = Build {
            gpu: true,
            ..build(NeonSha3, NeonSha3)
        };
        assert!(first_height(&with_gpu, Suite::Blake3).is_some());
        let goldilocks = Parameters {
            prime: Prime::Goldilocks,
            ..parameters(Suite::Keccak, 3)
        };
        let portable = Build {
            gpu: true,
            ..build(Scalar, Scalar)
        };
        assert!(!estimate(&portable, goldilocks, 20, 64).prefers_upstream(None));
    }

    #[test]
    fn conversion_and_weaker_kernels_lower_the_saving() {
        let saving = |build| estimate(&build, parameters(Suite::Poseidon2, 1), 16, 261).saving;
        let best = || build(Avx512, Avx512);
        assert!(
            saving(Build {
                converts: true,
                ..best()
            }) < saving(best())
        );
        assert!(saving(build(Avx512, Avx2)) < saving(best()));
    }

    #[test]
    fn the_engine_starts_once_the_missed_savings_pay_for_it() {
        let tuned = build(Avx2, Avx2);
        let small = estimate(&tuned, parameters(Suite::Keccak, 1), 11, 164);
        assert!(!small.prefers_upstream(None));
        let calls = (0..100).take_while(|calls| small.prefers_upstream(Some(calls * small.saving)));
        assert!((1..10).contains(&calls.count()));
        assert!(!estimate(&tuned, parameters(Suite::Keccak, 1), 15, 164).prefers_upstream(Some(0)));
        assert!(
            estimate(&tuned, parameters(Suite::Keccak, 1), 3, 2).prefers_upstream(Some(u64::MAX))
        );
    }

    #[test]
    fn a_first_proof_goes_to_the_engine_if_it_saves_more_than_the_key_costs() {
        for threads in [1, 2, 4] {
            let tuned = with_threads(threads, build(Avx512, Avx512));
            let stays = |outline: &_| Estimate::new(outline, &tuned).prefers_upstream(Some(0));
            let mut outline = recursion(17);
            assert!(!stays(&outline), "{threads} threads");
            outline.shapes[0].preprocessed_width = 200;
            assert!(!stays(&outline), "{threads} threads");
            outline.shapes[2].preprocessed_width = 2000;
            assert!(stays(&outline), "{threads} threads");
        }
    }

    #[test]
    fn grinding_goes_to_the_faster_kernel() {
        let is_small = |upstream, engine| {
            let mut parameters = parameters(Suite::Keccak, 1);
            parameters.grinding.query = 24;
            estimate(&build(upstream, engine), parameters, 3, 2).prefers_upstream(Some(0))
        };
        assert!(is_small(Avx2, Avx2));
        assert!(!is_small(Scalar, Avx2));
        assert!(!is_small(Avx512, Avx512));
    }
}
