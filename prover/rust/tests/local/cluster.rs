//! Proofs by a cluster: `rpp-node dev` with one voter and one worker.

use std::fs;
use std::io::{BufRead, BufReader};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use p3_field_08::PrimeCharacteristicRing;
use rpp_p3::Error;
use rpp_p3::v08::{Prover, prove};
use rustix::process::{Pid, Signal, kill_process, setpgid};
use serde::Serialize;

use crate::hiding::{self, prove_hiding};
use crate::isolation::{Isolated, assert_outcomes, prove_tiny, scratch};
use crate::v08::circuits::{Counter, F, PLAIN, PORTS, PREPROCESSED, Port, ROWS, config, local};

const LOG_ROWS: usize = ROWS.ilog2() as usize;

pub fn rpp_node() -> Command {
    Command::new(std::env::var_os("RPP_NODE").unwrap_or("rpp-node".into()))
}

/// A running cluster, which stops when this value is dropped.
pub struct Dev {
    cluster: Child,
    /// Kills the cluster's process group when its input ends, also if the test is killed.
    group_leader: Child,
}

impl Dev {
    pub fn start(data: &Path) -> Self {
        Self::with_workers(data, 1)
    }

    pub fn with_workers(data: &Path, workers: usize) -> Self {
        let (mut command, workers) = (rpp_node(), workers.to_string());
        command.args(["dev", "--voters", "1", "--workers", &workers, "--data"]);
        let group_leader = Command::new("/bin/sh")
            .args(["-c", "read -r _; kill -s KILL 0"])
            .stdin(Stdio::piped())
            .process_group(0)
            .spawn()
            .unwrap();
        // Under an emulator, spawn may return before the child has made its group. This call fails
        // only if the child is already past that point.
        let group = Some(Pid::from_child(&group_leader));
        let _ = setpgid(group, group);
        command.process_group(group_leader.id().try_into().unwrap());
        let mut dev = Self {
            cluster: command.arg(data).stdout(Stdio::piped()).spawn().unwrap(),
            group_leader,
        };
        let mut lines = BufReader::new(dev.cluster.stdout.as_mut().unwrap()).lines();
        assert!(lines.any(|line| line.unwrap().contains("the cluster is running")));
        dev
    }
}

impl Drop for Dev {
    fn drop(&mut self) {
        let _ = kill_process(Pid::from_child(&self.cluster), Signal::TERM);
        let _ = self.cluster.wait();
        let _ = self.group_leader.wait(); // This closes its input first.
    }
}

/// Lets a running cluster accept the parameters of the tests.
pub fn remove_floor(data: &Path) {
    let mut lower = rpp_node();
    lower.args(["circuits", "enable", "--floor", "0", "--data"]);
    assert!(lower.arg(data.join("voter-1")).status().unwrap().success());
}

/// Returns a prover whose identity has gone since its start, so that every call that reaches the engine gets `Error::Identity`.
pub fn without_identity<P>(open: impl FnOnce(PathBuf) -> Result<P, Error>) -> P {
    let data = scratch().join("gone");
    let dev = Dev::start(&data);
    let prover = open(data.join("validator-dev")).unwrap();
    rpp_p3::stop_engine();
    drop(dev);
    fs::remove_dir_all(data).unwrap();
    prover
}

fn bytes(proof: impl Serialize) -> Vec<u8> {
    postcard::to_vec(&proof).unwrap()
}

fn place(error: Option<Error>) -> [Option<usize>; 3] {
    match error {
        Some(Error::Unsatisfied {
            table,
            row,
            constraint,
            ..
        }) => [table, row, constraint],
        other => panic!("{other:?}"),
    }
}

/// Every kind of call gives the proof of local mode.
fn assert_same_proofs(cluster: &Prover) {
    let (local, publics) = (local(), [F::ZERO]);
    let trace = Counter::trace;
    assert_eq!(
        bytes(prove(&config(), &PLAIN, trace(), &publics).unwrap()),
        bytes(local.prove(&config(), &PLAIN, trace(), &publics).unwrap())
    );

    let traces = [Port::trace(0..ROWS), Port::trace((0..ROWS).rev())];
    let [remote, here] = [cluster, &local].map(|prover| {
        let key = prover.setup_uni(config(), PREPROCESSED, LOG_ROWS).unwrap();
        let uni = key.submit(&trace(), &publics);
        let key = prover.setup(config(), PORTS, &[LOG_ROWS; 2]).unwrap();
        let batch = key.submit(&traces, &[Vec::new(), Vec::new()]);
        (uni.unwrap(), batch.unwrap())
    });
    assert_eq!(remote.0.id().map(|id| id.len()), Some(64));
    assert_eq!(here.0.id(), None);
    assert_eq!(
        bytes(remote.1.wait().unwrap()),
        bytes(here.1.wait().unwrap())
    );
    assert_eq!(
        bytes(remote.0.wait().unwrap()),
        bytes(here.0.wait().unwrap())
    );
}

/// A broken trace is located as in local mode.
fn assert_broken_rows_are_named(cluster: &Prover) {
    let key = cluster.setup_uni(config(), PLAIN, LOG_ROWS).unwrap();
    let mut trace = Counter::trace();
    trace.row_mut(5)[1] = F::ONE;
    let job = key.submit(&trace, &[F::ZERO]).unwrap();
    assert_eq!(place(job.wait().err()), [Some(0), Some(5), Some(1)]);

    let config = config();
    let mut traces = [Port::trace(0..ROWS), Port::trace(0..ROWS)];
    traces[1].row_mut(9)[2] = F::ONE;
    let (instances, data) = Port::batch(&config, &traces);
    let error = cluster.prove_batch(&config, &instances, &data).err();
    assert_eq!(place(error), [Some(1), Some(9), Some(1)]);
}

/// Hiding jobs are attached. They finish while the program does something else, and each has its own masks.
fn assert_hiding_jobs_work(cluster: &Prover) {
    let key = cluster.setup_uni(hiding::config(4, 2), PREPROCESSED, LOG_ROWS);
    let key = key.unwrap();
    let submit = |trace| key.submit(&trace, &[F::ZERO]).unwrap();
    let mut broken = Counter::trace();
    broken.row_mut(5)[1] = F::ONE;
    let [first, broken, second] = [Counter::trace(), broken, Counter::trace()].map(submit);
    assert_ne!(bytes(second.wait().unwrap()), bytes(first.wait().unwrap()));
    assert_eq!(place(broken.wait().err())[..2], [Some(0), Some(5)]);
}

#[test]
fn a_cluster_proves_and_the_engine_stands_in_for_it() {
    let data = scratch().join("dev");
    let (identity, report) = (data.join("validator-dev"), data.with_file_name("report"));
    let test = Isolated::new()
        .env("RPP_AS", &identity)
        .env("RPP_REPORT", &report);
    let warnings = ["below-floor", "[unavailable]"];
    test.warns(&warnings, || {
        let dev = Dev::start(&data);
        let cluster = Prover::cluster(&identity).unwrap().with_security_floor(0);
        let failure = || {
            let result = cluster.prove(&config(), &PLAIN, Counter::trace(), &[F::ZERO]);
            result.err().map(|error| error.code())
        };

        // The parameters of the tests are far below the default floor.
        prove_tiny();
        assert_eq!(failure(), Some("refused"));
        remove_floor(&data);

        assert_same_proofs(&cluster);
        assert_broken_rows_are_named(&cluster);
        prove_hiding();
        assert_hiding_jobs_work(&cluster);

        drop(dev);
        prove_tiny();
        prove_hiding();
        assert_eq!(failure(), Some("unavailable"));
        assert_outcomes([6, 0, 0]);
        assert_eq!(rpp_p3::statistics().cluster, 6);
    });
    let report = fs::read_to_string(report).unwrap();
    assert!(report.starts_with("engine\ncluster\nengine\n"), "{report}");
}
