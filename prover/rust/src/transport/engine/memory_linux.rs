//! Shared memory on Linux: an anonymous file, in huge pages where they suit the machine.
//!
//! With pages of 4 KiB, most of the time goes into allocating, mapping and freeing them. Huge pages
//! make those steps and the copy together about five times as fast, unless a host must provide them first.

use std::ffi::{c_int, c_void};
use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::fd::{AsFd, AsRawFd, BorrowedFd, FromRawFd, OwnedFd};
use std::os::unix::fs::FileExt;
use std::ptr::null_mut;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use super::pages::prefers_huge_pages;
use crate::base::host::check_file_size;
use crate::format::traces::Traces;

const HUGE_PAGE: usize = 2 << 20;

/// Asks Linux 6.1 or later to back a range with huge pages now. `libc` names it only for glibc.
const MADV_COLLAPSE: c_int = 25;

/// Asks Linux 5.14 or later to allocate the pages of a range now, and to report a shortage as an error.
const MADV_POPULATE_WRITE: c_int = 23;

/// So many bytes of new pages stay in the cache between their clearing and the copy.
const POPULATED_BYTES: usize = 256 << 10;

pub(super) struct SharedMemory {
    file: File,
    /// Cleared at the first refusal, because the search for a huge page can be slow.
    try_huge_pages: AtomicBool,
    /// Writing is faster than mapping small pages, but the kernel lets only one thread write to a file at a time.
    writer: Mutex<()>,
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
        let writer = self.writer.try_lock();
        if rest.is_empty()
            || (writer.is_err() && self.fill_small_pages(rest.clone(), traces).is_ok())
        {
            return Ok(());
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

        let mapping = Mapping::new(&self.file, range.clone())?;
        mapping.advise(range.clone(), MADV_COLLAPSE)?;
        mapping.copy(range, traces);
        Ok(())
    }

    fn fill_small_pages(&self, range: Range<usize>, traces: &Traces<'_>) -> io::Result<()> {
        let mapping = Mapping::new(&self.file, range.clone())?;
        for start in range.clone().step_by(POPULATED_BYTES) {
            let part = start..range.end.min(start + POPULATED_BYTES);
            mapping.advise(part.clone(), MADV_POPULATE_WRITE)?;
            mapping.copy(part, traces);
        }
        Ok(())
    }
}

/// A range of a file, which is mapped at a multiple of the size of a huge page.
pub(super) struct Mapping {
    start: *mut c_void,
    range: Range<usize>,
    /// Whether copies bypass the caches, because only a GPU is going to read them.
    streams: bool,
    _space: AddressSpace,
}

// SAFETY: A mapping belongs to no thread.
unsafe impl Send for Mapping {}
// SAFETY: The threads of a transfer write to disjoint ranges, and nothing reads the mapping.
unsafe impl Sync for Mapping {}

impl Mapping {
    /// Maps a whole file of this length, and has the kernel allocate the pages that it lacks.
    pub(super) fn whole(file: &File, len: usize) -> io::Result<Self> {
        let mapping = Self::new(file, 0..len)?;
        mapping.advise(0..len, MADV_POPULATE_WRITE)?;
        Ok(Self {
            streams: true,
            ..mapping
        })
    }

    fn new(file: &File, range: Range<usize>) -> io::Result<Self> {
        let _space = AddressSpace::reserve(range.len() + HUGE_PAGE)?;
        let start = (_space.start).map_addr(|address| address.next_multiple_of(HUGE_PAGE));
        let access = libc::PROT_READ | libc::PROT_WRITE;
        let flags = libc::MAP_SHARED | libc::MAP_FIXED;
        let offset = libc::off_t::try_from(range.start).map_err(io::Error::other)?;
        // SAFETY: The mapping replaces a part of our own reservation, to which nothing refers.
        mapped(unsafe { libc::mmap(start, range.len(), access, flags, file.as_raw_fd(), offset) })?;
        Ok(Self {
            start,
            range,
            streams: false,
            _space,
        })
    }

    /// Returns the address of a part of the file.
    fn address(&self, part: &Range<usize>) -> *mut c_void {
        assert!(self.range.start <= part.start && part.end <= self.range.end);
        self.start.wrapping_byte_add(part.start - self.range.start)
    }

    /// Has the kernel allocate the pages of a part of the file.
    fn advise(&self, part: Range<usize>, advice: c_int) -> io::Result<()> {
        // SAFETY: The part is mapped, and neither advice of this module changes its contents.
        if unsafe { libc::madvise(self.address(&part), part.len(), advice) } != 0 {
            return Err(io::Error::last_os_error());
        }
        Ok(())
    }

    pub(super) fn copy(&self, part: Range<usize>, traces: &Traces<'_>) {
        for (offset, bytes) in traces.pieces(part) {
            let target = self.address(&(offset..offset + bytes.len())).cast::<u8>();
            // SAFETY: The piece is mapped, and cannot overlap the caller's traces. No reference to the mapping exists.
            unsafe {
                let done = if self.streams {
                    stream(target, &bytes)
                } else {
                    0
                };
                let rest = &bytes[done..];
                target
                    .add(done)
                    .copy_from_nonoverlapping(rest.as_ptr(), rest.len());
            }
        }
    }
}

/// Copies a first part of the bytes without reading the target into the caches, and returns its length.
///
/// # Safety
///
/// The target must have room for the bytes, and must not overlap them.
#[cfg(target_arch = "x86_64")]
unsafe fn stream(target: *mut u8, bytes: &[u8]) -> usize {
    use std::arch::x86_64::{__m128i, _mm_loadu_si128, _mm_sfence, _mm_stream_si128};

    const VECTOR: usize = size_of::<__m128i>();
    let target = target.cast::<__m128i>();
    // Only small tables begin elsewhere.
    if !target.is_aligned() {
        return 0;
    }
    let (vectors, _) = bytes.as_chunks::<VECTOR>();
    // SAFETY: Every x86-64 CPU has these instructions. The target is aligned, and the caller guarantees the rest.
    unsafe {
        for (i, vector) in vectors.iter().enumerate() {
            _mm_stream_si128(target.add(i), _mm_loadu_si128(vector.as_ptr().cast()));
        }
        _mm_sfence();
    }
    size_of_val(vectors)
}

#[cfg(not(target_arch = "x86_64"))]
unsafe fn stream(_: *mut u8, _: &[u8]) -> usize {
    0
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
            try_huge_pages: AtomicBool::new(prefers_huge_pages()),
            writer: Mutex::new(()),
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

#[cfg(test)]
mod tests {
    use std::io::Read;

    use super::*;
    use crate::format::definition::Shape;
    use crate::format::prime::Prime;

    #[test]
    #[cfg_attr(miri, ignore = "it needs files")]
    fn every_way_of_filling_gives_the_same_file() {
        let words = Vec::from_iter(0..1_300_001);
        let shapes = [3, words.len(), 70_001].map(|width| Shape {
            log_height: 0,
            width,
            preprocessed_width: 0,
            messages: 0,
            opens_next: false,
            rows: &words[..width],
            public_values: Vec::new(),
        });
        let traces = Traces::new(Prime::BabyBear, &shapes);
        let mut expected = vec![0; traces.len()];
        for (offset, bytes) in traces.pieces(0..traces.len()) {
            expected[offset..][..bytes.len()].copy_from_slice(&bytes);
        }
        for (is_huge, has_other_writer) in
            [(false, false), (false, true), (true, false), (true, true)]
        {
            let memory = SharedMemory::new(traces.len()).unwrap();
            memory.try_huge_pages.store(is_huge, Relaxed);
            let _other_writer = has_other_writer.then(|| memory.writer.lock());
            for range in [HUGE_PAGE..traces.len(), 0..HUGE_PAGE] {
                memory.fill(range, &traces).unwrap();
            }
            let mut copied = Vec::new();
            (&memory.file).read_to_end(&mut copied).unwrap();
            assert!(copied == expected, "{is_huge}, {has_other_writer}");
        }

        let memory = SharedMemory::new(traces.len()).unwrap();
        let mapping = Mapping::whole(&memory.file, traces.len()).unwrap();
        mapping.copy(0..traces.len(), &traces);
        let mut copied = Vec::new();
        (&memory.file).read_to_end(&mut copied).unwrap();
        assert!(copied == expected);
    }
}
