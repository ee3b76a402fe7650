//! Decides whether shared memory gets huge pages, by the rule of the engine in `prover/platform/memory/pages_linux.go`.

use std::fs;
use std::path::Path;
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use crate::base::settings;

/// The first use of a present page costs at least this much where a hypervisor shadows the page tables.
const DEAR_PAGE: Duration = Duration::from_micros(1);

/// Reports whether huge pages are expected to be faster than small pages.
pub(super) fn prefers_huge_pages() -> bool {
    static SUITS_MACHINE: LazyLock<bool> = LazyLock::new(|| {
        owns_memory(Path::new("/sys")) || page_cost().is_some_and(|cost| cost > DEAR_PAGE)
    });
    settings::huge_pages().unwrap_or_else(|| *SUITS_MACHINE)
}

/// Reports whether sysfs shows that the machine keeps its free memory.
///
/// A virtual machine whose balloon reports free pages returns its free huge pages to the host, and must fetch them again.
fn owns_memory(sys: &Path) -> bool {
    /// The position of `VIRTIO_BALLOON_F_REPORTING` among the features of a device.
    const FREE_PAGE_REPORTING: usize = 5;
    let entries = |driver| {
        fs::read_dir(sys.join(driver))
            .into_iter()
            .flatten()
            .flatten()
    };
    let name = |entry: &fs::DirEntry| entry.file_name().to_string_lossy().into_owned();
    let has_hyper_v =
        entries("bus/vmbus/drivers/hv_balloon").any(|entry| name(&entry).contains('-'));
    let mut balloons = entries("bus/virtio/drivers/virtio_balloon")
        .filter(|entry| name(entry).starts_with("virtio"))
        .map(|entry| fs::read(entry.path().join("features")).unwrap_or_default());
    sys.join("bus").is_dir()
        && !has_hyper_v
        && balloons.all(|features| features.get(FREE_PAGE_REPORTING) == Some(&b'0'))
}

/// Measures the first use of pages that are present, as the least of a few tries.
fn page_cost() -> Option<Duration> {
    const PAGES: usize = 64;
    const TRIES: usize = 4;
    // SAFETY: The function has no preconditions.
    let page = usize::try_from(unsafe { libc::sysconf(libc::_SC_PAGESIZE) }).ok()?;
    let (len, access) = (TRIES * PAGES * page, libc::PROT_READ | libc::PROT_WRITE);
    let flags = libc::MAP_PRIVATE | libc::MAP_ANONYMOUS | libc::MAP_POPULATE;
    // SAFETY: The kernel chooses an unused address.
    let start = unsafe { libc::mmap(std::ptr::null_mut(), len, access, flags, -1, 0) };
    (start != libc::MAP_FAILED).then_some(())?;
    let try_pages = |first: usize| {
        let began = Instant::now();
        for index in first..first + PAGES {
            // SAFETY: The byte lies in the mapping above.
            unsafe { start.cast::<u8>().add(index * page).write_volatile(1) };
        }
        began.elapsed() / PAGES as u32
    };
    let least = (0..TRIES * PAGES).step_by(PAGES).map(try_pages).min();
    // SAFETY: Nothing else refers to the mapping.
    unsafe { libc::munmap(start, len) };
    least
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg_attr(miri, ignore = "it needs files")]
    fn only_a_balloon_that_reports_free_pages_takes_the_memory() {
        let virtio = "bus/virtio/drivers/virtio_balloon";
        let hyper_v = "bus/vmbus/drivers/hv_balloon";
        let cases = [
            (virtio, "module/features", "", true),
            (virtio, "virtio0/features", "1110100000", true),
            (virtio, "virtio0/features", "0000010000", false),
            (virtio, "virtio3/features", "", false),
            (hyper_v, "module/version", "", true),
            (hyper_v, "1eccfd72-4b41/device", "", false),
        ];
        let sys = std::env::temp_dir().join(format!("rpp-p3-sysfs-{}", std::process::id()));
        for (driver, file, contents, owns) in cases {
            let file = sys.join(driver).join(file);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(&file, contents).unwrap();
            let found = owns_memory(&sys);
            fs::remove_dir_all(&sys).unwrap();
            assert_eq!(found, owns, "{}", file.display());
        }
    }
}
