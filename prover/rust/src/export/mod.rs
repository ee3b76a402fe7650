//! The layer that reads a configuration and exports a circuit, as far as that needs no release of Plonky3.

pub(crate) mod call;
pub(crate) mod dump;
pub(crate) mod exports;
pub(crate) mod handle;
pub(crate) mod masking;
pub(crate) mod optional;
pub(crate) mod reading;
pub(crate) mod stand_in;
pub(crate) mod summary;
pub(crate) mod unsupported;
pub(crate) mod weakness;
