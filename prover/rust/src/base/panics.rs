//! Catches the panics of the caller's code, and raises those of the crate.

use std::panic::{AssertUnwindSafe, catch_unwind};

use super::host;
use crate::Error;

/// Turns a panic into its message.
pub(crate) fn guarded<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|payload| {
        let text = payload.downcast_ref::<String>().map(String::as_str);
        let text = text.or_else(|| payload.downcast_ref::<&str>().copied());
        text.unwrap_or("a panic without a message").to_owned()
    })
}

pub(crate) fn air_panicked(panic: String) -> Error {
    Error::invalid(format!("evaluating the AIR panicked: {panic}"))
}

/// Panics. If that aborts a program with a secret witness, the program leaves no core dump.
#[track_caller]
pub(crate) fn refuse(hides: bool, message: &str) -> ! {
    if hides && cfg!(panic = "abort") {
        host::disable_core_dumps();
    }
    panic!("rpp-p3: {message}")
}
