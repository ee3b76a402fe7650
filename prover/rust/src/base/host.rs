//! Reads and changes the operating system's settings for this program.

use std::io;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Refuses a file that exceeds the process's limit, because writing it would raise SIGXFSZ.
pub(crate) fn check_file_size(len: u64) -> io::Result<()> {
    match getrlimit(Resource::Fsize).current {
        Some(limit) if len > limit => Err(io::Error::other(
            "the limit on the size of files (ulimit -f) is too low",
        )),
        _ => Ok(()),
    }
}

/// Reports whether `ulimit -v` or `ulimit -d` applies, under which a refused allocation aborts this program.
pub(crate) fn limits_mappings() -> bool {
    let limits = [Resource::As, Resource::Data].map(getrlimit);
    limits.iter().any(|limit| limit.current.is_some())
}

/// Prevents a core dump of this program, which is about to abort.
pub(crate) fn disable_core_dumps() {
    let (current, maximum) = (Some(0), Some(0));
    let _ = setrlimit(Resource::Core, Rlimit { current, maximum });
    // Linux ignores the limit if it pipes core dumps to a program.
    #[cfg(target_os = "linux")]
    let _ = rustix::process::set_dumpable_behavior(rustix::process::DumpableBehavior::NotDumpable);
}

/// Returns the allocator's free pages to the system, so that the engine can use them.
///
/// The allocator of glibc keeps freed buffers of up to 32 MiB that lie between live buffers.
pub(crate) fn return_free_memory() {
    #[cfg(all(target_os = "linux", target_env = "gnu", not(miri)))]
    // SAFETY: The function has no preconditions, and leaves all live allocations in place.
    unsafe {
        libc::malloc_trim(0);
    }
}

/// Lets the current thread run on every core that some thread of this program may use.
///
/// On Linux, a new thread or process inherits the CPU affinity of the thread that creates it.
pub(crate) fn unpin_thread() {
    #[cfg(target_os = "linux")]
    {
        // The mask has room for 8,192 cores, which is the most that Linux supports.
        type Mask = [libc::c_ulong; 8192 / libc::c_ulong::BITS as usize];
        const EMPTY: Mask = [0; size_of::<Mask>() / size_of::<libc::c_ulong>()];

        let tasks = std::fs::read_dir("/proc/self/task").into_iter().flatten();
        let threads = tasks.filter_map(|task| task.ok()?.file_name().to_str()?.parse().ok());
        let mut all = EMPTY;
        for thread in threads.chain([0, std::process::id() as libc::pid_t]) {
            let mut mask = EMPTY;
            // SAFETY: The mask has the given size. It stays empty if the thread has ended.
            unsafe { libc::sched_getaffinity(thread, size_of::<Mask>(), mask.as_mut_ptr().cast()) };
            all.iter_mut()
                .zip(mask)
                .for_each(|(all, word)| *all |= word);
        }
        // SAFETY: The mask has the given size.
        unsafe { libc::sched_setaffinity(0, size_of::<Mask>(), all.as_ptr().cast()) };
    }
}

/// Gives the current thread the priority of the main thread. Raising a priority can need privileges.
pub(crate) fn take_main_priority() -> io::Result<()> {
    #[cfg(target_os = "linux")]
    {
        use rustix::process::{getpid, getpriority_process, setpriority_process};

        if let [Ok(main), Ok(own)] = [Some(getpid()), None].map(getpriority_process)
            && main != own
        {
            setpriority_process(None, main)?;
        }
        // SAFETY: The only pointer refers to parameters for which all zeros are valid.
        let refused = unsafe {
            libc::sched_getscheduler(libc::getpid()) == libc::SCHED_OTHER
                && libc::sched_getscheduler(0) != libc::SCHED_OTHER
                && libc::sched_setscheduler(0, libc::SCHED_OTHER, &std::mem::zeroed()) != 0
        };
        if refused {
            return Err(io::Error::last_os_error());
        }
    }
    Ok(())
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use rustix::process::{DumpableBehavior, dumpable_behavior};

    use super::*;

    #[test]
    fn core_dumps_are_disabled_for_files_and_pipes() {
        disable_core_dumps();
        assert_eq!(getrlimit(Resource::Core).maximum, Some(0));
        assert_eq!(dumpable_behavior(), Ok(DumpableBehavior::NotDumpable));
    }
}
