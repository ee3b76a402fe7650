//! What is particular to the measurements beside Plonky3 0.9.0-rc.2.

pub use p3_keccak_air_09 as keccak_air;
pub use p3_poseidon2_air_09 as poseidon2_air;
pub use rpp_p3::v09 as ours;
use rpp_p3_conformance::case::Suite;

pub const NAME: &str = "0.9.0-rc.2";

/// The suites with which the shapes other than the projects are compiled. This release has new
/// vector kernels for them, and the code of 0.8.0 for the other suites.
pub const SUITES: &[Suite] = &[Suite::KeccakBytes, Suite::Sha256, Suite::Blake3];

/// The shapes over Goldilocks are measured only beside 0.8.0.
pub const GOLDILOCKS_SUITES: &[Suite] = &[];
