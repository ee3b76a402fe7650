//! The witness, the seed and the masks stay in memory.

use std::fs;

use rustix::process::{Pid, Resource, Rlimit, Signal, getrlimit, kill_process, setrlimit};

use crate::hiding::{SEED, prove_hiding};
use crate::isolation::{Isolated, assert_outcomes, children, engine, eventually, scratch};

#[test]
fn a_hiding_proof_writes_no_file_and_no_message() {
    let directory = scratch();
    let test = Isolated::new()
        .env("RPP_FALLBACK", "off")
        .env("HOME", &directory)
        .env("TMPDIR", &directory)
        .current_dir(&directory);
    let stderr = test.warns(&[], || {
        prove_hiding();
        let arguments = fs::read(format!("/proc/{}/cmdline", engine())).unwrap();
        let arguments: Vec<_> = arguments.split(|&byte| byte == 0).skip(1).collect();
        assert_eq!(arguments, [&b"pipe"[..], b""]);
        assert_outcomes([1, 0, 0]);
    });
    assert_eq!(stderr.lines().count(), 1, "{stderr}");
    assert_eq!(fs::read_dir(directory).unwrap().count(), 0);
}

#[test]
fn the_engine_cannot_dump_core() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        // The engine must not merely inherit a limit of 0.
        let maximum = getrlimit(Resource::Core).maximum;
        let current = maximum;
        setrlimit(Resource::Core, Rlimit { current, maximum }).unwrap();
        prove_hiding();
        let limits = fs::read_to_string(format!("/proc/{}/limits", engine())).unwrap();
        let core = limits
            .lines()
            .find_map(|line| line.strip_prefix("Max core file size"));
        let core: Vec<_> = core.unwrap().split_whitespace().collect();
        assert_eq!(core, ["0", "0", "bytes"]);
    });
}

#[test]
fn a_crash_shows_its_cause_but_no_arguments_or_registers() {
    let stderr = Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        prove_hiding();
        kill_process(Pid::from_raw(engine() as i32).unwrap(), Signal::QUIT).unwrap();
        eventually(|| children().is_empty());
    });
    assert!(stderr.starts_with("SIGQUIT: quit\n"), "{stderr}");
    // Only the address of the instruction and the test's own last line may follow.
    assert!(
        stderr.lines().filter(|line| !line.is_empty()).count() <= 3,
        "{stderr}"
    );
}

#[test]
fn a_prover_does_not_show_its_seed() {
    let prover = rpp_p3::v08::Prover::local().unwrap().with_seed(*SEED);
    let text = format!("{prover:?}");
    assert!(text.contains("replay: Some(Replay { .. })"), "{text}");
}
