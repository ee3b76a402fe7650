//! Shared memory on macOS: a POSIX object whose name is removed at once.

use std::io;
use std::ops::Range;
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::ptr::null_mut;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

use rustix::fs::{Mode, ftruncate};
use rustix::io::Errno;
use rustix::mm::{MapFlags, ProtFlags, mmap, munmap};
use rustix::shm;

use crate::format::traces::Traces;

pub(super) struct SharedMemory(OwnedFd);

impl SharedMemory {
    pub(super) fn new(len: usize) -> io::Result<Self> {
        static OBJECTS: AtomicU32 = AtomicU32::new(0);

        let flags = shm::OFlags::CREATE | shm::OFlags::EXCL | shm::OFlags::RDWR;
        loop {
            // A name has at most 31 bytes.
            let name = format!(
                "/rpp-p3-{:x}-{:x}",
                std::process::id(),
                OBJECTS.fetch_add(1, Relaxed)
            );
            // `shm_open` sets the flag that closes the descriptor on `exec`.
            let object = match shm::open(&name, flags, Mode::RUSR | Mode::WUSR) {
                Err(Errno::EXIST) => continue,
                object => object?,
            };
            shm::unlink(&name)?;
            ftruncate(&object, len as u64)?;
            return Ok(Self(object));
        }
    }

    /// Copies a range of the traces, which starts at a multiple of the size of a page.
    ///
    /// These objects cannot be written with `pwrite`. They are backed like the heap and have no
    /// quota of their own, so a store into the mapping raises no SIGBUS.
    pub(super) fn fill(&self, range: Range<usize>, traces: &Traces<'_>) -> io::Result<()> {
        let (len, access) = (range.len(), ProtFlags::READ | ProtFlags::WRITE);
        // SAFETY: The kernel chooses an unused address.
        let start = unsafe {
            mmap(
                null_mut(),
                len,
                access,
                MapFlags::SHARED,
                &self.0,
                range.start as u64,
            )
        }?;
        for (offset, bytes) in traces.pieces(range.clone()) {
            // SAFETY: The piece lies in `range`, which is mapped at `start` and cannot overlap the
            // caller's traces. No reference to the mapping exists.
            unsafe {
                let target = start.cast::<u8>().add(offset - range.start);
                target.copy_from_nonoverlapping(bytes.as_ptr(), bytes.len());
            }
        }
        // SAFETY: This is the mapping above, and no reference into it exists.
        Ok(unsafe { munmap(start, len) }?)
    }
}

impl AsFd for SharedMemory {
    fn as_fd(&self) -> BorrowedFd<'_> {
        self.0.as_fd()
    }
}

impl From<OwnedFd> for SharedMemory {
    fn from(memory: OwnedFd) -> Self {
        Self(memory)
    }
}

impl From<SharedMemory> for OwnedFd {
    fn from(memory: SharedMemory) -> Self {
        memory.0
    }
}
