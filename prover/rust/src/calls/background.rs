//! Runs the short blocking steps of jobs, so that a future or a destructor need not block.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::base::panics::guarded;

const MAX_THREADS: usize = 8;

/// Downloads and verifies proofs, which waits for the network as well as for a CPU.
pub(super) static PROOFS: Pool = Pool::new();

/// Makes the short requests that begin a wait or abandon a job. They must not wait behind downloads.
pub(super) static REQUESTS: Pool = Pool::new();

/// A queue of steps, whose threads exist only while it has work.
pub(super) struct Pool(Mutex<State>);

struct State {
    /// A forked process inherits the queue and the count, but none of the threads.
    owner: u32,
    threads: usize,
    queue: VecDeque<Box<dyn FnOnce() + Send>>,
}

impl Pool {
    const fn new() -> Self {
        Self(Mutex::new(State {
            owner: 0,
            threads: 0,
            queue: VecDeque::new(),
        }))
    }

    fn state(&self) -> MutexGuard<'_, State> {
        let mut state = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if state.owner != std::process::id() {
            state.owner = std::process::id();
            state.threads = 0;
            std::mem::forget(std::mem::take(&mut state.queue));
        }
        state
    }

    /// Runs a step on another thread, or on this thread if the system refuses another.
    pub(super) fn run(&'static self, step: impl FnOnce() + Send + 'static) {
        let mut state = self.state();
        state.queue.push_back(Box::new(step));
        if state.threads == MAX_THREADS {
            return;
        }
        state.threads += 1;
        drop(state);
        let thread = std::thread::Builder::new().name("rpp-p3 jobs".into());
        if thread.spawn(|| self.work()).is_err() {
            self.work();
        }
    }

    /// Runs steps until the queue is empty.
    fn work(&self) {
        loop {
            let mut state = self.state();
            let Some(step) = state.queue.pop_front() else {
                state.threads -= 1;
                return;
            };
            drop(state);
            // The program's waker may panic, and the other jobs still need this thread.
            let _ = guarded(step);
        }
    }
}
