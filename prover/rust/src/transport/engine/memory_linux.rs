//! Shared memory on Linux: an anonymous file, in huge pages where the kernel has them.
//!
//! With pages of 4 KiB, most of the time goes into allocating, mapping and freeing them. Huge pages
//! make those steps and the copy together about five times as fast.

use std::ffi::{c_int, c_void};
use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::fd::{AsFd, AsRawFd, BorrowedFd, FromRawFd, OwnedFd};
use std::os::unix::fs::FileExt;
use std::ptr::null_mut;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use crate::base::host::check_file_size;
use crate::format::traces::Traces;

const HUGE_PAGE: usize = 2 << 20;

/// Asks Linux 6.1 or later to back a range with huge pages now. `libc` names it only for glibc.
const MADV_COLLAPSE: c_int = 25;

pub(super) struct SharedMemory {
    file: File,
    /// Cleared at the first refusal, because the search for a huge page can be slow.
    try_huge_pages: AtomicBool,
}

impl SharedMemory {
    pub(super) fn new(len: usize) -> io::Result<Self> {
        check_file_size(len as u64)?;
        // SAFETY: The name ends with a zero byte. Older versions of glibc have no function for this call.
        let descriptor = unsafe {
            libc::syscall(
                libc::SYS_memfd_create,
                c"rpp-p3 traces".as_ptr(),
                libc::MFD_CLOEXEC,
            )
        };
        if descriptor < 0 {
            return Err(io::Error::last_os_error());
        }
        // SAFETY: The descriptor is new, and nothing else owns it.
        let file = unsafe { File::from_raw_fd(descriptor as c_int) };
        file.set_len(len as u64)?;
        Ok(OwnedFd::from(file).into())
    }

    /// Copies a range of the traces, which starts at a multiple of the size of a huge page.
    ///
    /// Every page is allocated by a system call, so a shortage is an error and never a SIGBUS.
    pub(super) fn fill(&self, range: Range<usize>, traces: &Traces<'_>) -> io::Result<()> {
        let mut rest = range.clone();
        let whole = range.start..range.end - range.len() % HUGE_PAGE;
        if !whole.is_empty() && self.try_huge_pages.load(Relaxed) {
            match self.fill_huge_pages(whole.clone(), traces) {
                Ok(()) => rest.start = whole.end,
                Err(_) => self.try_huge_pages.store(false, Relaxed),
            }
        }
        traces
            .pieces(rest)
            .try_for_each(|(offset, bytes)| self.file.write_all_at(&bytes, offset as u64))
    }

    fn fill_huge_pages(&self, range: Range<usize>, traces: &Traces<'_>) -> io::Result<()> {
        // The kernel does not collapse a range without any page.
        for offset in range.clone().step_by(HUGE_PAGE) {
            self.file.write_all_at(&[0], offset as u64)?;
        }

        let space = AddressSpace::reserve(range.len() + HUGE_PAGE)?;
        let start = space
            .start
            .map_addr(|address| address.next_multiple_of(HUGE_PAGE));
        let (access, flags) = (
            libc::PROT_READ | libc::PROT_WRITE,
            libc::MAP_SHARED | libc::MAP_FIXED,
        );
        let offset = libc::off_t::try_from(range.start).map_err(io::Error::other)?;
        // SAFETY: The mapping replaces a part of our own reservation, to which nothing refers.
        mapped(unsafe {
            libc::mmap(
                start,
                range.len(),
                access,
                flags,
                self.file.as_raw_fd(),
                offset,
            )
        })?;
        // SAFETY: The range is the mapping above, and the advice does not change its contents.
        if unsafe { libc::madvise(start, range.len(), MADV_COLLAPSE) } != 0 {
            return Err(io::Error::last_os_error());
        }

        for (offset, bytes) in traces.pieces(range.clone()) {
            // SAFETY: The piece lies in `range`, which is mapped at `start` and cannot overlap the
            // caller's traces. No reference to the mapping exists.
            unsafe {
                let target = start.cast::<u8>().add(offset - range.start);
                target.copy_from_nonoverlapping(bytes.as_ptr(), bytes.len());
            }
        }
        Ok(())
    }
}

impl AsFd for SharedMemory {
    fn as_fd(&self) -> BorrowedFd<'_> {
        self.file.as_fd()
    }
}

impl From<OwnedFd> for SharedMemory {
    fn from(memory: OwnedFd) -> Self {
        Self {
            file: memory.into(),
            try_huge_pages: AtomicBool::new(true),
        }
    }
}

impl From<SharedMemory> for OwnedFd {
    fn from(memory: SharedMemory) -> Self {
        memory.file.into()
    }
}

/// Returns the address that `mmap` has returned, or its error.
fn mapped(start: *mut c_void) -> io::Result<*mut c_void> {
    if start == libc::MAP_FAILED {
        return Err(io::Error::last_os_error());
    }
    Ok(start)
}

/// A range of addresses, which is unmapped on drop together with whatever was mapped into it.
struct AddressSpace {
    start: *mut c_void,
    len: usize,
}

impl AddressSpace {
    fn reserve(len: usize) -> io::Result<Self> {
        let flags = libc::MAP_PRIVATE | libc::MAP_ANONYMOUS;
        // SAFETY: The kernel chooses an unused address.
        let start = mapped(unsafe { libc::mmap(null_mut(), len, libc::PROT_NONE, flags, -1, 0) })?;
        Ok(Self { start, len })
    }
}

impl Drop for AddressSpace {
    fn drop(&mut self) {
        // SAFETY: This value owns the range, and no reference into it exists.
        unsafe { libc::munmap(self.start, self.len) };
    }
}
