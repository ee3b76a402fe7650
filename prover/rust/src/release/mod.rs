//! The parts of the layers that need the types of Plonky3.
//!
//! They are compiled once for each enabled release, whose module provides four others: `p3` names the
//! release's crates, `facts` has what distinguishes its signatures, `data` knows the prover's
//! data of its hiding commitments, and `symbolic` knows how it describes an AIR. The macros `since_08`
//! and `since_09` keep the items that only later releases have.

pub(super) mod export;

mod set_up;

pub(super) mod calls;

use super::{DISABLED_HASHES, data, facts, p3, since_08, since_09, symbolic};
