//! Counts the outcomes of calls, and reports them to the file that `RPP_REPORT` names.

use std::fs::OpenOptions;
use std::io::Write;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use super::{host, settings, warning};
use crate::Error;

/// The outcomes of this process's calls so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Statistics {
    /// The proofs that this machine's engine made, on the CPU or on a GPU.
    pub engine: u64,
    /// Those of the engine's proofs that the GPU of `RPP_GPU` made, without handing them over to the CPU.
    pub gpu: u64,
    /// The calls that went to upstream because it was faster, usually because they were small.
    pub small: u64,
    /// The calls that went to upstream because the engine made no proof.
    pub fallbacks: u64,
    /// The proofs that a cluster made and upstream's verifier accepted.
    pub cluster: u64,
    /// The calls that went to upstream because `RPP_ENGINE` is off.
    pub disabled: u64,
    /// The set-ups in which the engine committed to the preprocessed columns. The other fields count no set-up.
    pub set_ups: u64,
}

static ENGINE: AtomicU64 = AtomicU64::new(0);
static GPU: AtomicU64 = AtomicU64::new(0);
static CLUSTER: AtomicU64 = AtomicU64::new(0);
static DISABLED: AtomicU64 = AtomicU64::new(0);
static SET_UPS: AtomicU64 = AtomicU64::new(0);
static SMALL: AtomicU64 = AtomicU64::new(0);
static FALLBACKS: AtomicU64 = AtomicU64::new(0);

/// Returns the outcomes of this process's calls so far, over all threads and releases.
///
/// A call of a key or a `Prover` that returns an error is not counted.
///
/// ```
/// let calls = rpp_p3::statistics();
/// println!("{} by the engine, {} fallbacks", calls.engine, calls.fallbacks);
/// ```
pub fn statistics() -> Statistics {
    Statistics {
        engine: ENGINE.load(Relaxed),
        gpu: GPU.load(Relaxed),
        small: SMALL.load(Relaxed),
        fallbacks: FALLBACKS.load(Relaxed),
        cluster: CLUSTER.load(Relaxed),
        disabled: DISABLED.load(Relaxed),
        set_ups: SET_UPS.load(Relaxed),
    }
}

/// Counts one set-up by the engine.
pub(crate) fn record_set_up() {
    SET_UPS.fetch_add(1, Relaxed);
}

/// How a call ended.
pub(crate) enum Outcome<'a> {
    /// The engine has made the proof, perhaps on the GPU of this name.
    Engine(Option<&'a str>),
    Cluster,
    Small,
    Disabled,
    Fallback(&'a Error),
}

/// Counts one call.
pub(crate) fn record(outcome: Outcome<'_>) {
    let counter = match outcome {
        Outcome::Engine(_) => &ENGINE,
        Outcome::Cluster => &CLUSTER,
        Outcome::Small => &SMALL,
        Outcome::Disabled => &DISABLED,
        Outcome::Fallback(_) => &FALLBACKS,
    };
    counter.fetch_add(1, Relaxed);
    if let Outcome::Engine(Some(_)) = outcome {
        GPU.fetch_add(1, Relaxed);
    }

    let Some(path) = settings::output("RPP_REPORT") else {
        return;
    };
    let line = match outcome {
        Outcome::Engine(None) => "engine\n".to_owned(),
        Outcome::Engine(Some(gpu)) => format!("engine\t{gpu}\n"),
        Outcome::Cluster => "cluster\n".to_owned(),
        Outcome::Small => "small\n".to_owned(),
        Outcome::Disabled => "disabled\n".to_owned(),
        Outcome::Fallback(error) => {
            let reason = error.to_string().replace(char::is_control, " ");
            format!("fallback\t{}\t{reason}\n", error.code())
        }
    };
    // No other thread may append between the check of the size and the write.
    static WRITING: Mutex<()> = Mutex::new(());
    let writing = WRITING.lock();
    // One appending write for each line keeps the lines of concurrent processes apart.
    let written = OpenOptions::new()
        .append(true)
        .create(true)
        .open(&path)
        .and_then(|mut file| {
            host::check_file_size(file.metadata()?.len() + line.len() as u64)?;
            file.write_all(line.as_bytes())
        });
    drop(writing);
    if let Err(error) = written {
        warning::once(&format!(
            "RPP_REPORT names {}, which cannot be written: {error}.",
            path.display()
        ));
    }
}
