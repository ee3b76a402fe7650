//! Reads the memory in use from Linux's /proc.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::MetadataExt;

/// Returns the number in a line of a process's status, or `None` if the process has ended.
fn field(status: &str, name: &str) -> Option<u64> {
    let line = status
        .lines()
        .find_map(|line| line.strip_prefix(name)?.strip_prefix(':'))?;
    line.split_whitespace().next()?.parse().ok()
}

fn status(process: u32) -> String {
    fs::read_to_string(format!("/proc/{process}/status")).unwrap_or_default()
}

/// Returns the most bytes that a process has had resident, or `None` if it has ended.
pub fn peak(process: u32) -> Option<u64> {
    Some(field(&status(process), "VmHWM")? << 10)
}

/// Returns the most bytes that this process has had resident.
pub fn own_peak() -> Result<u64, String> {
    peak(std::process::id()).ok_or("Memory can be measured only on Linux.".into())
}

/// Returns this process and its children.
pub fn family() -> Vec<u32> {
    let own = std::process::id();
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    entries
        .filter_map(|entry| entry.file_name().to_str()?.parse().ok())
        .filter(|&process| process == own || field(&status(process), "PPid") == Some(own.into()))
        .collect()
}

/// Returns the bytes that the processes use together. Shared memory counts once.
pub fn total(processes: &[u32]) -> u64 {
    let (mut private, mut mapped) = (0, 0);
    for status in processes.iter().map(|&process| status(process)) {
        let bytes = |name| field(&status, name).unwrap_or(0) << 10;
        private += bytes("RssAnon") + bytes("RssFile");
        mapped = mapped.max(bytes("RssShmem"));
    }
    // Mapped pages are the only evidence of a shared file whose descriptors are closed.
    private + shared_files(processes).max(mapped)
}

/// Returns the bytes that are allocated to open shared-memory files, whether mapped or not.
fn shared_files(processes: &[u32]) -> u64 {
    let mut files = BTreeMap::new();
    for process in processes {
        for entry in fs::read_dir(format!("/proc/{process}/fd"))
            .into_iter()
            .flatten()
            .flatten()
        {
            let target = fs::read_link(entry.path()).unwrap_or_default();
            let target = target.to_string_lossy();
            if (target.starts_with("/memfd:") || target.starts_with("/dev/shm/"))
                && let Ok(file) = fs::metadata(entry.path())
            {
                files.insert((file.dev(), file.ino()), file.blocks() * 512);
            }
        }
    }
    files.values().sum()
}
