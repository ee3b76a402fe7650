//! Frees large values on another thread.

use std::cell::RefCell;

type Values = Vec<Box<dyn Send>>;

thread_local! {
    /// The values that wait for the end of this thread's `Postponement`, while it has one.
    static POSTPONED: RefCell<Option<Values>> = const { RefCell::new(None) };
}

/// Frees a trace that the caller gave away. The caller need not wait for a large one.
pub(crate) fn release<T: Send + 'static>(values: Vec<T>) {
    const LARGE_BYTES: usize = 32 << 20;
    if size_of_val(&values[..]) >= LARGE_BYTES {
        drop_elsewhere(values);
    }
}

/// Drops a value on a new thread, or here if no thread can be started.
pub(crate) fn drop_elsewhere(value: impl Send + 'static) {
    let mut value = Some(value);
    // A call from the destructor of another thread-local value may find this one destroyed.
    let _ = POSTPONED.try_with(|postponed| {
        if let Some(values) = &mut *postponed.borrow_mut() {
            values.push(Box::new(value.take()));
        }
    });
    if value.is_some() {
        let _ = std::thread::Builder::new().spawn(move || drop(value));
    }
}

/// Holds back what this thread gives to `drop_elsewhere`, until it is dropped itself.
///
/// While another thread frees this thread's small objects, glibc merges them in each large allocation of this thread.
pub(crate) struct Postponement {
    outer: Option<Values>,
}

impl Postponement {
    pub(crate) fn begin() -> Self {
        let outer = POSTPONED.try_with(|postponed| postponed.replace(Some(Vec::new())));
        Self {
            outer: outer.ok().flatten(),
        }
    }
}

impl Drop for Postponement {
    fn drop(&mut self) {
        if let Ok(Some(values)) =
            POSTPONED.try_with(|postponed| postponed.replace(self.outer.take()))
            && !values.is_empty()
        {
            drop_elsewhere(values);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::{TryRecvError, channel};

    use super::*;

    #[test]
    fn a_value_lives_until_the_outermost_postponement_ends() {
        let (value, watcher) = channel::<()>();
        let (outer, inner) = (Postponement::begin(), Postponement::begin());
        drop_elsewhere(value);
        drop(inner);
        let (later, later_watcher) = channel::<()>();
        std::thread::spawn(|| drop_elsewhere(later));
        assert!(later_watcher.recv().is_err());
        assert_eq!(watcher.try_recv(), Err(TryRecvError::Empty));
        drop(outer);
        assert!(watcher.recv().is_err());
    }
}
