//! What is particular to the measurements beside Plonky3 0.8.0.

pub use p3_keccak_air_08 as keccak_air;
pub use p3_poseidon2_air_08 as poseidon2_air;
pub use rpp_p3::v08 as ours;
use rpp_p3_conformance::case::Suite;

pub const NAME: &str = "0.8.0";

/// The suites with which the shapes other than the projects are compiled.
pub const SUITES: &[Suite] = &[
    Suite::Poseidon2,
    Suite::Poseidon2W16,
    Suite::Keccak,
    Suite::KeccakBytes,
];

/// The suites with which the shapes over Goldilocks are compiled.
pub const GOLDILOCKS_SUITES: &[Suite] = &[Suite::Poseidon2W8, Suite::Keccak];
