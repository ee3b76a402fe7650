//! The body that the modules for all releases of Plonky3 share.
//!
//! It is compiled once for each enabled release, whose module provides four others: `p3` names the
//! release's crates, `api` has its signatures and its particular facts, `data` knows the prover's
//! data of its hiding commitments, and `symbolic` knows how it describes an AIR.

mod audit;
pub(super) mod batch;
mod bowers;
pub(super) mod check;
mod commitment;
pub(super) mod config;
mod constants;
mod constraints;
pub(super) mod copies;
mod expressions;
mod fields;
mod hiding;
mod known;
mod lengths;
pub(super) mod light;
pub(super) mod light_commit;
pub(super) mod like;
mod nodes;
mod pcs;
mod preprocessed;
mod printable;
mod rebuilt;
pub(super) mod set_up;
mod table;
mod tree;
pub(super) mod uni;

use super::{CAN_DEADLOCK, DISABLED_HASHES, api, data, p3, symbolic};
