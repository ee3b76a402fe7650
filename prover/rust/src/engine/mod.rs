//! Has `rpp-node pipe`, a child process, make proofs. `docs/formats/pipe.md` of rpp-node specifies
//! the protocol.

mod exchange;
#[cfg_attr(target_os = "linux", path = "memory_linux.rs")]
#[cfg_attr(target_os = "macos", path = "memory_macos.rs")]
mod memory;
mod process;
mod socket;
mod supervisor;
mod transfer;

use exchange::{Action, Failure};
pub(crate) use supervisor::running;

use crate::Error;
use crate::call::{Call, export, preprocessed_values};
use crate::format::definition::Outline;
use crate::format::traces::Traces;

/// Returns the engine's proof, which is not yet verified.
pub(crate) fn prove(
    call: &dyn Call,
    outline: &Outline<'_>,
    threads: usize,
) -> Result<Vec<u8>, Error> {
    let first = running()?;
    let traces = Traces::new(&outline.shapes);
    let (memory, encoded) = transfer::copy_during(&traces, threads, || export(call, outline))?;
    let values = || preprocessed_values(call, outline);
    let ask = |engine: &process::Engine, action, memory| {
        exchange::run(engine, action, threads, &encoded, memory, &values)
    };
    // The engine overwrites the shared memory, so every further request needs a new copy.
    let ask_again = |action| {
        let engine = running()?;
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
