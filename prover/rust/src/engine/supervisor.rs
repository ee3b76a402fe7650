//! Keeps one local engine for the whole process and one engine for each identity, and replaces an
//! engine that has ended.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicPtr, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use super::process::Engine;
use crate::{Error, settings};

/// After a failed start, the next attempt waits this long.
const PAUSE: Duration = Duration::from_secs(1);

/// The pause grows by this multiple of the failed attempt's time, because a wrong binary can hang.
const PAUSE_FACTOR: u32 = 50;

enum State {
    New,
    Started(Arc<Engine>),
    Failed {
        error: Error,
        search: Search,
        until: Instant,
    },
}

/// The values of `RPP_NODE` and `PATH`.
type Search = [Option<OsString>; 2];

struct Slot {
    owner: u32,
    states: Mutex<BTreeMap<Option<PathBuf>, State>>,
}

/// Returns the running engine of an identity, or the local one, and starts it if there is none.
pub(crate) fn running(identity: Option<&Path>) -> Result<Arc<Engine>, Error> {
    // Other threads wait here during a start. No rayon work and no user code runs under the lock.
    let mut states = slot().states.lock().unwrap_or_else(PoisonError::into_inner);
    let state = states
        .entry(identity.map(Path::to_owned))
        .or_insert(State::New);
    if let State::Started(engine) = &*state
        && engine.is_usable()
    {
        return Ok(Arc::clone(engine));
    }

    let search = ["RPP_NODE", "PATH"].map(settings::variable);
    let now = Instant::now();
    if let State::Failed {
        error,
        search: failed,
        until,
    } = &*state
        && *failed == search
        && now < *until
    {
        return Err(error.clone());
    }

    let started = Engine::start(search[0].as_deref(), identity);
    *state = match &started {
        Ok(engine) => State::Started(Arc::clone(engine)),
        Err(error) => {
            let until = Instant::now() + PAUSE + now.elapsed() * PAUSE_FACTOR;
            State::Failed {
                error: error.clone(),
                search,
                until,
            }
        }
    };
    started
}

/// Returns the slot of this process.
///
/// A forked process inherits a slot whose engine is not its child and whose lock may be held
/// forever. It leaves that slot alone and makes its own.
fn slot() -> &'static Slot {
    static SLOT: AtomicPtr<Slot> = AtomicPtr::new(std::ptr::null_mut());

    let owner = std::process::id();
    loop {
        let current = SLOT.load(Ordering::Acquire);
        // SAFETY: The pointer is null or comes from `Box::into_raw`, and no slot is ever freed.
        if let Some(slot) = unsafe { current.as_ref() }
            && slot.owner == owner
        {
            return slot;
        }
        let new = Box::into_raw(Box::new(Slot {
            owner,
            states: Mutex::default(),
        }));
        if SLOT
            .compare_exchange(current, new, Ordering::AcqRel, Ordering::Acquire)
            .is_err()
        {
            // SAFETY: Another thread was first, so nobody else has seen this slot.
            drop(unsafe { Box::from_raw(new) });
        }
    }
}
