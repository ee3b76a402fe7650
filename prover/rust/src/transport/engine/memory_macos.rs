//! Shared memory on macOS: a POSIX object whose name is removed at once.

use std::ffi::c_void;
use std::fs::File;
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
        Mapping::new(self.as_fd(), range.clone())?.copy(range, traces);
        Ok(())
    }
}

/// A range of an object that is mapped.
pub(super) struct Mapping {
    start: *mut c_void,
    range: Range<usize>,
}

// SAFETY: A mapping belongs to no thread.
unsafe impl Send for Mapping {}
// SAFETY: The threads of a transfer write to disjoint ranges, and nothing reads the mapping.
unsafe impl Sync for Mapping {}

impl Mapping {
    /// Maps a whole object of this length.
    pub(super) fn whole(object: &File, len: usize) -> io::Result<Self> {
        Self::new(object.as_fd(), 0..len)
    }

    fn new(object: BorrowedFd<'_>, range: Range<usize>) -> io::Result<Self> {
        let (access, offset) = (ProtFlags::READ | ProtFlags::WRITE, range.start as u64);
        // SAFETY: The kernel chooses an unused address.
        let start = unsafe {
            mmap(
                null_mut(),
                range.len(),
                access,
                MapFlags::SHARED,
                object,
                offset,
            )
        }?;
        Ok(Self { start, range })
    }

    pub(super) fn copy(&self, part: Range<usize>, traces: &Traces<'_>) {
        assert!(self.range.start <= part.start && part.end <= self.range.end);
        for (offset, bytes) in traces.pieces(part) {
            // SAFETY: The piece is mapped, and cannot overlap the caller's traces. No reference to the mapping exists.
            unsafe {
                let target = self.start.cast::<u8>().add(offset - self.range.start);
                target.copy_from_nonoverlapping(bytes.as_ptr(), bytes.len());
            }
        }
    }
}

impl Drop for Mapping {
    fn drop(&mut self) {
        // SAFETY: This value owns the range, and no reference into it exists.
        let _ = unsafe { munmap(self.start, self.range.len()) };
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
