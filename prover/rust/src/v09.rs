//! The provers for Plonky3 0.9.
//!
//! They are used as the [crate's example](crate#example) shows. The module works with 0.9.0-rc.1
//! and 0.9.0-rc.2, whose proofs have the format of 0.8.

crate::export::optional::declare_hashes!("v09-sha256": p3_sha256_09, "v09-blake3": p3_blake3_09);

#[path = "release/mod.rs"]
mod body;
#[path = "release/export/data_08.rs"]
mod data;
#[path = "release/facts_08.rs"]
mod facts;
#[path = "release/p3_09.rs"]
mod p3;
#[path = "release/symbolic_07.rs"]
mod symbolic;

use crate::base::gates::{keep as since_08, keep as since_09};

pub use body::calls::public::*;
