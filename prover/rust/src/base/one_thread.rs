//! Runs work in a rayon pool of one thread.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::{mem, thread};

use rayon_core::ThreadPoolBuilder;

/// The caller's pool may have large stacks for a deep AIR, and does not reveal their size.
const STACK_BYTES: usize = 256 << 20;

/// Work that does not panic. Rayon accepts it, although it need not be `Send`.
struct Job<'a>(&'a mut dyn FnMut());

// SAFETY: A job stays on its thread, unless the caller of `run` has allowed it to move.
unsafe impl Send for Job<'_> {}

impl Job<'_> {
    fn call(self) {
        (self.0)();
    }
}

/// Reports whether this thread belongs to a rayon pool.
pub(crate) fn is_in_pool() -> bool {
    rayon_core::current_thread_index().is_some()
}

/// Runs the work on the calling thread, which joins a new pool meanwhile. A thread cannot belong to
/// two pools, so work from inside a pool runs on a new thread, and panics if that cannot start.
///
/// # Safety
///
/// If [`is_in_pool`] is true, the work and its result must be safe to send to another thread.
pub(crate) unsafe fn run<R>(work: impl FnOnce() -> R) -> R {
    let (mut work, mut result) = (Some(AssertUnwindSafe(work)), None);
    let job = Job(&mut || result = work.take().map(catch_unwind));
    if is_in_pool() {
        on_new_thread(job);
    } else {
        on_this_thread(job);
    }
    let result = result.expect("a pool runs its jobs before it ends");
    result.unwrap_or_else(|payload| resume_unwind(payload))
}

/// Unlike `ThreadPool::install`, this steals no further calls while it waits. They would all need memory at once.
fn on_new_thread(job: Job<'_>) {
    thread::scope(|scope| {
        thread::Builder::new()
            .stack_size(STACK_BYTES)
            .spawn_scoped(scope, || on_this_thread(job))
            .expect("rpp-p3: the system cannot start a thread for Plonky3's prover");
    });
}

fn on_this_thread(job: Job<'_>) {
    let mut member = None;
    let builder = ThreadPoolBuilder::new().spawn_handler(|thread| {
        member = Some(thread);
        Ok(())
    });
    let pool = builder.num_threads(1).build();
    let (pool, member) = pool.ok().zip(member).expect("the handler cannot fail");
    // SAFETY: Only the pool's one member can call the job, and the member ends within this function.
    let job = unsafe { mem::transmute::<Job<'_>, Job<'static>>(job) };
    pool.spawn(|| job.call());
    drop(pool);
    member.run();
}

#[cfg(all(test, not(miri)))]
mod tests {
    use rayon_core::current_num_threads;

    use super::*;

    fn run_sendable<R: Send>(work: impl FnOnce() -> R + Send) -> R {
        // SAFETY: Both types are `Send`.
        unsafe { run(work) }
    }

    #[test]
    fn the_calling_thread_joins_the_pool_only_for_the_work() {
        for _ in 0..2 {
            let seen = run_sendable(|| (thread::current().id(), current_num_threads()));
            assert_eq!(seen, (thread::current().id(), 1));
            assert!(!is_in_pool());
        }
    }

    #[test]
    fn work_leaves_a_larger_pool() {
        let pool = ThreadPoolBuilder::new().num_threads(4).build().unwrap();
        assert_eq!(pool.install(|| run_sendable(current_num_threads)), 1);
    }

    #[test]
    fn a_panic_reaches_the_caller() {
        let payload = catch_unwind(|| run_sendable(|| std::panic::panic_any(7))).unwrap_err();
        assert_eq!(payload.downcast_ref(), Some(&7));
        assert!(!is_in_pool());
    }
}
