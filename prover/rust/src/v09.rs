//! The provers for Plonky3 0.9.
//!
//! They are used as the [crate's example](crate#example) shows. The module was written against
//! 0.9.0-rc.2, whose proofs have the format of 0.8.

#[path = "release/api_08.rs"]
mod api;
#[path = "release/batch.rs"]
mod batch;
#[path = "release/bowers.rs"]
mod bowers;
#[path = "release/config.rs"]
mod config;
#[path = "release/expressions.rs"]
mod expressions;
#[path = "release/hiding_08.rs"]
mod hiding;
#[path = "release/known.rs"]
mod known;
#[path = "release/p3_09.rs"]
mod p3;
#[path = "release/pcs.rs"]
mod pcs;
#[path = "release/salts.rs"]
mod salts;
#[path = "release/table.rs"]
mod table;
#[path = "release/uni.rs"]
mod uni;

pub use api::{Prover, prove, prove_batch, prove_with_preprocessed};
