//! Copies the traces into shared memory on several threads.

use std::io;
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::{AcqRel, Relaxed};
use std::sync::{Arc, OnceLock};

use super::connection::Connection;
use super::memory::{Mapping, SharedMemory};
use super::spare::{Reusable, Spare};
use crate::Error;
use crate::format::prime::Prime;
use crate::format::traces::Traces;

/// A thread copies this many bytes at a time. It is a multiple of the size of a huge page.
const WINDOW: usize = 4 << 20;

/// A copy of so many bytes takes longer than starting a thread for it.
const HELPER_BYTES: usize = 1 << 20;

/// More threads than this only wait for the kernel, which allocates and maps the pages.
const MAX_THREADS: usize = 8;

/// The shared memory of one request.
pub(super) enum Memory<'a> {
    Filled(OwnedFd),
    /// The memory is filled, and the engine has received it with an outline on this connection.
    Outlined(Connection<'a>),
    Deferred(Transfer<'a>),
}

/// A copy that has not begun. Its shared memory has the final size.
pub(super) struct Transfer<'a> {
    memory: SharedMemory,
    /// Covers memory that all cores can fill without the kernel.
    mapping: Option<Arc<Mapping>>,
    traces: &'a Traces<'a>,
    threads: usize,
}

impl AsFd for Transfer<'_> {
    fn as_fd(&self) -> BorrowedFd<'_> {
        self.memory.as_fd()
    }
}

fn refused(len: usize, error: &io::Error) -> Error {
    Error::too_large(format!(
        "{len} bytes of shared memory cannot be allocated: {error}"
    ))
}

/// Returns the shared memory of a request that has no traces.
pub(super) fn without_traces() -> Result<OwnedFd, Error> {
    Transfer::new(&Traces::new(Prime::KoalaBear, &[]), 1)?.copy()
}

impl<'a> Transfer<'a> {
    pub(super) fn new(traces: &'a Traces<'a>, threads: usize) -> Result<Self, Error> {
        let len = traces.len();
        let memory = SharedMemory::new(len).map_err(|error| refused(len, &error))?;
        Ok(Self {
            memory,
            mapping: None,
            traces,
            threads,
        })
    }

    /// Is like `new`, but takes the memory of an earlier call if there is any. It also returns the memory for a later call.
    pub(super) fn reusing(
        spare: &Spare,
        traces: &'a Traces<'a>,
        threads: usize,
    ) -> Result<(Self, Option<Reusable>), Error> {
        let transfer = match spare.take(traces.len() as u64) {
            Some(Reusable { file, mapping }) => Self {
                memory: OwnedFd::from(file).into(),
                mapping,
                traces,
                threads,
            },
            None => Self::new(traces, threads)?,
        };
        let reusable = Reusable::of(transfer.as_fd(), transfer.mapping.clone());
        Ok((transfer, reusable))
    }

    pub(super) fn len(&self) -> usize {
        self.traces.len()
    }

    pub(super) fn copy(self) -> Result<OwnedFd, Error> {
        self.copy_during(|| Ok(()), &|_| ())
            .map(|(memory, ())| memory)
    }

    /// Copies the traces while this thread does other work, and returns the memory and that result.
    /// The thread that ends the copy passes the memory to `filled`, even if the work has not ended.
    ///
    /// The work stays on this thread, so it needs neither `Send` nor `Sync`. The copying threads are
    /// not rayon's: waiting for those could make this thread run another job of the caller's pool.
    /// That job could make a call that waits forever for the memory that this call has reserved.
    pub(super) fn copy_during<T>(
        self,
        work: impl FnOnce() -> Result<T, Error>,
        filled: &(dyn Fn(BorrowedFd<'_>) + Sync),
    ) -> Result<(OwnedFd, T), Error> {
        let Self {
            memory,
            mapping,
            traces,
            threads,
        } = self;
        let len = traces.len();
        let windows = len.div_ceil(WINDOW);
        let next = AtomicUsize::new(0);
        let copied = AtomicUsize::new(0);
        let failure = OnceLock::new();
        let cancel = || next.store(windows, Relaxed);
        let fill = |range| match &mapping {
            Some(mapping) => {
                mapping.copy(range, traces);
                Ok(())
            }
            None => memory.fill(range, traces),
        };
        let most_threads = mapping.as_ref().map_or(MAX_THREADS, |_| threads);
        let copy = || {
            let claims = std::iter::repeat_with(|| next.fetch_add(1, Relaxed));
            for window in claims.take_while(|&window| window < windows) {
                let range = window * WINDOW..len.min((window + 1) * WINDOW);
                if let Err(error) = fill(range) {
                    let _ = failure.set(error);
                    cancel();
                } else if copied.fetch_add(1, AcqRel) + 1 == windows {
                    filled(memory.as_fd());
                }
            }
        };

        let mut span = None;
        let result = std::thread::scope(|scope| {
            for _ in 1..threads
                .min(most_threads)
                .min(len.div_ceil(HELPER_BYTES))
                .min(windows + 1)
            {
                // If a thread cannot be started, the others do its share.
                let _ = std::thread::Builder::new().spawn_scoped(scope, copy);
            }
            let result = work().inspect_err(|_| cancel());
            span = Some(tracing::info_span!("copy", bytes = len).entered());
            copy();
            result
        })?;
        match failure.into_inner() {
            Some(error) => Err(refused(len, &error)),
            None => Ok((memory.into(), result)),
        }
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::fs::File;
    use std::io::Read;

    use super::*;
    use crate::format::definition::Shape;
    use crate::format::prime::Prime;

    #[test]
    fn every_byte_arrives_and_every_cell_is_reduced() {
        let mut words: Vec<u32> = (0..3_000_002).collect();
        let mut reduced = words.clone();
        for low in [2, 69_998, 1 << 20, 3_000_000] {
            (words[low + 1], reduced[low + 1]) = (u32::MAX, 0);
            reduced[low] -= 1;
        }
        let traces = |prime, words| {
            let words: &[u32] = words;
            let shapes = [6, words.len(), 70_000, 900_000].map(|width| Shape {
                log_height: 0,
                width,
                preprocessed_width: 0,
                messages: 0,
                opens_next: false,
                rows: &words[..width],
                public_values: Vec::new(),
            });
            Traces::new(prime, &shapes)
        };
        for (prime, held) in [(Prime::BabyBear, &reduced), (Prime::Goldilocks, &words)] {
            let (traces, reduced) = (traces(prime, held), traces(prime, &reduced));
            let mut expected = vec![0; traces.len()];
            for (offset, bytes) in reduced.pieces(0..traces.len()) {
                expected[offset..][..bytes.len()].copy_from_slice(&bytes);
            }
            for threads in [1, 3] {
                let memory = Transfer::new(&traces, threads).unwrap().copy().unwrap();
                let mut copied = Vec::new();
                File::from(memory).read_to_end(&mut copied).unwrap();
                assert!(copied == expected);
            }
        }
    }
}
