//! The highest layer: it leads a public call to its prover, as far as that needs no release of Plonky3.

mod background;
pub(crate) mod check;
pub(crate) mod driver;
pub(crate) mod fallback;
pub(crate) mod future;
pub(crate) mod job;
pub(crate) mod rejections;
pub(crate) mod route;
pub(crate) mod stop;
pub(crate) mod ticket;
pub(crate) mod weaknesses;
