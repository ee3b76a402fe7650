//! The layer that finds the known weaknesses of a circuit, by the rules of `rpp-node`'s commands.
//!
//! A verifier's key has no engine to ask, so these rules exist here too, and the tests compare both sets. Only
//! the engine finds a revealed bus, because only the engine makes hiding proofs.

mod flaw;
pub(crate) mod hash;
mod lookups;
mod masks;
mod repair;
mod rules;
mod security;

pub(crate) use flaw::refuse;
pub(crate) use masks::{leaks, least_hiding_rows};
pub(crate) use rules::{Tolerance, below_cap, unsound};
