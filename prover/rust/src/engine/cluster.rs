//! Has a cluster make proofs, through an engine that was started with an identity.

use std::os::fd::OwnedFd;
use std::path::Path;

use super::exchange::{self, Action, Failure, Request};
use super::transfer::{Memory, Transfer};
use super::{fresh_seed, running};
use crate::Error;
use crate::call::{Call, export, preprocessed_values};
use crate::format::definition::{Encoded, Outline};
use crate::format::traces::Traces;
use crate::limits::Deadline;
use crate::pending::JobId;

/// Returns the cluster's proof, which is not yet verified.
pub(crate) fn prove_in_cluster(
    identity: &Path,
    call: &dyn Call,
    outline: &Outline<'_>,
    threads: usize,
    deadline: &Deadline,
) -> Result<Vec<u8>, Error> {
    match collect(
        identity,
        &submit(identity, call, outline, threads, deadline)?,
        deadline,
    ) {
        // The cluster names a table, but several tables can have the same name.
        Err(vague @ Error::Unsatisfied { table: None, .. }) => {
            match ask_about(None, Action::Check, call, outline, threads, deadline) {
                Err(precise @ Error::Unsatisfied { .. }) => Err(precise),
                _ => Err(vague),
            }
        }
        answer => answer,
    }
}

/// Returns the ID of the job once the cluster has accepted it.
pub(crate) fn submit(
    identity: &Path,
    call: &dyn Call,
    outline: &Outline<'_>,
    threads: usize,
    deadline: &Deadline,
) -> Result<JobId, Error> {
    let id = ask_about(
        Some(identity),
        Action::Submit,
        call,
        outline,
        threads,
        deadline,
    )?;
    id.try_into().map_err(|_| exchange::malformed())
}

/// Waits for a job, and returns its proof, which is not yet verified.
pub(crate) fn collect(identity: &Path, job: &JobId, deadline: &Deadline) -> Result<Vec<u8>, Error> {
    let nothing = Encoded {
        body: Vec::new(),
        statement: Vec::new(),
    };
    let request = Request {
        action: Action::Collect,
        threads: 1,
        encoded: &nothing,
        seed: None,
        job: Some(job),
        deadline,
    };
    let traces = Traces::new(&[]);
    let memory = Transfer::new(&traces, 1)?.copy()?;
    ask(Some(identity), &request, memory, &|| Ok(Vec::new()))
}

/// Makes a request that carries the circuit and the traces of a call.
fn ask_about(
    identity: Option<&Path>,
    action: Action,
    call: &dyn Call,
    outline: &Outline<'_>,
    threads: usize,
    deadline: &Deadline,
) -> Result<Vec<u8>, Error> {
    running(identity, deadline)?;
    let traces = Traces::new(&outline.shapes);
    let (memory, encoded) =
        Transfer::new(&traces, threads)?.copy_during(|| export(call, outline))?;
    let hiding = outline.parameters.hiding;
    let seed = hiding.map(|_| fresh_seed()).transpose()?;
    let request = Request {
        action,
        threads,
        encoded: &encoded,
        seed: seed.as_ref(),
        job: None,
        deadline,
    };
    ask(identity, &request, memory, &|| {
        preprocessed_values(call, outline)
    })
}

/// Makes a request, and repeats it once if the engine had died while it was idle.
fn ask(
    identity: Option<&Path>,
    request: &Request<'_>,
    memory: OwnedFd,
    values: &dyn Fn() -> Result<Vec<Vec<u32>>, Error>,
) -> Result<Vec<u8>, Error> {
    // An engine that has sent nothing has not touched the memory either.
    let spare = memory.try_clone();
    let answer = exchange::run(
        &*running(identity, request.deadline)?,
        request,
        Memory::Filled(memory),
        values,
    );
    match (answer, spare) {
        (Err(Failure::Unheard(_)), Ok(memory)) => exchange::run(
            &*running(identity, request.deadline)?,
            request,
            Memory::Filled(memory),
            values,
        ),
        (answer, _) => answer,
    }
    .map_err(|(Failure::Unheard(error) | Failure::Other(error))| error)
}
