//! The lowest layer: errors, settings, warnings, limits and the operating system. It knows no circuit.

pub(crate) mod checksum;
pub(crate) mod debug_text;
pub(crate) mod erased;
pub(crate) mod error;
pub(crate) mod freeing;
pub(crate) mod gates;
#[cfg_attr(
    not(all(
        any(target_os = "linux", target_os = "macos"),
        target_endian = "little"
    )),
    path = "host_absent.rs"
)]
pub(crate) mod host;
pub(crate) mod limits;
pub(crate) mod list_lengths;
pub(crate) mod memo;
pub(crate) mod panics;
pub(crate) mod progress;
pub(crate) mod settings;
pub(crate) mod statistics;
pub(crate) mod tolerant;
pub(crate) mod type_names;
pub(crate) mod warning;
pub(crate) mod weakness;
