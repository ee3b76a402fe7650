//! Estimates whether a proof is so small that upstream finishes it sooner.
//!
//! The engine does the same work in less time, but a call also pays for the export, the round trip
//! and the verification, which hardly shrink with the height. The constants are nanoseconds on one
//! Zen 4 core, for Plonky3 built with AVX-512. Only their ratios matter.

use crate::format::definition::Outline;
use crate::format::scheme::Suite;

/// Upstream's work for each row of an extended trace: Merkle nodes, the quotient and FRI.
const ROW: f64 = 1200.0;
/// The same with hiding, which has one more Merkle tree and more quotient chunks.
const HIDING_ROW: f64 = 1600.0;
/// The matrices of a typical table that hiding gives random columns and salts: the trace, the
/// random polynomial, and eight quotient chunks.
const MASKED_MATRICES: f64 = 10.0;
/// Upstream's work for each cell of an extended trace.
const CELL: f64 = 12.0;
/// Upstream's work for each lookup message in each row of an extended trace.
const MESSAGE: f64 = 120.0;
/// Upstream's work for one attempt at a proof of work.
const ATTEMPT: f64 = 100.0;

/// The engine's share of the work on cells.
const ENGINE_CELL_SHARE: f64 = 0.7;
/// The engine's share of the work on rows and messages. It is smaller for large proofs, where it
/// decides nothing.
const ENGINE_ROW_SHARE: f64 = 0.85;
/// On arm64, the engine's share of all work with Keccak trees, if upstream is built with the SHA-3
/// instructions. No time was measured on arm64. The engine executes up to 0.80 of upstream's
/// instructions, and this figure adds a margin for copying the traces.
const ARM64_SHA3_SHARE: f64 = 0.85;
/// The same with Poseidon2 trees, where the engine executes 0.91 of upstream's instructions, and
/// with Keccak trees without the SHA-3 instructions, where hashing dominates on both sides.
const ARM64_SHARE: f64 = 0.95;
/// The same for a hash that has no NEON kernel in the engine. Only more threads can make up for it.
const ARM64_SCALAR_HASH_SHARE: f64 = 2.0;
/// The engine grinds about as fast as upstream, but the two search in another order. A proof that
/// is mostly grinding would be faster or slower by chance, so this factor leaves it to upstream.
const ENGINE_GRINDING_SHARE: f64 = 2.0;
/// The round trip to the engine, and the engine's own start on a proof.
const ROUND_TRIP: f64 = 2_000_000.0;
/// Starting the engine. A proof that takes less time is never worth a second process.
const START: f64 = 10_000_000.0;
/// Exporting the constraints of a column, and evaluating them in the verifier.
const EXPORT_COLUMN: f64 = 4000.0;
/// Verifying one opened cell.
const VERIFY_CELL: f64 = 100.0;
/// Verifying one query, for each level of the tallest tree.
const VERIFY_LEVEL: f64 = 3000.0;

/// How many times slower upstream proves without vector instructions.
const SCALAR_SLOWDOWN: f64 = 4.0;
/// How many times slower Plonky3 0.7 proves with Keccak over bytes, which it does not vectorise.
/// This does not apply to arm64, where a vector holds only two states.
const BYTES_SLOWDOWN_07: f64 = 2.0;
/// How many times slower all Rust code is in a debug build, at least.
const DEBUG_SLOWDOWN: f64 = 10.0;
/// Proofs near the threshold do not get faster with more threads than this.
const USEFUL_THREADS: usize = 8;

/// The architecture, which decides which kernels the engine has.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Target {
    Arm64,
    /// Upstream is built with the SHA-3 instructions, as it is by default for Apple's processors.
    Arm64Sha3,
    Other,
}

impl Target {
    const CURRENT: Self = match (cfg!(target_arch = "aarch64"), cfg!(target_feature = "sha3")) {
        (true, false) => Self::Arm64,
        (true, true) => Self::Arm64Sha3,
        (false, _) => Self::Other,
    };

    /// Returns the engine's shares of the work on cells and of the work on rows.
    fn engine_shares(self, suite: Suite) -> (f64, f64) {
        let keccak = matches!(suite, Suite::Keccak | Suite::KeccakBytes);
        let poseidon2 = matches!(suite, Suite::Poseidon2 | Suite::Poseidon2Width16);
        let share = match self {
            Self::Other => return (ENGINE_CELL_SHARE, ENGINE_ROW_SHARE),
            Self::Arm64Sha3 if keccak => ARM64_SHA3_SHARE,
            _ if keccak || poseidon2 => ARM64_SHARE,
            _ => ARM64_SCALAR_HASH_SHARE,
        };
        (share, share)
    }
}

/// The properties of the user's program that decide how fast upstream is.
pub(crate) struct Build {
    target: Target,
    vectors: bool,
    debug: bool,
    upstream_threads: usize,
    engine_threads: usize,
}

impl Build {
    pub(crate) fn current(upstream_threads: usize, engine_threads: usize) -> Self {
        Self {
            target: Target::CURRENT,
            vectors: cfg!(any(target_feature = "avx2", target_feature = "neon")),
            debug: cfg!(debug_assertions),
            upstream_threads,
            engine_threads,
        }
    }
}

/// Reports whether upstream is expected to finish before a call through the engine would.
pub(crate) fn upstream_is_faster(outline: &Outline<'_>, build: &Build) -> bool {
    let parameters = &outline.parameters;
    let power = |exponent: u32| f64::from(exponent).exp2();
    let (mut cells, mut rows, mut columns, mut levels) = (0.0, 0.0, 0.0, 0.0f64);
    let (mask_columns, row) = parameters.hiding.map_or((0.0, ROW), |hiding| {
        let each = f64::from(hiding.random_codewords) + f64::from(hiding.salt);
        (MASKED_MATRICES * each, HIDING_ROW)
    });
    for shape in &outline.shapes {
        let log_committed = shape.log_height + parameters.log_masking();
        let log_rows = log_committed.saturating_add(parameters.log_blowup);
        let (width, messages) = (shape.width as f64 + mask_columns, shape.messages as f64);
        cells += power(log_rows) * CELL * width;
        rows += power(log_rows) * (row + MESSAGE * messages);
        columns += width + shape.preprocessed_width as f64 + 4.0 * messages;
        levels = levels.max(log_rows.into());
    }
    let bits = &parameters.grinding;
    let once = [bits.lookup, bits.out_of_domain, bits.batching, bits.query].map(power);
    let folds = levels / f64::from(parameters.max_log_arity.max(1));
    let grinding = ATTEMPT * (once.iter().sum::<f64>() + folds * power(bits.fold));

    let rust = if build.debug { DEBUG_SLOWDOWN } else { 1.0 };
    let kernels = match (build.vectors, parameters.suite) {
        (false, _) => SCALAR_SLOWDOWN,
        (true, Suite::KeccakBytes) if parameters.format == 7 && build.target == Target::Other => {
            BYTES_SLOWDOWN_07
        }
        (true, _) => 1.0,
    };
    let threads = |count: usize| count.clamp(1, USEFUL_THREADS) as f64;
    let upstream = (cells + rows + grinding) * rust * kernels / threads(build.upstream_threads);

    let query = VERIFY_CELL * columns + VERIFY_LEVEL * levels;
    let checks = EXPORT_COLUMN * columns + f64::from(parameters.queries) * query;
    let (cell_share, row_share) = build.target.engine_shares(parameters.suite);
    let work = cells * cell_share + rows * row_share + grinding * ENGINE_GRINDING_SHARE;
    let engine = ROUND_TRIP + work / threads(build.engine_threads);
    upstream <= START.max(engine + checks * rust)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::definition::Shape;
    use crate::format::scheme::{Challenger, Grinding, Hiding, Kind, Parameters, Prime};

    fn parameters(query_bits: u32) -> Parameters {
        Parameters {
            format: 8,
            kind: Kind::Uni,
            prime: Prime::KoalaBear,
            degree: 4,
            suite: Suite::Poseidon2,
            challenger: Challenger::Duplex24,
            log_blowup: 1,
            log_final_poly_len: 0,
            max_log_arity: 3,
            queries: 100,
            grinding: Grinding {
                query: query_bits,
                ..Grinding::default()
            },
            hiding: None,
        }
    }

    fn is_small(log_height: u32, width: usize, query_bits: u32, vectors: bool) -> bool {
        is_small_with(parameters(query_bits), log_height, width, vectors)
    }

    fn is_small_with(parameters: Parameters, log_height: u32, width: usize, vectors: bool) -> bool {
        let build = Build {
            vectors,
            ..build(Target::Other, 2)
        };
        is_small_in(&build, parameters, log_height, width)
    }

    fn build(target: Target, upstream_threads: usize) -> Build {
        Build {
            target,
            vectors: true,
            debug: false,
            upstream_threads,
            engine_threads: 2,
        }
    }

    fn is_small_in(build: &Build, parameters: Parameters, log_height: u32, width: usize) -> bool {
        let shapes = vec![Shape {
            log_height,
            width,
            preprocessed_width: 0,
            messages: 0,
            rows: &[],
            public_values: &[],
        }];
        upstream_is_faster(&Outline { parameters, shapes }, build)
    }

    #[test]
    fn arm64_needs_larger_proofs_or_more_threads() {
        // The first height at which a table of 261 columns goes to the engine.
        let first = |target, suite, format, upstream_threads| {
            let with = || Parameters {
                suite,
                format,
                ..parameters(0)
            };
            let build = build(target, upstream_threads);
            (1..24).find(|&log_height| !is_small_in(&build, with(), log_height, 261))
        };
        assert_eq!(first(Target::Other, Suite::Keccak, 8, 2), Some(14));
        assert_eq!(first(Target::Arm64Sha3, Suite::Keccak, 8, 2), Some(14));
        assert_eq!(first(Target::Arm64Sha3, Suite::KeccakBytes, 7, 2), Some(14));
        assert_eq!(first(Target::Arm64Sha3, Suite::Poseidon2, 8, 2), Some(16));
        assert_eq!(first(Target::Arm64, Suite::Keccak, 8, 2), Some(16));
        assert_eq!(first(Target::Arm64, Suite::Poseidon2, 8, 1), Some(11));
    }

    #[test]
    fn the_decision_follows_size_grinding_and_build() {
        assert!(is_small(3, 2, 0, false));
        assert!(is_small(5, 2633, 0, true));
        assert!(!is_small(14, 2633, 0, true));
        assert!(!is_small(20, 4, 0, true));
        assert!(!is_small(3, 2, 24, false));
        assert!(is_small(11, 50, 0, true));
        assert!(!is_small(11, 50, 0, false));
    }

    #[test]
    fn hiding_counts_as_more_work() {
        let with = |hiding| Parameters {
            log_blowup: 4,
            queries: 48,
            hiding,
            ..parameters(0)
        };
        let hiding = Some(Hiding {
            random_codewords: 4,
            salt: 4,
        });
        assert!(is_small_with(with(hiding), 7, 261, true));
        assert!(is_small_with(with(None), 9, 261, true));
        assert!(!is_small_with(with(hiding), 9, 261, true));
    }
}
