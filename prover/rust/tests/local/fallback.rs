//! The modes of `RPP_FALLBACK`, and the warnings about binaries and configurations.

use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;
use std::process::Command;

use p3_batch_stark_08::{ProverData, StarkInstance};
use p3_challenger_08::SerializingChallenger64;
use p3_field_08::PrimeCharacteristicRing;
use p3_goldilocks_08::Goldilocks;
use p3_keccak_08::Keccak256Hash;
use p3_uni_stark_08::{StarkConfig, verify};
use rpp_p3::v08::{Prover, prove, prove_batch};

use crate::hiding;
use crate::isolation::{
    Isolated, assert_outcomes, children, eventually, is_inside, prove_tiny, scratch,
};
use crate::v08::circuits::{Counter, Done, F, PLAIN, config, pcs};
use crate::v08::power::{Power, batch, power};

#[test]
fn a_small_proof_starts_no_engine() {
    let report = scratch().join("report");
    Isolated::new().env("RPP_REPORT", &report).warns(&[], || {
        prove_tiny();
        assert_outcomes([0, 1, 0]);
        assert_eq!(children(), []);
    });
    assert_eq!(fs::read_to_string(report).unwrap(), "small\n");
}

#[test]
fn an_unknown_mode_is_reported_once() {
    let warning = "RPP_FALLBACK has the unknown value \"never\"";
    Isolated::new()
        .env("RPP_FALLBACK", "never")
        .warns(&[warning], || {
            prove_tiny();
            prove_tiny();
            assert_outcomes([0, 2, 0]);
        });
}

#[test]
fn an_unsupported_extension_falls_back_with_one_warning() {
    let (report, cause) = (
        scratch().join("report"),
        "the extension field Goldilocks is not supported (only degrees 2, 3 and 5)",
    );
    let test = Isolated::new()
        .env("RPP_FALLBACK", "unsupported")
        .env("RPP_REPORT", &report);
    test.warns(&[cause], || {
        type Challenge = Goldilocks;
        let challenger =
            SerializingChallenger64::<Goldilocks, _>::from_hasher(Vec::new(), Keccak256Hash);
        let config =
            StarkConfig::<_, Challenge, _>::new(pcs::<Goldilocks, Challenge>(1), challenger);
        let publics = [Goldilocks::ZERO];
        for _ in 0..2 {
            let proof = prove(&config, &PLAIN, Counter::trace(), &publics).unwrap();
            verify(&config, &PLAIN, &proof, &publics).unwrap();
        }
        prove_tiny();
        assert_outcomes([1, 0, 2]);
    });
    let expected = format!("fallback\tunsupported\t{cause}\n").repeat(2) + "engine\n";
    assert_eq!(fs::read_to_string(report).unwrap(), expected);
}

#[test]
fn a_missing_binary_falls_back_with_one_warning() {
    let test = Isolated::new()
        .env("RPP_FALLBACK", "unsupported")
        .env("RPP_NODE", "");
    let stderr = test
        .env("PATH", scratch())
        .warns(&["rpp-node was not found on PATH"], || {
            prove_tiny();
            prove_tiny();
            assert_outcomes([0, 0, 2]);
            assert_eq!(Prover::local().unwrap_err().code(), "unavailable");
        });
    assert!(stderr.contains("put it on PATH or name it in RPP_NODE"));
}

#[test]
fn without_fallback_a_failure_is_a_panic() {
    let test = Isolated::new()
        .env("RPP_FALLBACK", "off")
        .env("RPP_NODE", scratch().join("absent"));
    test.warns(&[], || {
        let message = *catch_unwind(prove_tiny)
            .unwrap_err()
            .downcast::<String>()
            .unwrap();
        assert!(message.contains("absent, which was not found"), "{message}");
        assert_outcomes([0, 0, 0]);
    });
}

/// Returns a shell script that stands in for the engine.
pub fn impostor(script: &str) -> PathBuf {
    let path = scratch().join("rpp-node");
    if !is_inside() {
        // A file that this process wrote could still be open in a child that another test forked,
        // and could then not be executed.
        let write = "printf '#!/bin/sh\\n%s\\n' \"$1\" >\"$2\" && chmod +x \"$2\"";
        let status = Command::new("sh")
            .args(["-c", write, "sh", script])
            .arg(&path)
            .status();
        assert!(status.unwrap().success());
    }
    path
}

/// Returns a test whose engine is started by a script, after these commands have succeeded.
pub fn wrapped_engine(commands: &str) -> Isolated {
    let real = std::env::var_os("RPP_NODE").unwrap_or("rpp-node".into());
    let script = impostor(&format!(r#"{commands} && exec "$REAL" "$@""#));
    Isolated::new().env("REAL", real).env("RPP_NODE", script)
}

fn assert_mismatch(script: &str, cause: &str) -> String {
    let test = Isolated::new()
        .env("RPP_FALLBACK", "unsupported")
        .env("RPP_NODE", impostor(script));
    test.warns(&[&format!("is a mismatched binary: {cause}")], || {
        prove_tiny();
        prove_tiny();
        assert_outcomes([0, 0, 2]);
        assert_eq!(children(), []);
    })
}

#[test]
fn an_old_binary_is_a_mismatch_and_its_complaint_is_hidden() {
    let script = "echo rpp-node: E200-usage: unexpected argument pipe >&2; exit 2";
    let stderr = assert_mismatch(script, "its command `pipe` is missing");
    assert!(!stderr.contains("usage"), "{stderr}");
}

#[test]
fn a_newer_protocol_is_a_mismatch() {
    assert_mismatch(
        r"printf 'RPPPIPE\016\017' >&0",
        "it speaks versions 14 to 15",
    );
}

#[test]
fn an_older_protocol_is_a_mismatch_with_a_remedy() {
    let stderr = assert_mismatch(
        r"printf 'RPPPIPE\001\013' >&0",
        "it speaks versions 1 to 11",
    );
    assert!(stderr.contains("Install the rpp-node that was released with this crate"));
}

#[test]
fn an_engine_that_does_not_renew_the_blinding_gets_no_shared_bus() {
    let binary = impostor(r"printf 'RPPPIPE\013\014' >&0; exec cat");
    for identity in ["", "me"] {
        let test = Isolated::new()
            .env("RPP_NODE", &binary)
            .env("RPP_AS", identity)
            .env("RPP_FALLBACK", "off");
        let stderr = test.warns(&[], || {
            let air = Power {
                message_width: 1,
                ..power::<true>(32)
            };
            let (config, airs) = (hiding::config(4, 2), [air.clone(), air]);
            batch!(instances, data = &config, &airs);
            let prove = || prove_batch(&config, &instances, &data);
            assert!(catch_unwind(AssertUnwindSafe(prove)).is_err());
        });
        assert!(stderr.contains("renew the blinding"), "{stderr}");
    }
}

#[test]
fn an_engine_that_dies_before_every_answer_is_tried_only_twice() {
    let binary = impostor(r#"echo started >>"$0.log"; printf 'RPPPIPE\013\014' >&0"#);
    let test = Isolated::new()
        .env("RPP_FALLBACK", "unsupported")
        .env("RPP_NODE", &binary);
    test.warns(&["[engine]"], || {
        prove_tiny();
        assert_outcomes([0, 0, 1]);
    });
    assert_eq!(
        fs::read_to_string(binary.with_extension("log"))
            .unwrap()
            .lines()
            .count(),
        2
    );
}

#[test]
fn a_failed_start_quotes_its_cause_and_nothing_else() {
    // The background process keeps standard error open.
    let script = r"sleep 999 & printf '\nwarning: minor\nno\033memory\nstack\n' >&2; exit 3";
    let test = Isolated::new()
        .env("RPP_FALLBACK", "unsupported")
        .env("RPP_NODE", impostor(script));
    let cause = "ended during its start (exit status: 3): no memory [unavailable]";
    let stderr = test.warns(&[cause], prove_tiny);
    assert_eq!(stderr.lines().count(), 2, "{stderr}");
}

#[test]
fn a_slow_engine_is_used_as_soon_as_it_has_started() {
    let test = wrapped_engine(r#"mkfifo "$0.go" && read -r _ <"$0.go""#)
        .env("RPP_FALLBACK", "unsupported");
    test.warns(&["has not started within"], || {
        prove_tiny();
        let (starting, go) = (children(), scratch().join("rpp-node.go"));
        eventually(|| go.exists());
        fs::write(go, "\n").unwrap();
        eventually(|| Prover::local().is_ok());
        prove_tiny();
        assert_eq!(children(), starting);
        assert_outcomes([1, 0, 1]);
    });
}

#[test]
fn a_hiding_batch_goes_to_the_engine_however_small_it_is() {
    Isolated::new().warns(&[], || {
        let config = hiding::config_with_blowup(4, 1, 1);
        let airs = [power::<true>(16)];
        batch!(instances, data = &config, &airs);
        prove_batch(&config, &instances, &data).unwrap();
        assert_outcomes([1, 0, 0]);
    });
}

#[test]
fn refusals_for_memory_cost_one_warning_that_says_what_changes() {
    let test = Isolated::new()
        .env("RPP_FALLBACK", "unsupported")
        .env("RPP_MEMORY_LIMIT", "1KiB");
    test.warns(&["Plonky3 usually needs more memory"], || {
        for rows in [32, 256] {
            prove(&config(), &PLAIN, Counter::trace_with(rows), &[F::ZERO]).unwrap();
        }
        assert_outcomes([0, 0, 2]);
    });
}

#[test]
fn a_flood_of_warnings_hides_no_other_kind() {
    let mut expected = vec!["[invalid]"; 100];
    expected.extend(["Further warnings", "unknown name \"short\""]);
    Isolated::new().warns(&expected, || {
        for rows in 129..256 {
            let _ =
                catch_unwind(|| prove(&config(), &PLAIN, Counter::trace_with(rows), &[F::ZERO]));
        }
        // SAFETY: No other thread of this process reads the environment.
        unsafe { std::env::set_var("RPP_ACCEPT_WEAKNESS", "short") };
        prove_tiny();
    });
}
