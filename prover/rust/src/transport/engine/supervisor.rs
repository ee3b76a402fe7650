//! Keeps one local engine for the whole process and one engine for each identity, and replaces an
//! engine that has ended.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicPtr, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::process::Engine;
use super::start::Program;
use crate::Error;
use crate::base::limits::Deadline;
use crate::base::settings;

/// The values of `RPP_NODE` and `PATH` with which an engine was started.
type Search = (Option<PathBuf>, Option<OsString>);

/// The engines by their identities.
type Engines = BTreeMap<Option<PathBuf>, (Arc<Engine>, Search)>;

struct Slot {
    owner: u32,
    engines: Mutex<Engines>,
}

/// Returns the running engine of an identity, or the local one, and starts it if there is none.
pub(crate) fn running(identity: Option<&Path>, deadline: &Deadline) -> Result<Arc<Engine>, Error> {
    let engine = launched(identity, deadline)?;
    engine.wait_for_start(deadline).map(|()| engine)
}

/// Does the same as `running`, but returns as soon as a new engine's process exists.
pub(super) fn launched(identity: Option<&Path>, deadline: &Deadline) -> Result<Arc<Engine>, Error> {
    let identity = identity.map(Path::to_owned);
    let search = (settings::binary(), std::env::var_os("PATH"));
    let mut engines = engines();
    deadline.check()?;
    let engine = match engines.get(&identity) {
        Some((engine, used)) if !engine.needs_replacement(*used != search) => Arc::clone(engine),
        previous => {
            if let Some((engine, _)) = previous {
                engine.kill();
            }
            let binary = search.0.clone();
            let program = Program { binary, identity };
            let engine =
                Engine::spawn(program.clone()).map_err(|error| program.cannot_start(error))?;
            engines.insert(program.identity, (Arc::clone(&engine), search));
            engine
        }
    };
    drop(engines);
    engine.wait_for_launch(deadline).map(|()| engine)
}

/// Reports whether an identity has an engine that serves calls.
pub(super) fn is_running(identity: &Path) -> bool {
    let identity = Some(identity.to_owned());
    (engines().get(&identity)).is_some_and(|(engine, _)| !engine.needs_replacement(false))
}

/// Stops all engines. `cancel_calls` runs under the lock, so that no running call starts a new engine.
pub(crate) fn stop(cancel_calls: impl FnOnce()) {
    let mut engines = engines();
    cancel_calls();
    let stopped = std::mem::take(&mut *engines);
    drop(engines);
    stopped.values().for_each(|(engine, _)| engine.stop());
}

fn engines() -> MutexGuard<'static, Engines> {
    slot()
        .engines
        .lock()
        .unwrap_or_else(PoisonError::into_inner)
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
            engines: Mutex::default(),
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
