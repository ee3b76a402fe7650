//! The requests about a job that a cluster has accepted, and about the cluster's identity.

use std::path::Path;
use std::time::Duration;

use super::exchange::{self, ask_without_traces};
use super::request::{Action, Request};
use super::supervisor::is_running;
use crate::base::limits::{Deadline, Limits};
use crate::format::Cursor;
use crate::transport::JobId;
use crate::{Error, JobState, Progress};

/// A call that has exceeded its limits waits this long for the cancellation of its job. The engine then continues alone.
const ABANDON_TIMEOUT: Duration = Duration::from_secs(1);

fn ask(identity: &Path, request: &Request<'_>) -> Result<Vec<u8>, Error> {
    ask_without_traces(Some(identity), request, &|| Ok(Vec::new()))
}

fn about<'a>(action: Action, job: &'a JobId, deadline: &'a Deadline) -> Request<'a> {
    Request {
        job: Some(job),
        ..Request::new(action, deadline)
    }
}

/// Waits for a job, and returns its proof, which is not yet verified.
pub(crate) fn collect(identity: &Path, job: &JobId, deadline: &Deadline) -> Result<Vec<u8>, Error> {
    ask(identity, &about(Action::Collect, job, deadline))
}

/// Returns the ID of the job that has an idempotency key.
pub(crate) fn find(identity: &Path, key: &str, deadline: &Deadline) -> Result<JobId, Error> {
    let request = Request {
        idempotency_key: key,
        ..Request::new(Action::Find, deadline)
    };
    let id = ask(identity, &request)?;
    id.try_into().map_err(|_| exchange::malformed())
}

pub(crate) fn progress(
    identity: &Path,
    job: &JobId,
    deadline: &Deadline,
) -> Result<Progress, Error> {
    let frame = ask(identity, &about(Action::Progress, job, deadline))?;
    decode_progress(&frame).ok_or_else(exchange::malformed)
}

fn decode_progress(frame: &[u8]) -> Option<Progress> {
    let mut cursor = Cursor(frame);
    let state = match cursor.word()? {
        0 => JobState::Queued,
        1 => JobState::Running,
        2 => return Some(Progress::PROVED),
        3 => JobState::Failed,
        4 => JobState::Cancelled,
        _ => return None,
    };
    let percent = cursor.word()?.try_into().ok()?;
    let left_ms = cursor.long()?;
    let stage = String::from_utf8_lossy(cursor.bytes()?);
    Some(Progress {
        state,
        percent,
        time_left: (left_ms > 0).then(|| Duration::from_millis(left_ms)),
        stage: (!stage.is_empty()).then(|| stage.into_owned()),
    })
}

pub(crate) fn cancel(identity: &Path, job: &JobId, idempotency_key: &str) -> Result<(), Error> {
    let deadline = &Deadline::unlimited();
    let request = Request {
        idempotency_key,
        ..about(Action::Cancel, job, deadline)
    };
    ask(identity, &request).map(drop)
}

/// Tells the engine that nobody will collect a job. Only the engine that has submitted the job holds its traces,
/// so this starts no engine.
pub(crate) fn abandon(identity: &Path, job: &JobId) {
    let limits = Limits {
        time: Some(ABANDON_TIMEOUT),
        ..Limits::default()
    };
    if is_running(identity) {
        // If this fails, the job only runs to its end.
        let _ = ask(identity, &about(Action::Abandon, job, &limits.begin()));
    }
}

/// Refuses an identity that cannot submit jobs. A cluster that is down is no error.
pub(crate) fn check_identity(identity: &Path) -> Result<(), Error> {
    let deadline = &Deadline::unlimited();
    ask(identity, &Request::new(Action::CheckIdentity, deadline)).map(drop)
}
