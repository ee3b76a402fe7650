//! The provers for Plonky3 0.7.
//!
//! The functions return the proof itself, as those of Plonky3 0.7 do. They are otherwise used as
//! the [crate's example](crate#example) shows.

crate::optional::declare_hashes!("v07-sha256": p3_sha256_07, "v07-blake3": p3_blake3_07);

#[path = "release/api_07.rs"]
mod api;
#[path = "release/mod.rs"]
mod body;
#[path = "release/data_07.rs"]
mod data;
#[path = "release/p3_07.rs"]
mod p3;
#[path = "release/symbolic_07.rs"]
mod symbolic;

pub use api::set_up::{ProverData, setup_preprocessed};
pub use api::{
    BatchHandle, CircuitHandle, LightSetUp, PreparedBatch, PreparedCircuit, Prover, prove,
    prove_batch, prove_with_preprocessed, set_stand_in,
};
pub use body::check::check;

/// Whether the hiding PCS holds a lock across parallel work.
const CAN_DEADLOCK: bool = true;
