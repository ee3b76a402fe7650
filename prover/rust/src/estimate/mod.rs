//! The layer that predicts whether the engine or upstream is faster.

mod kernels;
pub(crate) mod threshold;
