//! The provers for Plonky3 0.8.
//!
//! The [crate's example](crate#example) shows a whole program.

crate::export::optional::declare_hashes!("v08-sha256": p3_sha256_08, "v08-blake3": p3_blake3_08);

#[path = "release/mod.rs"]
mod body;
#[path = "release/export/data_08.rs"]
mod data;
#[path = "release/facts_08.rs"]
mod facts;
#[path = "release/p3_08.rs"]
mod p3;
#[path = "release/symbolic_07.rs"]
mod symbolic;

use crate::base::gates::{keep as since_08, omit as since_09};

pub use body::calls::public::*;
