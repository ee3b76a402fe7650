//! Reads the environment variables that steer the crate.

use std::ffi::{OsStr, OsString};
use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use super::weakness::{Accepted, Weakness};
use super::{host, warning};

/// Returns a variable without the spaces and quotes around it, unless nothing else remains.
fn variable(name: &str) -> Option<OsString> {
    let value = std::env::var_os(name)?;
    let Some(text) = value.to_str().map(str::trim) else {
        return Some(value);
    };
    let unquote = |quote| text.strip_prefix(quote)?.strip_suffix(quote);
    let text = unquote('"').or(unquote('\'')).unwrap_or(text).trim();
    (!text.is_empty()).then(|| text.into())
}

/// Reads the usual spellings of "on" and "off".
fn switch(value: impl AsRef<OsStr>) -> Option<bool> {
    match value.as_ref().to_ascii_lowercase().to_str()? {
        "on" | "1" | "true" | "yes" | "enable" | "enabled" => Some(true),
        "off" | "0" | "false" | "no" | "none" | "disable" | "disabled" => Some(false),
        _ => None,
    }
}

/// Reports whether a variable is on, which is its default. `choices` lists its values for a warning.
fn is_on(name: &str, choices: &str) -> bool {
    variable(name).is_none_or(|value| {
        switch(&value).unwrap_or_else(|| {
            warning::once(&format!(
                "{name} has the unknown value {value:?}, which is treated as \"on\". \
                 Set it to {choices}."
            ));
            true
        })
    })
}

/// Returns the path in a variable. It expands `~/`, which a shell leaves alone between quotes.
fn path(name: &str) -> Option<PathBuf> {
    let path = PathBuf::from(variable(name)?);
    Some(match (path.strip_prefix("~"), variable("HOME")) {
        (Ok(rest), Some(home)) => Path::new(&home).join(rest),
        _ => path,
    })
}

/// Returns the path to which a variable directs some output, unless the variable says "off".
pub(crate) fn output(name: &str) -> Option<PathBuf> {
    path(name).filter(|path| switch(path) != Some(false))
}

/// Returns the engine's binary, if `RPP_NODE` names it.
pub(crate) fn binary() -> Option<PathBuf> {
    path("RPP_NODE")
}

/// Reports whether `RPP_ENGINE` lets the free functions use an engine or a cluster.
pub(crate) fn engine_is_on() -> bool {
    is_on("RPP_ENGINE", r#""on" or "off""#)
}

/// Returns the instruction set that `RPP_KERNELS` selects for the engine, in its standard spelling.
pub(crate) fn kernels() -> Option<String> {
    let name = variable("RPP_KERNELS")?.into_string().ok()?;
    Some(match switch(&name) {
        Some(false) => "portable".into(),
        _ => name.to_ascii_lowercase().replace('-', ""),
    })
}

/// Returns the choice of `RPP_HUGE_PAGES`, if it makes one.
#[cfg(target_os = "linux")]
pub(crate) fn huge_pages() -> Option<bool> {
    switch(variable("RPP_HUGE_PAGES")?)
}

/// Reports whether the user has given the engine a GPU.
pub(crate) fn has_gpu() -> bool {
    is_set("RPP_GPU", &["cpu"])
}

/// Reports whether a proof of the user's must fail rather than use the CPU.
pub(crate) fn requires_gpu() -> bool {
    has_gpu() && fallback_mode() == FallbackMode::Off
}

/// Reports whether the user has set a memory limit, which upstream would ignore.
pub(crate) fn has_memory_limit() -> bool {
    is_set("RPP_MEMORY_LIMIT", &["unlimited", "max"])
}

fn is_set(name: &str, neutral: &[&str]) -> bool {
    let value = variable(name).filter(|value| switch(value) != Some(false));
    value.is_some_and(|value| !neutral.iter().any(|word| value.eq_ignore_ascii_case(word)))
}

/// Returns the identity that `RPP_AS` names.
///
/// `RPP_IDENTITY`, which the command line reads, is ignored on purpose. A shell that is set up to
/// call a cluster must not send the traces of every program to it.
pub(crate) fn identity() -> Option<PathBuf> {
    // An identity's directory can have a name such as "0".
    let path = path("RPP_AS").filter(|path| switch(path) != Some(false) || path.is_dir())?;
    Some(absolute(&path))
}

/// Returns the limit in `RPP_MAX_WORKERS`, or 0 for no limit. An invalid value counts as 1.
///
/// The engine reads the variable too, but only when it starts.
pub(crate) fn max_workers() -> u8 {
    variable("RPP_MAX_WORKERS").map_or(0, |value| {
        let workers = value.to_str().and_then(|text| text.parse().ok());
        workers.unwrap_or(1)
    })
}

/// Returns the weaknesses that `RPP_ACCEPT_WEAKNESS` names. An unknown name accepts nothing.
pub(crate) fn accepted_weaknesses() -> Accepted {
    let value = variable("RPP_ACCEPT_WEAKNESS").unwrap_or_default();
    let value = value.to_string_lossy().to_ascii_lowercase();
    let mut accepted = Accepted::default();
    for name in value.split(',').map(str::trim) {
        match Weakness::named(name) {
            Some(weakness) => accepted = accepted.with(weakness),
            None if name.is_empty() => {}
            None => warning::once(&format!(
                "RPP_ACCEPT_WEAKNESS has the unknown name {name:?}. The names are {}.",
                Weakness::ALL.map(Weakness::name).join(", ")
            )),
        }
    }
    accepted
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
    if variable("RPP_FALLBACK").is_some_and(|value| value.eq_ignore_ascii_case("unsupported")) {
        FallbackMode::Unsupported
    } else if is_on("RPP_FALLBACK", r#""on", "unsupported" or "off""#) {
        FallbackMode::On
    } else {
        FallbackMode::Off
    }
}

/// Returns the number of threads that rayon's global pool would have.
pub(crate) fn default_threads() -> usize {
    // Rayon also decides once, and counting the cores reads several files.
    static THREADS: OnceLock<usize> = OnceLock::new();
    *THREADS.get_or_init(|| {
        variable("RAYON_NUM_THREADS")
            .and_then(|value| value.to_str()?.parse().ok())
            .or_else(cores)
            .map_or(1, NonZero::get)
    })
}

/// Counts the program's cores on a new thread, because the current thread may be pinned.
fn cores() -> Option<NonZero<usize>> {
    let count = || std::thread::available_parallelism().ok();
    let thread = std::thread::Builder::new().spawn(move || {
        host::unpin_thread();
        count()
    });
    thread.map_or_else(|_| count(), |thread| thread.join().ok()?)
}
