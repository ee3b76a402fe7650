//! The provers for Plonky3 0.7.
//!
//! The functions return the proof itself, as those of Plonky3 0.7 do. They are otherwise used as
//! the [crate's example](crate#example) shows.

#[path = "release/api_07.rs"]
mod api;
#[path = "release/batch.rs"]
mod batch;
#[path = "release/bowers.rs"]
mod bowers;
#[path = "release/config.rs"]
mod config;
#[path = "release/expressions.rs"]
mod expressions;
#[path = "release/hiding_07.rs"]
mod hiding;
#[path = "release/known.rs"]
mod known;
#[path = "release/p3_07.rs"]
mod p3;
#[path = "release/pcs.rs"]
mod pcs;
#[path = "release/table.rs"]
mod table;
#[path = "release/uni.rs"]
mod uni;

pub use api::{Prover, prove, prove_batch, prove_with_preprocessed};
