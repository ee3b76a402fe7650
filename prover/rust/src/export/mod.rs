//! The layer that reads a configuration and exports a circuit, as far as that needs no release of Plonky3.

pub(crate) mod call;
pub(crate) mod dump;
pub(crate) mod key;
pub(crate) mod optional;
pub(crate) mod quotient;
pub(crate) mod reading;
pub(crate) mod stand_in;
pub(crate) mod unsupported;
