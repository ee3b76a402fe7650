//! Keeps the shared memory of a finished call, so that the next call need not allocate and clear its pages.
//!
//! After a proof on a GPU, the engine pins these pages, so the memory should keep its size. It then stays mapped too.

use std::fs::File;
use std::os::fd::BorrowedFd;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use super::memory::Mapping;

/// The engine keeps its own buffers for the same time.
const LIFETIME: Duration = Duration::from_secs(3);

/// The engine keeps the memory of a GPU's proof for the same time, which is longer because pinning is slow.
const GPU_LIFETIME: Duration = Duration::from_secs(30);

/// Smaller memory is cheaper to allocate than to keep.
const MIN_BYTES: u64 = 4 << 20;

/// The memory of a GPU's proof keeps its size for traces that need at least this fraction of it.
const LEAST_SHARE: u64 = 8;

/// Shared memory that may serve several calls.
pub(super) struct Reusable {
    pub file: File,
    /// Covers the whole file.
    pub mapping: Option<Arc<Mapping>>,
}

impl Reusable {
    /// Returns a second descriptor of the memory, if the memory is worth keeping. Only an engine on Linux returns memory.
    pub(super) fn of(memory: BorrowedFd<'_>, mapping: Option<Arc<Mapping>>) -> Option<Self> {
        cfg!(target_os = "linux").then_some(())?;
        let file = File::from(memory.try_clone_to_owned().ok()?);
        (file.metadata().ok()?.len() >= MIN_BYTES).then_some(Self { file, mapping })
    }
}

struct Kept {
    memory: Option<Reusable>,
    has_served_gpu: bool,
    /// Dropping the sender ends the thread that waits for the memory to expire.
    _alive: Sender<()>,
}

impl Drop for Kept {
    /// Frees the pages, even if a forked process has inherited the descriptor.
    fn drop(&mut self) {
        if let Some(memory) = &self.memory {
            let _ = memory.file.set_len(0);
        }
    }
}

/// The place for one file of shared memory.
#[derive(Default)]
pub(super) struct Spare(Arc<Mutex<Option<Kept>>>);

impl Spare {
    /// Keeps memory that the engine has returned, until it is taken or expires.
    pub(super) fn keep(&self, mut memory: Reusable, has_served_gpu: bool) {
        // On the CPU, the engine may have freed some pages. Only a system call may allocate them again.
        memory.mapping.take_if(|_| !has_served_gpu);
        let (_alive, taken) = channel();
        self.replace(Some(Kept {
            memory: Some(memory),
            has_served_gpu,
            _alive,
        }));
        let place = Arc::downgrade(&self.0);
        let lifetime = if has_served_gpu {
            GPU_LIFETIME
        } else {
            LIFETIME
        };
        let expire = move || {
            if taken.recv_timeout(lifetime) == Err(RecvTimeoutError::Timeout)
                && let Some(place) = place.upgrade()
            {
                Self(place).clear();
            }
        };
        if std::thread::Builder::new().spawn(expire).is_err() {
            self.clear();
        }
    }

    /// Returns the kept memory with at least the given size. A small call leaves the memory to a later call.
    pub(super) fn take(&self, len: u64) -> Option<Reusable> {
        if len < MIN_BYTES {
            return None;
        }
        let mut kept = self.replace(None)?;
        let memory = kept.memory.as_mut()?;
        let size = memory.file.metadata().ok()?.len();
        if !kept.has_served_gpu || !(size / LEAST_SHARE..=size).contains(&len) {
            memory.mapping = None;
            crate::base::host::check_file_size(len).ok()?;
            memory.file.set_len(len).ok()?;
        } else if memory.mapping.is_none() {
            memory.mapping = Mapping::whole(&memory.file, size as usize)
                .ok()
                .map(Arc::new);
        }
        kept.memory.take()
    }

    /// Frees the kept memory.
    pub(super) fn clear(&self) {
        self.replace(None);
    }

    fn replace(&self, new: Option<Kept>) -> Option<Kept> {
        let mut place = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        std::mem::replace(&mut place, new)
    }
}
