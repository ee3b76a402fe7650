//! Reads the configuration and exports the AIRs of one release.

pub(crate) mod batch;
pub(crate) mod bowers;
mod cap;
pub(crate) mod config;
mod constants;
pub(crate) mod constraints;
pub(crate) mod copier;
pub(crate) mod copies;
mod expressions;
pub(crate) mod fields;
mod hiding;
mod known;
mod lengths;
pub(crate) mod like;
mod pcs;
pub(crate) mod pcs_types;
mod preprocessed;
mod printable;
pub(crate) mod proxy;
mod scheme;
pub(crate) mod table;
pub(crate) mod threads;
pub(crate) mod uni;
pub(crate) mod verified_air;

use super::{DISABLED_HASHES, data, facts, p3, since_08, since_09, symbolic};
