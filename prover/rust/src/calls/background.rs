//! Runs the short blocking steps of jobs, so that a future or a destructor need not block.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::base::panics::guarded;

/// The steps download and verify proofs, so they wait for the network as well as for a CPU.
const MAX_THREADS: usize = 8;

struct Pool {
    /// A forked process inherits the queue and the count, but none of the threads.
    owner: u32,
    threads: usize,
    queue: VecDeque<Box<dyn FnOnce() + Send>>,
}

fn pool() -> MutexGuard<'static, Pool> {
    static POOL: Mutex<Pool> = Mutex::new(Pool {
        owner: 0,
        threads: 0,
        queue: VecDeque::new(),
    });
    let mut pool = POOL.lock().unwrap_or_else(PoisonError::into_inner);
    if pool.owner != std::process::id() {
        pool.owner = std::process::id();
        pool.threads = 0;
        std::mem::forget(std::mem::take(&mut pool.queue));
    }
    pool
}

/// Runs a step on another thread, or on this thread if the system refuses another.
pub(super) fn run(step: impl FnOnce() + Send + 'static) {
    let mut pool = pool();
    pool.queue.push_back(Box::new(step));
    if pool.threads == MAX_THREADS {
        return;
    }
    pool.threads += 1;
    drop(pool);
    let thread = std::thread::Builder::new().name("rpp-p3 jobs".into());
    if thread.spawn(work).is_err() {
        work();
    }
}

/// Runs steps until the queue is empty.
fn work() {
    loop {
        let mut pool = pool();
        let Some(step) = pool.queue.pop_front() else {
            pool.threads -= 1;
            return;
        };
        drop(pool);
        // The program's waker may panic, and the other jobs still need this thread.
        let _ = guarded(step);
    }
}
