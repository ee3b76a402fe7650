//! Commits to preprocessed columns for one release, and checks the engine's commitments.

mod audit;
pub(crate) mod circuit;
mod commitment;
mod commitments;
mod cosets;
pub(crate) mod light;
pub(crate) mod light_commit;
pub(crate) mod lookups;
mod nodes;
mod rebuilt;
pub(crate) mod salts;
mod transform;
mod tree;
pub(crate) mod trial;
pub(crate) mod whole;

use super::{data, export, facts, p3, symbolic};
