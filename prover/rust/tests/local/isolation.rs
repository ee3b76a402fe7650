//! Runs the body of a test in a process of its own, because the crate's state is global.

use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::thread;
use std::time::Duration;

use p3_field_08::PrimeCharacteristicRing;
use rustix::process::{Pid, Signal, kill_process};

use crate::v08::circuits::{Counter, F, PLAIN, config};

const INSIDE: &str = "RPP_TEST_INSIDE";
/// Names the program that runs a test binary for another CPU.
const EMULATOR: &str = "RPP_TEST_EMULATOR";

/// The variables that select a real cluster. A Go test keeps the list equal to that of the Go tests.
const CLUSTER_VARIABLES: &[&str] = &[
    "RPP_ADVERTISE",
    "RPP_API",
    "RPP_AS",
    "RPP_CHAIN_ID",
    "RPP_CLUSTER",
    "RPP_CONFIG",
    "RPP_DATA",
    "RPP_FOUNDER",
    "RPP_HTTP",
    "RPP_IDENTITY",
    "RPP_JOIN",
    "RPP_JOINER",
    "RPP_KEYS",
    "RPP_LISTEN",
    "RPP_MAX_WORKERS",
    "RPP_PASSPHRASE",
    "RPP_PEERS",
    "RPP_REMOVED_EXIT_CODE",
    "RPP_TOKEN",
    "RPP_TOKEN_FILE",
];

/// Runs before `main`, so that no test and no program that a test starts reaches the caller's cluster.
#[used]
#[unsafe(link_section = ".init_array")]
static LEAVE_CLUSTER: extern "C" fn() = {
    extern "C" fn leave_cluster() {
        if !is_inside() {
            for name in CLUSTER_VARIABLES {
                // SAFETY: The process has only one thread before `main`.
                unsafe { std::env::remove_var(name) };
            }
            // SAFETY: The process has only one thread before `main`.
            unsafe { std::env::set_var("RPP_REMEMBER", "off") };
        }
    }
    leave_cluster
};

/// The test binary, set up to run only the current test.
pub struct Isolated(Command);

impl Isolated {
    pub fn new() -> Self {
        let program = std::env::current_exe().unwrap();
        let emulator = std::env::var_os(EMULATOR);
        let mut command = Command::new(emulator.as_deref().unwrap_or(program.as_os_str()));
        if emulator.is_some() {
            command.arg(program);
        }
        command
            .args([&test_name(), "--exact", "--include-ignored", "--nocapture"])
            .env(INSIDE, "1");
        command.env("RUST_BACKTRACE", "0");
        for name in [
            "RPP_ACCEPT_WEAKNESS",
            "RPP_ENGINE",
            "RPP_FALLBACK",
            "RPP_REPORT",
            "RPP_DUMP",
            "RPP_MEMORY_LIMIT",
        ] {
            command.env_remove(name);
        }
        Self(command)
    }

    pub fn env(mut self, name: &str, value: impl AsRef<OsStr>) -> Self {
        self.0.env(name, value);
        self
    }

    pub fn current_dir(mut self, directory: &Path) -> Self {
        self.0.current_dir(directory);
        self
    }

    /// Runs the body in the new process. Only the outer process returns.
    pub fn output(mut self, body: impl FnOnce()) -> Output {
        if is_inside() {
            body();
            eprintln!("{INSIDE} done");
            std::process::exit(0);
        }
        self.0.output().unwrap()
    }

    /// Requires that the body succeeds with one warning for each given text, in that order.
    /// Returns all of standard error.
    pub fn warns(self, expected: &[&str], body: impl FnOnce()) -> String {
        let stderr = String::from_utf8(self.output(body).stderr).unwrap();
        assert!(stderr.contains(&format!("{INSIDE} done")), "{stderr}");
        let warnings: Vec<_> = stderr
            .lines()
            .filter(|line| line.starts_with("rpp-p3: warning: "))
            .collect();
        assert_eq!(warnings.len(), expected.len(), "{stderr}");
        for (warning, text) in warnings.iter().zip(expected) {
            assert!(warning.contains(text), "{warning:?} lacks {text:?}");
        }
        stderr
    }
}

pub fn is_inside() -> bool {
    std::env::var_os(INSIDE).is_some()
}

fn test_name() -> String {
    std::thread::current().name().unwrap().to_owned()
}

/// Returns a directory for the current test, which the outer process empties.
pub fn scratch() -> PathBuf {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(test_name().replace("::", "-"));
    if !is_inside() {
        let _ = fs::remove_dir_all(&path);
        fs::create_dir_all(&path).unwrap();
    }
    path
}

/// Requires these numbers of proofs by the engine, small proofs and fallbacks.
#[track_caller]
pub fn assert_outcomes(expected: [u64; 3]) {
    let calls = rpp_p3::statistics();
    assert_eq!([calls.engine, calls.small, calls.fallbacks], expected);
}

/// Proves a tiny valid trace with the free function.
pub fn prove_tiny() {
    rpp_p3::v08::prove(&config(), &PLAIN, Counter::trace(), &[F::ZERO]).unwrap();
}

/// Returns a field of `/proc/PID/status` without its unit, if the process exists.
pub fn status(pid: u32, field: &str) -> Option<String> {
    let text = fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let value = text
        .lines()
        .find_map(|line| line.strip_prefix(field)?.strip_prefix(':'))?;
    value.split_whitespace().next().map(str::to_owned)
}

/// Returns the children of this process, including zombies.
pub fn children() -> Vec<u32> {
    let me = Some(std::process::id().to_string());
    numbered("/proc")
        .filter(|&pid| status(pid, "PPid") == me)
        .collect()
}

/// Returns the entries of a directory whose names are numbers.
pub fn numbered(directory: &str) -> impl Iterator<Item = u32> {
    let entries = fs::read_dir(directory).unwrap();
    entries.filter_map(|entry| entry.ok()?.file_name().to_str()?.parse().ok())
}

/// Returns the only child of this process.
pub fn engine() -> u32 {
    let [pid] = children()[..] else {
        panic!(
            "there must be exactly one child, but there are {:?}",
            children()
        );
    };
    pid
}

pub fn kill(pid: u32) {
    signal(pid, Signal::KILL);
}

pub fn signal(pid: u32, signal: Signal) {
    kill_process(Pid::from_raw(pid as i32).unwrap(), signal).unwrap();
}

/// Waits for a condition that must come true. The limit only keeps a failing test from hanging.
#[track_caller]
pub fn eventually(condition: impl Fn() -> bool) {
    for _ in 0..12_000 {
        if condition() {
            return;
        }
        thread::sleep(Duration::from_millis(10));
    }
    panic!("the condition never came true");
}
