//! Time limits, cancellation, stopping the engine, and an engine that does not answer.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::sync::LazyLock;
use std::thread;
use std::time::Duration;

use p3_field_08::PrimeCharacteristicRing;
use rpp_p3::v08::Prover;
use rpp_p3::{Cancellation, Error, stop_engine};
use rustix::process::Signal;

use crate::isolation::{
    Isolated, assert_outcomes, children, engine, eventually, numbered, prove_tiny, signal, status,
};
use crate::v08::circuits::{Counter, F, ON_PREPROCESSED, PLAIN, PREPROCESSED, ROWS, config, local};

fn suspend_engine() {
    let pid = engine();
    signal(pid, Signal::STOP);
    let is_stopped = |task| status(task, "State").as_deref() == Some("T");
    eventually(|| numbered(&format!("/proc/{pid}/task")).all(is_stopped));
}

/// Runs a function in the middle of a call, and returns the code of the call's error.
fn interrupted(prover: &Prover, interruption: fn()) -> Option<&'static str> {
    let (config, trace) = (config(), Counter::trace());
    let data = Counter::setup(&config);
    ON_PREPROCESSED.set(Some(interruption));
    let result =
        prover.prove_with_preprocessed(&config, &PREPROCESSED, trace, &[F::ZERO], Some(&data));
    result.err().map(|error| error.code())
}

#[test]
fn a_silent_engine_is_replaced() {
    Isolated::new()
        .env("RPP_FALLBACK", "off")
        .warns(&["sent no heartbeat"], || {
            prove_tiny();
            let silent = engine();
            suspend_engine();
            thread::scope(|scope| (0..4).for_each(|_| drop(scope.spawn(prove_tiny))));
            eventually(|| children().len() == 1);
            assert_ne!(engine(), silent);
            assert_outcomes([5, 0, 0]);
        });
}

/// Counts the shared memory files of this process that have a size but no pages.
fn unfilled_memories() -> usize {
    numbered("/proc/self/fd")
        .map(|fd| format!("/proc/self/fd/{fd}"))
        .filter(|path| {
            fs::read_link(path).is_ok_and(|name| name.to_string_lossy().contains("memfd:"))
        })
        .filter(|path| fs::metadata(path).is_ok_and(|file| file.len() > 0 && file.blocks() == 0))
        .count()
}

#[test]
fn waiting_calls_do_not_copy_their_traces() {
    Isolated::new().warns(&[], || {
        let prover = Prover::local().unwrap();
        let prove = |start| {
            prover
                .prove(&config(), &PLAIN, Counter::trace_with(1 << 15), &[start])
                .err()
        };
        suspend_engine();
        thread::scope(|scope| {
            let calls = [F::ZERO, F::ZERO, F::ONE].map(|start| scope.spawn(move || prove(start)));
            // The first call may have been alone.
            eventually(|| unfilled_memories() >= 2);
            signal(engine(), Signal::CONT);
            let errors = calls.map(|call| call.join().unwrap());
            assert!(
                matches!(
                    errors,
                    [None, None, Some(Error::Unsatisfied { row: Some(0), .. })]
                ),
                "{errors:?}"
            );
        });
    });
}

#[test]
fn a_call_that_timed_out_can_be_repeated_with_the_same_trace() {
    Isolated::new().warns(&[], || {
        let (prover, pid, trace) = (local(), engine(), Counter::trace());
        let key = prover
            .setup_uni(config(), PLAIN, ROWS.ilog2() as usize)
            .unwrap();
        let prove = |limit| {
            let prover = prover.clone().with_time_limit(limit);
            key.with_prover(&prover).prove(&trace, &[F::ZERO]).err()
        };
        suspend_engine();
        for limit in [Duration::ZERO, Duration::from_millis(300)] {
            assert_eq!(prove(limit).unwrap().code(), "timed-out");
        }
        signal(pid, Signal::CONT);
        assert_eq!(prove(Duration::MAX), None);
        assert_eq!(engine(), pid);
    });
}

#[test]
fn a_cancellation_ends_only_its_own_calls() {
    static CANCELLATION: LazyLock<Cancellation> = LazyLock::new(Cancellation::new);
    Isolated::new().warns(&[], || {
        let (other, pid) = (Prover::local().unwrap(), engine());
        let prover = other.clone().with_cancellation(&CANCELLATION);
        let code = interrupted(&prover, || {
            suspend_engine();
            thread::spawn(|| CANCELLATION.cancel());
        });
        assert_eq!(code, Some("cancelled"));
        signal(pid, Signal::CONT);
        assert_eq!(interrupted(&prover, || {}), Some("cancelled"));
        assert_eq!(interrupted(&other, || {}), None);
        assert_eq!(engine(), pid);
    });
}

#[test]
fn stopping_the_engine_ends_its_calls_and_leaves_no_child() {
    Isolated::new().warns(&[], || {
        stop_engine();
        let prover = Prover::local().unwrap();
        assert_eq!(interrupted(&prover, stop_engine), Some("cancelled"));
        eventually(|| children().is_empty());
        assert_eq!(interrupted(&prover, || {}), None);
        suspend_engine();
        stop_engine();
        assert_eq!(children(), []);
    });
}
