//! Stands in for the engine on the platforms that have none.

use std::path::Path;

use crate::base::limits::Deadline;
use crate::export::call::Call;
use crate::format::definition::{Encoded, Outline};
use crate::format::parts::{Answer, ReadPiece};
use crate::transport::replay::Replay;
use crate::transport::verdict::Delivery;
use crate::transport::{JobId, Waiter};
use crate::{Error, Progress};

/// Whether this platform has an engine.
pub(crate) const EXISTS: bool = false;

pub(crate) fn running(_: Option<&Path>, _: &Deadline) -> Result<Vec<u8>, Error> {
    absent()
}

fn absent<T>() -> Result<T, Error> {
    Err(Error::Unsupported {
        reason: "the engine runs only on little-endian Linux and macOS".into(),
        remedy: "Prove on such a system, or call Plonky3's prover directly.".into(),
    })
}

pub(crate) fn prove(
    _: &dyn Call,
    _: &Outline<'_>,
    _: usize,
    _: Option<&Replay>,
    _: bool,
    _: &Deadline,
) -> Result<(Delivery, Encoded), Error> {
    absent()
}

pub(crate) fn prove_in_cluster(
    _: &Path,
    _: &dyn Call,
    _: &Outline<'_>,
    _: usize,
    _: &Deadline,
) -> Result<(Vec<u8>, Encoded), Error> {
    absent()
}

pub(crate) fn submit(
    _: &Path,
    _: &dyn Call,
    _: &Outline<'_>,
    _: usize,
    _: &str,
    _: &Deadline,
) -> Result<(JobId, Encoded), Error> {
    absent()
}

pub(crate) fn collect(_: &Path, _: &JobId, _: &Deadline) -> Result<Vec<u8>, Error> {
    absent()
}

pub(crate) fn find(_: &Path, _: &str, _: &Deadline) -> Result<JobId, Error> {
    absent()
}

pub(crate) fn progress(_: &Path, _: &JobId, _: &Deadline) -> Result<Progress, Error> {
    absent()
}

pub(crate) fn cancel(_: &Path, _: &JobId, _: &str) -> Result<(), Error> {
    absent()
}

pub(crate) fn abandon(_: &Path, _: &JobId) {}

pub(crate) fn follow(_: &Path, _: &JobId, waiter: Box<dyn Waiter>) {
    waiter.end(absent());
}

pub(crate) fn check_identity(_: &Path) -> Result<(), Error> {
    absent()
}

pub(crate) fn check_circuit(_: Option<&Path>, _: &Encoded, _: &Deadline) -> Result<u64, Error> {
    absent()
}

pub(crate) fn convert(
    _: Option<&Path>,
    _: &Encoded,
    _: &[u8],
    _: &Deadline,
) -> Result<Vec<u8>, Error> {
    absent()
}

pub(crate) fn commit(
    _: &Encoded,
    _: usize,
    _: &dyn Fn() -> Result<Vec<Vec<u32>>, Error>,
    _: &mut [&mut [u8]],
) -> Result<(), Error> {
    absent()
}

pub(crate) fn commit_lightly(
    _: Option<&Path>,
    _: &Encoded,
    _: usize,
    _: &dyn Fn() -> Result<Vec<Vec<u32>>, Error>,
    _: &ReadPiece<'_>,
    _: &Answer<'_>,
    _: &Deadline,
) -> Result<(), Error> {
    absent()
}

pub(crate) fn stop(_: impl FnOnce()) {}
