//! The example `key` proves locally and on a cluster, and later processes load, derive and pin its key.

use std::{env, fs};

use rpp_p3::statistics;

use crate::cluster::Dev;
use crate::isolation::{Isolated, children, scratch};

#[allow(dead_code, reason = "the test calls `run` instead of `main`")]
#[path = "../../examples/key.rs"]
mod example;

const ARGUMENTS: &str = "RPP_TEST_ARGUMENTS";

/// Runs the example in a new process, and returns the line that describes its work.
fn run(process: Isolated, arguments: &str) -> String {
    let stderr = process.env(ARGUMENTS, arguments).warns(&[], || {
        let arguments = env::var(ARGUMENTS).unwrap();
        let result =
            example::run(&Vec::from_iter(arguments.split(' '))).map_err(|error| error.to_string());
        let (calls, engines) = (statistics(), children().len());
        let work = [calls.set_ups, calls.engine, calls.cluster];
        eprintln!("{result:?} {work:?} {engines}");
    });
    stderr.lines().next().unwrap().to_owned()
}

#[test]
fn four_threads_prove_and_other_processes_verify() {
    let directory = scratch();
    let run_here = |arguments| run(Isolated::new().current_dir(&directory), arguments);
    assert_eq!(run_here("prove ."), "Ok(()) [1, 4, 0] 1");
    assert_eq!(run_here("verify ."), "Ok(()) [0, 0, 0] 0");

    let _dev = Dev::start(&directory.join("dev"));
    let remote = Isolated::new()
        .current_dir(&directory)
        .env("RPP_AS", "dev/validator-dev");
    assert_eq!(run(remote, "prove ."), "Ok(()) [0, 0, 4] 1");
    assert_eq!(run_here("verify . program.key"), "Ok(()) [0, 0, 0] 0");

    fs::copy(directory.join("0.proof"), directory.join("1.proof")).unwrap();
    assert!(run_here("verify . program.key").contains("refuses the proof"));
}
