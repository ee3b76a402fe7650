//! Keeps the shared memory of a finished call, so that the next call need not allocate and clear its pages.

use std::fs::File;
use std::os::fd::{BorrowedFd, OwnedFd};
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

/// The engine keeps its own buffers for the same time.
const LIFETIME: Duration = Duration::from_secs(3);

/// Smaller memory is cheaper to allocate than to keep.
const MIN_BYTES: u64 = 4 << 20;

struct Kept {
    file: Option<File>,
    /// Dropping the sender ends the thread that waits for the memory to expire.
    _alive: Sender<()>,
}

impl Drop for Kept {
    /// Frees the pages, even if a forked process has inherited the descriptor.
    fn drop(&mut self) {
        if let Some(file) = &self.file {
            let _ = file.set_len(0);
        }
    }
}

/// The place for one file of shared memory.
#[derive(Default)]
pub(super) struct Spare(Arc<Mutex<Option<Kept>>>);

impl Spare {
    /// Returns a second descriptor of the memory, if the memory is worth keeping.
    pub(super) fn candidate(memory: BorrowedFd<'_>) -> Option<File> {
        let file = File::from(memory.try_clone_to_owned().ok()?);
        (file.metadata().ok()?.len() >= MIN_BYTES).then_some(file)
    }

    /// Keeps memory that the engine has returned, until it is taken or expires.
    pub(super) fn keep(&self, memory: File) {
        let (_alive, taken) = channel();
        let file = Some(memory);
        self.replace(Some(Kept { file, _alive }));
        let place = Arc::downgrade(&self.0);
        let expire = move || {
            if taken.recv_timeout(LIFETIME) == Err(RecvTimeoutError::Timeout)
                && let Some(place) = place.upgrade()
            {
                Self(place).clear();
            }
        };
        if std::thread::Builder::new().spawn(expire).is_err() {
            self.clear();
        }
    }

    /// Returns the kept memory with the given size. A small call leaves the memory to a later call.
    pub(super) fn take(&self, len: u64) -> Option<OwnedFd> {
        if len < MIN_BYTES {
            return None;
        }
        let mut kept = self.replace(None)?;
        crate::base::host::check_file_size(len).ok()?;
        kept.file.as_ref()?.set_len(len).ok()?;
        kept.file.take().map(OwnedFd::from)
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
