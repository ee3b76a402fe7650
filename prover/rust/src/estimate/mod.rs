//! The layer that predicts whether the engine or upstream is faster.

pub(crate) mod kernels;
pub(crate) mod threshold;
