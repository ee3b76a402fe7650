//! Has `rpp-node pipe`, a child process, make proofs. `docs/formats/pipe.md` of rpp-node specifies
//! the protocol.

mod cluster;
mod connection;
mod exchange;
mod host;
#[cfg_attr(target_os = "linux", path = "memory_linux.rs")]
#[cfg_attr(target_os = "macos", path = "memory_macos.rs")]
mod memory;
mod process;
mod socket;
mod start;
mod stopwatch;
mod supervisor;
mod transfer;

pub(crate) use cluster::{collect, prove_in_cluster, submit};
use exchange::{Action, Failure, Request};
pub(crate) use host::{check_file_size, disable_core_dumps, unpin_thread};
pub(crate) use supervisor::{running, stop};

use crate::Error;
use crate::call::{Call, export, preprocessed_values};
use crate::format::definition::Outline;
use crate::format::traces::Traces;
use crate::limits::Deadline;
use crate::replay::Replay;

/// Returns the engine's proof, which is not yet verified.
pub(crate) fn prove(
    call: &dyn Call,
    outline: &Outline<'_>,
    threads: usize,
    replay: Option<&Replay>,
    deadline: &Deadline,
) -> Result<Vec<u8>, Error> {
    let first = running(None, deadline)?;
    let traces = Traces::new(&outline.shapes);
    let (memory, encoded) = transfer::copy_during(&traces, threads, || export(call, outline))?;
    let seed = match (replay, outline.parameters.hiding) {
        (Some(replay), hiding) => hiding.and(Some(replay.0)),
        (None, Some(_)) => Some(fresh_seed()?),
        (None, None) => None,
    };
    let values = || preprocessed_values(call, outline);
    let ask = |engine: &process::Engine, action, memory| {
        let request = Request {
            action,
            threads,
            encoded: &encoded,
            seed: seed.as_ref(),
            job: None,
            deadline,
        };
        exchange::run(engine, &request, memory, &values)
    };
    // The engine overwrites the shared memory, so every further request needs a new copy.
    let ask_again = |action| {
        let engine = running(None, deadline)?;
        let (memory, ()) = transfer::copy_during(&traces, threads, || Ok(()))?;
        ask(&engine, action, memory)
            .map_err(|(Failure::Unheard(error) | Failure::Other(error))| error)
    };

    let answer = match ask(&first, Action::Prove, memory) {
        Ok(proof) => Ok(proof),
        // The engine died while it was idle, too recently for that to be known.
        Err(Failure::Unheard(_)) => ask_again(Action::Prove),
        Err(Failure::Other(error)) => Err(error),
    };
    match answer {
        // A proof notices a broken trace, but only a check finds the place.
        Err(vague @ Error::Unsatisfied { row: None, .. }) => match ask_again(Action::Check) {
            Err(precise @ Error::Unsatisfied { .. }) => Err(precise),
            _ => Err(vague),
        },
        answer => answer,
    }
}

/// Draws the secret from which the engine derives the masks of one hiding proof.
fn fresh_seed() -> Result<[u8; 32], Error> {
    let mut seed = [0; 32];
    getrandom::fill(&mut seed).map_err(|error| Error::Unsupported {
        reason: format!("the operating system gives no random bytes for the masks: {error}"),
        remedy: "Allow this process to use the system's random number generator.".into(),
    })?;
    Ok(seed)
}
