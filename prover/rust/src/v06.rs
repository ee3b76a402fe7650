//! The provers for Plonky3 0.6.
//!
//! The functions return the proof itself, as those of Plonky3 0.6 do. They are otherwise used as
//! the [crate's example](crate#example) shows.
//!
//! A proof of 0.6 has the values of a proof of 0.7 in another encoding. The engine or the cluster
//! makes the proof of 0.7, and this machine's engine converts it.

crate::export::optional::declare_hashes!("v06-sha256": p3_sha256_06, "v06-blake3": p3_blake3_06);

#[path = "release/mod.rs"]
mod body;
#[path = "release/export/data_07.rs"]
mod data;
#[path = "release/facts_07.rs"]
mod facts;
#[path = "release/p3_06.rs"]
mod p3;
#[path = "release/symbolic_06.rs"]
mod symbolic;

use crate::base::gates::{omit as since_08, omit as since_09};

pub use body::calls::public::*;
pub use symbolic::QuotientAir;
