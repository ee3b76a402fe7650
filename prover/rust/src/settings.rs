//! Reads the environment variables that steer the crate.

use std::ffi::OsString;
use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

/// Returns a variable that is set and not empty.
pub(crate) fn variable(name: &str) -> Option<OsString> {
    std::env::var_os(name).filter(|value| !value.is_empty())
}

/// Returns the identity that `RPP_AS` names.
///
/// `RPP_IDENTITY`, which the command line reads, is ignored on purpose. A shell that is set up to
/// call a cluster must not send the traces of every program to it.
pub(crate) fn identity() -> Option<PathBuf> {
    variable("RPP_AS").map(|name| absolute(name.as_ref()))
}

/// Returns a path that keeps its meaning when the program changes its directory.
pub(crate) fn absolute(path: &Path) -> PathBuf {
    std::path::absolute(path).unwrap_or_else(|_| path.to_owned())
}

/// The calls that may go to upstream's prover.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum FallbackMode {
    /// Small proofs, and those that the engine does not make.
    On,
    /// Only the proofs that the engine does not make.
    Unsupported,
    /// None.
    Off,
}

/// Returns the mode that `RPP_FALLBACK` selects.
pub(crate) fn fallback_mode() -> FallbackMode {
    let Some(value) = variable("RPP_FALLBACK") else {
        return FallbackMode::On;
    };
    match value.to_str() {
        Some("on") => FallbackMode::On,
        Some("unsupported") => FallbackMode::Unsupported,
        Some("off") => FallbackMode::Off,
        _ => {
            crate::warning::once(&format!(
                "RPP_FALLBACK has the unknown value {value:?}, which is treated as \"on\". \
                 Set it to \"on\", \"unsupported\" or \"off\"."
            ));
            FallbackMode::On
        }
    }
}

/// Returns the number of threads that rayon's global pool would have.
pub(crate) fn default_threads() -> usize {
    // Rayon also decides once, and counting the cores reads several files.
    static THREADS: OnceLock<usize> = OnceLock::new();
    *THREADS.get_or_init(|| {
        variable("RAYON_NUM_THREADS")
            .and_then(|value| value.to_str()?.parse().ok())
            .or_else(|| std::thread::available_parallelism().ok())
            .map_or(1, NonZero::get)
    })
}
