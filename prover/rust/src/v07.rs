//! The provers for Plonky3 0.7.
//!
//! The functions return the proof itself, as those of Plonky3 0.7 do. They are otherwise used as
//! the [crate's example](crate#example) shows.

crate::export::optional::declare_hashes!("v07-sha256": p3_sha256_07, "v07-blake3": p3_blake3_07);

#[path = "release/mod.rs"]
mod body;
#[path = "release/export/data_07.rs"]
mod data;
#[path = "release/facts_07.rs"]
mod facts;
#[path = "release/p3_07.rs"]
mod p3;
#[path = "release/symbolic_07.rs"]
mod symbolic;

use crate::base::gates::{omit as since_08, omit as since_09};

pub use body::calls::public::*;
