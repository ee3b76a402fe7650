//! The engine's process: sharing it, losing it, and leaving nothing behind.

use std::fs;
use std::panic::catch_unwind;
use std::sync::RwLock;
use std::thread;

use p3_field_08::PrimeCharacteristicRing;
use rpp_p3::v08::{Prover, prove_with_preprocessed};
use rustix::process::{Pid, Resource, Rlimit, Signal, WaitOptions, getrlimit, setrlimit, waitpid};

use crate::fallback::wrapped_engine;
use crate::isolation::{
    Isolated, assert_outcomes, children, engine, eventually, kill, numbered, prove_tiny, scratch,
    signal, status,
};
use crate::v08::circuits::{Counter, F, ON_PREPROCESSED, PREPROCESSED, config};

/// Makes a proof, and runs a function while the engine is in the middle of it.
fn prove_and_interrupt(interruption: fn()) {
    let config = config();
    let data = Counter::setup(&config);
    // Only a call to a running engine waits for its request before it computes the values.
    Prover::local().unwrap();
    ON_PREPROCESSED.set(Some(interruption));
    prove_with_preprocessed(
        &config,
        &PREPROCESSED,
        Counter::trace(),
        &[F::ZERO],
        Some(&data),
    )
    .unwrap();
}

#[test]
fn threads_share_one_engine() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        thread::scope(|scope| {
            for _ in 0..8 {
                scope.spawn(|| (0..20).for_each(|_| prove_tiny()));
            }
        });
        // The engine outlives the thread that started it.
        let pid = engine();
        prove_tiny();
        assert_eq!(engine(), pid);
        assert_outcomes([161, 0, 0]);
    });
}

#[test]
fn killing_the_engine_during_a_proof_costs_one_fallback() {
    let cause = "the engine ended during the call (signal: 9";
    Isolated::new()
        .env("RPP_FALLBACK", "unsupported")
        .warns(&[cause], || {
            prove_and_interrupt(|| kill(engine()));
            prove_tiny();
            prove_and_interrupt(|| {});
            assert_outcomes([2, 0, 1]);
        });
}

#[test]
fn killing_an_idle_engine_costs_nothing() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        // SAFETY: The default action is always valid. Writing to a dead engine must not trigger it.
        unsafe { libc::signal(libc::SIGPIPE, libc::SIG_DFL) };
        prove_tiny();
        for reaped_first in [true, false, false, false] {
            eventually(|| children().len() == 1);
            kill(engine());
            if reaped_first {
                eventually(|| children().is_empty());
            }
            prove_tiny();
        }
        assert_outcomes([5, 0, 0]);
    });
}

#[test]
fn killing_the_parent_leaves_nothing() {
    let directory = scratch();
    let test = Isolated::new()
        .env("RPP_FALLBACK", "off")
        .env("TMPDIR", &directory);
    let output = test.output(|| {
        prove_and_interrupt(|| {
            eprint!("{}", engine());
            kill(std::process::id());
        });
    });
    let pid = String::from_utf8(output.stderr).unwrap().parse().unwrap();
    // The first process of a container need not reap orphans.
    eventually(|| status(pid, "State").is_none_or(|state| state == "Z"));
    assert_eq!(fs::read_dir(directory).unwrap().count(), 0);
}

#[test]
fn a_forked_process_starts_its_own_engine() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        prove_tiny();
        let pid = engine();
        // A thread that is still starting holds locks of the standard library.
        let is_asleep = |task: u32| status(task, "State").as_deref() == Some("S");
        eventually(|| {
            numbered("/proc/self/task")
                .filter(|&task| !is_asleep(task))
                .count()
                == 1
        });
        // SAFETY: The other threads of this process are asleep in system calls and hold no lock.
        let forked = unsafe { libc::fork() };
        if forked == 0 {
            let passed = catch_unwind(|| {
                prove_tiny();
                assert_ne!(engine(), pid);
            });
            std::process::exit(passed.is_err().into());
        }
        let (_, exit) = waitpid(Pid::from_raw(forked), WaitOptions::empty())
            .unwrap()
            .unwrap();
        assert_eq!(exit.exit_status(), Some(0));
        prove_tiny();
        assert_eq!(engine(), pid);
    });
}

#[test]
fn a_refused_allocation_is_a_fallback() {
    let cause = "bytes of shared memory cannot be allocated";
    Isolated::new()
        .env("RPP_FALLBACK", "unsupported")
        .warns(&[cause], || {
            prove_tiny();
            let limit = Rlimit {
                current: Some(64),
                ..getrlimit(Resource::Fsize)
            };
            setrlimit(Resource::Fsize, limit).unwrap();
            prove_tiny();
            assert_outcomes([1, 0, 1]);
        });
}

#[test]
fn many_calls_leak_nothing() {
    // Only root may list the engine's descriptors, but the size of their table shows a leak too.
    let descriptors = |pid: u32| match fs::read_dir(format!("/proc/{pid}/fd")) {
        Ok(entries) => entries.count(),
        Err(_) => status(pid, "FDSize").unwrap().parse().unwrap(),
    };
    let resident_kib = |pid| status(pid, "VmRSS").unwrap().parse::<u64>().unwrap();
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        (0..2_000).for_each(|_| prove_tiny());
        // The engine's heap swings between collections, but one page for each call would show.
        let before = [(std::process::id(), 1 << 10), (engine(), 24 << 10)]
            .map(|(pid, slack)| (pid, descriptors(pid), resident_kib(pid) + slack));
        (0..8_000).for_each(|_| prove_tiny());
        for (pid, open, limit) in before {
            eventually(|| descriptors(pid) <= open);
            let resident = resident_kib(pid);
            assert!(
                resident <= limit,
                "process {pid} has {resident} KiB, more than {limit}"
            );
        }
        assert_outcomes([10_000, 0, 0]);
    });
}

#[test]
fn the_signals_that_stop_a_service_leave_the_engine_running() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        prove_and_interrupt(|| {
            for number in [Signal::TERM, Signal::INT, Signal::HUP] {
                signal(engine(), number);
            }
        });
        assert_outcomes([1, 0, 0]);
    });
}

#[test]
fn a_forked_child_does_not_keep_the_engine_alive() {
    let output = Isolated::new().env("RPP_FALLBACK", "off").output(|| {
        prove_tiny();
        eprint!("{} ", engine());
        // SAFETY: The child makes only system calls.
        unsafe {
            match libc::fork() {
                0 => _ = (libc::close(1), libc::close(2), libc::sleep(600)),
                child => eprint!("{child}"),
            }
            libc::_exit(0);
        }
    });
    let stderr = String::from_utf8(output.stderr).unwrap();
    let (engine, child) = stderr.split_once(' ').unwrap();
    eventually(|| status(engine.parse().unwrap(), "State").is_none_or(|state| state == "Z"));
    kill(child.parse().unwrap());
}

#[test]
fn the_first_caller_does_not_decide_the_scheduling() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        // SAFETY: All zeros are valid for both structures, and the set has the given size.
        unsafe {
            let mut cores = std::mem::zeroed();
            libc::CPU_SET(libc::sched_getcpu() as usize, &mut cores);
            // The test itself may run on the main thread.
            let pinned = thread::spawn(move || {
                assert_eq!(libc::sched_setaffinity(0, size_of_val(&cores), &cores), 0);
                if libc::sched_getscheduler(0) == libc::SCHED_OTHER {
                    libc::sched_setscheduler(0, libc::SCHED_BATCH, &std::mem::zeroed());
                }
                prove_tiny();
            });
            pinned.join().unwrap();
        }
        let [ours, theirs] = [std::process::id(), engine()].map(|pid| {
            // SAFETY: The call takes no pointer.
            let policy = unsafe { libc::sched_getscheduler(pid as i32) };
            (status(pid, "Cpus_allowed_list"), policy)
        });
        assert_eq!(ours, theirs);
    });
}

#[test]
fn a_shortage_of_descriptors_ends_no_running_call() {
    static GATE: RwLock<()> = RwLock::new(());
    wrapped_engine("ulimit -n 40").warns(&[], || {
        let (prover, pid) = (Prover::local().unwrap(), engine());
        let prove = || {
            let (config, trace) = (config(), Counter::trace());
            let data = Counter::setup(&config);
            ON_PREPROCESSED.set(Some(|| drop(GATE.read())));
            prover
                .prove_with_preprocessed(&config, &PREPROCESSED, trace, &[F::ZERO], Some(&data))
                .err()
        };
        let errors: Vec<_> = thread::scope(|scope| {
            let closed = GATE.write();
            let calls = [(); 24].map(|()| scope.spawn(prove));
            eventually(|| calls.iter().any(|call| call.is_finished()));
            drop(closed);
            calls
                .into_iter()
                .filter_map(|call| call.join().unwrap())
                .collect()
        });
        assert!((1..24).contains(&errors.len()), "{errors:?}");
        assert!(
            errors
                .iter()
                .all(|error| error.remedy().contains("ulimit -n")),
            "{errors:?}"
        );
        assert_eq!(engine(), pid);
    });
}
