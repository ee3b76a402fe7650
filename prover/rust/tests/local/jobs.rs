//! What a service does with the jobs of a cluster: it awaits, watches, cancels and abandons them, and finds them again.

use std::path::Path;
use std::time::Duration;
use std::{env, fs, thread};

use p3_field_08::PrimeCharacteristicRing;
use p3_uni_stark_08::Proof;
use rpp_p3::v08::{Prover, UniKey};
use rpp_p3::{Cancellation, Error, Job, JobState};
use rustix::process::{Signal, getpid, kill_process};
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinSet;
use tokio::time::timeout;

use crate::cluster::{Dev, remove_floor, rpp_node};
use crate::hiding;
use crate::isolation::{Isolated, engine, eventually, is_inside, kill, numbered, scratch};
use crate::v08::circuits::{Counter, F, PLAIN, ROWS, config, local};

type Key = UniKey<hiding::Config, Counter>;
type HidingJob = Job<Proof<hiding::Config>>;

const PUBLICS: &[F] = &[F::ZERO];

fn cluster(data: &Path) -> Prover {
    let prover = Prover::cluster(data.join("validator-dev")).unwrap();
    prover.with_security_floor(0)
}

fn key_with_rows(prover: &Prover, rows: usize) -> Key {
    let log_rows = rows.ilog2() as usize;
    prover
        .setup_uni(hiding::config(4, 2), PLAIN, log_rows)
        .unwrap()
}

/// Runs a body in its own process, with a cluster and the key of a hiding circuit.
fn with_cluster(body: impl FnOnce(&Path, Key)) {
    let data = scratch().join("dev");
    Isolated::new().warns(&[], || {
        let _dev = Dev::start(&data);
        remove_floor(&data);
        body(&data, key_with_rows(&cluster(&data), ROWS));
    });
}

/// Runs a command as the operator, and returns its output.
fn operate(data: &Path, command: &str) -> String {
    let mut operator = rpp_node();
    operator
        .args(command.split(' '))
        .arg("--data")
        .arg(data.join("voter-1"));
    let output = operator.output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// Makes the cluster keep new jobs in its queue, until the drain of its worker is undone.
fn hold_jobs(data: &Path) {
    operate(data, "cluster settings set limits.wait_for_worker 1h");
    operate(data, "cluster drain worker-1");
}

fn count_jobs(data: &Path, state: &str) -> usize {
    let jobs = operate(data, "jobs list --json --limit 1000");
    jobs.matches(&format!(r#""state": "{state}""#)).count()
}

fn submit(key: &Key) -> HidingJob {
    key.submit(&Counter::trace(), PUBLICS).unwrap()
}

fn state(job: &HidingJob) -> JobState {
    job.progress().unwrap().state
}

fn code<T>(result: Result<T, Error>) -> &'static str {
    result.err().expect("the call must fail").code()
}

fn runtime() -> Runtime {
    Builder::new_current_thread().enable_time().build().unwrap()
}

#[test]
fn an_idle_cluster_serves_any_number_of_threads() {
    with_cluster(|data, key| {
        thread::scope(|scope| {
            for _ in 0..80 {
                scope.spawn(|| key.prove(&Counter::trace(), PUBLICS).unwrap());
            }
        });
        assert_eq!(count_jobs(data, "released"), 80);
    });
}

#[test]
fn abandoned_hiding_calls_leave_no_jobs() {
    with_cluster(|data, key| {
        key.prove(&Counter::trace(), PUBLICS).unwrap();
        hold_jobs(data);
        let hurried = key.with_prover(&cluster(data).with_time_limit(Duration::from_secs(2)));
        thread::scope(|scope| {
            for _ in 0..5 {
                scope.spawn(|| {
                    assert_eq!(code(hurried.prove(&Counter::trace(), PUBLICS)), "timed-out")
                });
            }
        });
        eventually(|| count_jobs(data, "accepted") == 0);

        let cancellation = Cancellation::new();
        let stoppable = key.with_prover(&cluster(data).with_cancellation(&cancellation));
        thread::scope(|scope| {
            let call = scope.spawn(|| stoppable.prove(&Counter::trace(), PUBLICS));
            eventually(|| count_jobs(data, "accepted") == 1);
            cancellation.cancel();
            assert_eq!(code(call.join().unwrap()), "cancelled");
        });
        drop(submit(&key));
        let late =
            runtime().block_on(async { timeout(Duration::from_millis(200), submit(&key)).await });
        assert!(late.is_err());
        eventually(|| count_jobs(data, "accepted") == 0);

        // These two jobs outlive their values, because the program can name them.
        let id = submit(&key).id().unwrap();
        drop(key.submit_as("named", &Counter::trace(), PUBLICS).unwrap());
        operate(data, "cluster drain worker-1 --undo");
        key.job(&id, PUBLICS).unwrap().wait().unwrap();
        key.find_job("named", PUBLICS)
            .unwrap()
            .unwrap()
            .wait()
            .unwrap();
        assert_eq!(
            ["released", "failed"].map(|state| count_jobs(data, state)),
            [3, 0]
        );
    });
}

#[test]
fn a_key_waits_for_a_place_in_a_full_cluster() {
    with_cluster(|data, key| {
        operate(data, "cluster settings set limits.tenant_jobs 2");
        thread::scope(|scope| {
            for _ in 0..6 {
                scope.spawn(|| key.prove(&Counter::trace(), PUBLICS).unwrap());
            }
        });
    });
}

#[test]
fn a_job_has_a_state_and_can_be_cancelled() {
    with_cluster(|data, key| {
        hold_jobs(data);
        let [cancelled, kept] = [submit(&key), submit(&key)];
        let progress = cancelled.progress().unwrap();
        assert_eq!((progress.state, progress.percent), (JobState::Queued, 0));
        cancelled.cancel().unwrap();
        assert_eq!(state(&cancelled), JobState::Cancelled);
        assert_eq!(code(cancelled.wait()), "cancelled");
        assert_eq!(
            code(runtime().block_on(cancelled.into_future())),
            "cancelled"
        );

        let hurried = key.with_prover(&cluster(data).with_time_limit(Duration::from_millis(300)));
        let same = hurried.job(&kept.id().unwrap(), PUBLICS).unwrap();
        assert_eq!(code(runtime().block_on(same.into_future())), "timed-out");

        operate(data, "cluster drain worker-1 --undo");
        kept.wait().unwrap();
        kept.cancel().unwrap();
        let progress = kept.progress().unwrap();
        assert_eq!((progress.state, progress.percent), (JobState::Proved, 100));

        let other_statement = key.job(&kept.id().unwrap(), &[F::ONE]).unwrap();
        assert_eq!(code(other_statement.wait()), "invalid-proof");
        let unknown = key.job(&"7".repeat(64), PUBLICS).unwrap();
        assert_eq!(
            [
                code(unknown.wait()),
                code(unknown.progress()),
                code(unknown.cancel())
            ],
            ["no-job"; 3]
        );
        assert_eq!(code(runtime().block_on(unknown.into_future())), "no-job");
        assert!(key.find_job("unknown", PUBLICS).unwrap().is_none());
        assert_eq!(code(key.find_job("", PUBLICS)), "invalid");
    });
}

#[test]
fn cancelling_one_request_keeps_an_equal_request() {
    with_cluster(|data, _| {
        hold_jobs(data);
        let key = cluster(data)
            .setup_uni(config(), PLAIN, ROWS.ilog2() as usize)
            .unwrap();
        let [first, second] = ["first", "second"]
            .map(|name| key.submit_as(name, &Counter::trace(), PUBLICS).unwrap());
        assert_eq!(first.id(), second.id());
        first.cancel().unwrap();
        operate(data, "cluster drain worker-1 --undo");
        second.wait().unwrap();
    });
}

#[test]
fn awaited_jobs_need_neither_threads_nor_files() {
    const JOBS: usize = 150;
    with_cluster(|data, key| {
        hold_jobs(data);
        let jobs = Vec::from_iter((0..JOBS).map(|_| submit(&key)));
        let resources =
            || ["task", "fd"].map(|kind| numbered(&format!("/proc/self/{kind}")).count());
        let before = resources();
        runtime().block_on(async {
            let mut proofs = JoinSet::from_iter(jobs.into_iter().map(Job::into_future));
            assert!(
                timeout(Duration::from_millis(500), proofs.join_next())
                    .await
                    .is_err()
            );
            eventually(|| resources()[0] == before[0] + 2);
            assert!(resources()[1] <= before[1] + 6, "{:?}", resources());
            operate(data, "cluster drain worker-1 --undo");
            while let Some(proof) = proofs.join_next().await {
                key.verify(&proof.unwrap().unwrap(), PUBLICS).unwrap();
            }
        });
        assert_eq!(count_jobs(data, "released"), JOBS);
        eventually(|| resources() == before);
    });
}

#[test]
fn an_awaited_job_notices_the_end_of_its_engine() {
    let data = scratch().join("dev");
    let _dev = (!is_inside()).then(|| {
        let dev = Dev::start(&data);
        remove_floor(&data);
        hold_jobs(&data);
        dev
    });
    Isolated::new().warns(&[], || {
        let job = submit(&key_with_rows(&cluster(&data), ROWS));
        let ends: [(fn(), _); 2] = [
            (|| kill(engine()), "engine"),
            (rpp_p3::stop_engine, "cancelled"),
        ];
        for (end, expected) in ends {
            assert_eq!(state(&job), JobState::Queued);
            runtime().block_on(async {
                let idle = numbered("/proc/self/task").count();
                let mut future = (&job).into_future();
                assert!(
                    timeout(Duration::from_millis(1), &mut future)
                        .await
                        .is_err()
                );
                eventually(|| threads_named("rpp-p3 follower") == 2);
                end();
                assert_eq!(code(future.await), expected);
                eventually(|| numbered("/proc/self/task").count() < idle);
            });
        }
    });
}

fn threads_named(name: &str) -> usize {
    let name_of = |thread| fs::read_to_string(format!("/proc/self/task/{thread}/comm")).ok();
    numbered("/proc/self/task")
        .filter_map(name_of)
        .filter(|comm| comm.trim() == name)
        .count()
}

#[test]
fn a_local_job_is_proved_at_once() {
    let key = key_with_rows(&local(), ROWS);
    let job = key
        .submit_as("ignored", &Counter::trace(), PUBLICS)
        .unwrap();
    assert_eq!(state(&job), JobState::Proved);
    job.cancel().unwrap();
    key.verify(&runtime().block_on(job.into_future()).unwrap(), PUBLICS)
        .unwrap();
    assert!(key.find_job("ignored", PUBLICS).unwrap().is_none());
    assert_eq!(code(key.job(&"7".repeat(64), PUBLICS)), "invalid");
}

#[test]
fn a_second_process_collects_the_hiding_proof_of_a_killed_process() {
    const ROLE: &str = "RPP_TEST_ROLE";
    const TALL: usize = 1 << 17;
    let directory = scratch();
    let (data, id_file) = (directory.join("dev"), directory.join("id"));
    let body = || {
        let key = key_with_rows(&cluster(&data), TALL);
        if env::var(ROLE).unwrap() == "collect" {
            let by_id = key
                .job(&fs::read_to_string(&id_file).unwrap(), PUBLICS)
                .unwrap();
            let by_name = key.find_job("block 7", PUBLICS).unwrap().unwrap();
            assert_eq!(by_id.id(), by_name.id());
            return key.verify(&by_name.wait().unwrap(), PUBLICS).unwrap();
        }
        let job = key
            .submit_as("block 7", &Counter::trace_with(TALL), PUBLICS)
            .unwrap();
        fs::write(&id_file, job.id().unwrap() + "\n").unwrap();
        eventually(|| job.progress().unwrap().percent > 0);
        kill(engine());
        kill_process(getpid(), Signal::KILL).unwrap();
    };
    let _dev = (!is_inside()).then(|| {
        let dev = Dev::start(&data);
        remove_floor(&data);
        dev
    });
    let killed = Isolated::new().env(ROLE, "submit").output(body);
    assert_eq!(killed.status.code(), None, "{killed:?}");
    Isolated::new().env(ROLE, "collect").warns(&[], body);
}

#[test]
fn a_repeated_submission_replaces_a_job_that_has_ended_without_a_proof() {
    with_cluster(|data, key| {
        hold_jobs(data);
        let submit = || {
            key.submit_as("block 7", &Counter::trace(), PUBLICS)
                .unwrap()
        };
        let first = submit();
        rpp_p3::stop_engine();
        let second = submit();
        operate(
            data,
            &format!("jobs cancel {} --tenant dev", first.id().unwrap()),
        );
        operate(data, "cluster drain worker-1 --undo");
        runtime().block_on((&second).into_future()).unwrap();
        assert_eq!(state(&second), JobState::Proved);
        let found = key.find_job("block 7", PUBLICS).unwrap().unwrap();
        assert_ne!(found.id(), first.id());
        found.wait().unwrap();
    });
}

#[test]
fn a_wrong_identity_shows_at_the_start() {
    with_cluster(|data, _| {
        for identity in ["typo", "worker-1", "voter-1/operator"] {
            assert_eq!(
                code(Prover::cluster(data.join(identity))),
                "identity",
                "{identity}"
            );
        }
        let users = operate(data, "cluster users");
        let mut names = users.split_whitespace();
        let name = names.find(|word| word.starts_with("validator-")).unwrap();
        operate(data, &format!("cluster remove {name}"));
        assert_eq!(
            code(Prover::cluster(data.join("validator-dev"))),
            "identity"
        );
    });
}
