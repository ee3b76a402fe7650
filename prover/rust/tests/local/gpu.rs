//! Calls with a GPU, which the stand-in for NVIDIA's driver plays.

use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::sync::LazyLock;

use p3_air_08::{Air, AirBuilder, BaseAir, WindowAccess};
use p3_field_08::PrimeCharacteristicRing;
use p3_matrix_08::dense::RowMajorMatrix;
use p3_uni_stark_08::verify;
use rpp_p3::{Error, statistics};

use crate::isolation::{Isolated, is_inside, scratch};
use crate::v08::circuits::{Counter, F, PLAIN, config, local};

/// The GPU gets no shorter table.
const ROWS: usize = 1 << 11;

/// Returns a test whose engine has the stand-in as its GPU.
fn with_gpu() -> Isolated {
    static LIBRARY: LazyLock<PathBuf> = LazyLock::new(|| {
        let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("standin");
        if !is_inside() {
            let mut build = Command::new("go");
            build.args(["run", "../../cmd/tools/standin"]).arg(&folder);
            assert!(build.status().unwrap().success());
        }
        folder
    });
    let test = Isolated::new().env("LD_LIBRARY_PATH", &*LIBRARY);
    test.env("RPP_GPU", "cuda")
}

fn prove() -> Result<(), Error> {
    let trace = Counter::trace_with(ROWS);
    local()
        .prove(&config(), &PLAIN, trace, &[F::ZERO])
        .map(drop)
}

#[test]
fn the_report_and_the_statistics_name_the_gpu() {
    let report = scratch().join("report");
    let test = with_gpu().env("RPP_REPORT", &report);
    test.env("RPP_FALLBACK", "off").warns(&[], || {
        prove().unwrap();
        assert_eq!((statistics().engine, statistics().gpu), (1, 1));
    });
    assert_eq!(fs::read_to_string(report).unwrap(), "engine\tcuda:0\n");
}

#[test]
fn the_trial_of_a_stand_in_needs_no_gpu() {
    let test = with_gpu()
        .env("RPP_GPU", "cuda:9")
        .env("RPP_FALLBACK", "off");
    test.warns(&["no GPU is named cuda:9"], || {
        let prover = local().like(&config());
        prover
            .setup_uni(crate::stand_in::own_config(), PLAIN, 5)
            .unwrap();
    });
}

#[test]
fn only_a_call_that_may_fall_back_gets_the_cpu() {
    let causes = [
        ("RPP_GPU", "cuda:9", "no GPU is named cuda:9"),
        ("CARD_MIB", "1", "the proof needs"),
        ("FAIL_AT", "1", "ECC"),
    ];
    for (variable, value, cause) in causes {
        let test = || with_gpu().env(variable, value).env("CAUSE", cause);
        let body = || {
            let is_required = std::env::var_os("RPP_FALLBACK").is_some();
            match prove() {
                Ok(()) => assert!(!is_required),
                Err(error) => {
                    let cause = std::env::var("CAUSE").unwrap();
                    assert!(is_required && error.to_string().contains(&cause), "{error}");
                }
            }
            let calls = statistics();
            assert_eq!((calls.engine, calls.gpu), (u64::from(!is_required), 0));
        };
        test().warns(&[cause], body);
        test().env("RPP_FALLBACK", "off").warns(&[], body);
    }
}

/// Has many columns, and the public value in its first cell.
struct Wide;

const WIDTH: usize = 520;

impl BaseAir<F> for Wide {
    fn width(&self) -> usize {
        WIDTH
    }

    fn num_public_values(&self) -> usize {
        1
    }
}

impl<AB: AirBuilder<F = F>> Air<AB> for Wide {
    fn eval(&self, builder: &mut AB) {
        let (cell, start) = (
            builder.main().current_slice()[0],
            builder.public_values()[0],
        );
        builder.when_first_row().assert_eq(cell, start);
    }
}

#[test]
fn reused_memory_is_pinned_once_and_has_each_calls_trace() {
    let calls = scratch().join("calls");
    let test = with_gpu().env("TRACE", &calls).env("RPP_FALLBACK", "off");
    test.warns(&[], || {
        // The last call needs only half of the memory.
        for (start, rows) in [2 * ROWS, 2 * ROWS, ROWS].into_iter().enumerate() {
            let cells = (start..start + rows * WIDTH).map(F::from_usize);
            let trace = RowMajorMatrix::new(cells.collect(), WIDTH);
            let publics = [F::from_usize(start)];
            let proof = local().prove(&config(), &Wide, trace, &publics).unwrap();
            verify(&config(), &Wide, &proof, &publics).unwrap();
        }
    });
    let (calls, block) = (fs::read_to_string(calls).unwrap(), format!("{}", 8 << 20));
    let pinned = calls.lines().filter_map(|line| line.split_once(" pin "));
    let others = Vec::from_iter(
        pinned
            .map(|(_, bytes)| bytes)
            .filter(|&bytes| bytes != block),
    );
    assert_eq!(
        others,
        [((1 << 16) + 2 * ROWS * WIDTH * size_of::<F>()).to_string()]
    );
}
