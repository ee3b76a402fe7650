//! The instruction sets of upstream's build and of the engine, and what work costs with each.
//!
//! All costs are nanoseconds on one Zen 3 core, of which only the ratios matter. The costs of scalar
//! code and AVX2 were fitted to the speed program. Those of AVX-512 and Goldilocks follow from
//! benchmarks of single kernels, and those of arm64 from counts of instructions.

use crate::base::settings;
use crate::format::prime::Prime;
use crate::format::scheme::{Challenger, Suite};

/// An instruction set. The tables of costs list the sets in this order.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Set {
    Scalar,
    Avx2,
    Avx512,
    Neon,
    /// NEON with the SHA-3 instructions, which is the default build for Apple's processors.
    NeonSha3,
}

impl Set {
    /// Upstream selects its field arithmetic when it is compiled.
    pub(crate) const UPSTREAM: Self = if cfg!(target_feature = "avx512f") {
        Self::Avx512
    } else if cfg!(target_feature = "avx2") {
        Self::Avx2
    } else if cfg!(target_feature = "sha3") {
        Self::NeonSha3
    } else if cfg!(target_feature = "neon") {
        Self::Neon
    } else {
        Self::Scalar
    };

    /// Returns the best set of this CPU.
    pub(crate) fn detect() -> Self {
        #[cfg(target_arch = "x86_64")]
        if std::arch::is_x86_feature_detected!("avx2") {
            use std::arch::is_x86_feature_detected as has;
            let wide = has!("avx512bw") && has!("avx512dq") && has!("avx512vl");
            return if wide { Self::Avx512 } else { Self::Avx2 };
        }
        #[cfg(target_arch = "aarch64")]
        if std::arch::is_aarch64_feature_detected!("sha3") {
            return Self::NeonSha3;
        }
        Self::UPSTREAM
    }

    /// Returns the set that the engine uses on a CPU with this set.
    pub(crate) fn of_engine(self) -> Self {
        #[cfg(target_arch = "x86_64")]
        if !(is_x86_feature_detected!("bmi2") && is_x86_feature_detected!("fma")) {
            return Self::Scalar;
        }
        match settings::kernels() {
            Some(name) if name == "portable" => Self::Scalar,
            Some(name) if name == "avx2" && self == Self::Avx512 => Self::Avx2,
            _ => self,
        }
    }
}

/// A permutation or compression function.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Hash {
    Poseidon2W16,
    Poseidon2W24,
    /// Poseidon2 over Goldilocks.
    Poseidon2W8,
    Poseidon2W12,
    Keccak,
    Sha256,
    Blake3,
}

impl Hash {
    /// Returns the functions of a Merkle tree's leaves and nodes.
    pub(crate) fn of_tree(suite: Suite) -> (Self, Self) {
        match suite {
            Suite::Poseidon2 => (Self::Poseidon2W24, Self::Poseidon2W16),
            Suite::Poseidon2Width16 => (Self::Poseidon2W16, Self::Poseidon2W16),
            Suite::Poseidon2Width8 => (Self::Poseidon2W8, Self::Poseidon2W8),
            Suite::Poseidon2Width12 => (Self::Poseidon2W12, Self::Poseidon2W12),
            Suite::Poseidon2Width12And8 => (Self::Poseidon2W12, Self::Poseidon2W8),
            Suite::Keccak | Suite::KeccakBytes => (Self::Keccak, Self::Keccak),
            Suite::Sha256 => (Self::Sha256, Self::Sha256),
            Suite::Blake3 => (Self::Blake3, Self::Blake3),
        }
    }

    pub(crate) fn of_transcript(challenger: Challenger) -> Self {
        match challenger {
            Challenger::Duplex16 => Self::Poseidon2W16,
            Challenger::Duplex24 => Self::Poseidon2W24,
            Challenger::Duplex8 => Self::Poseidon2W8,
            Challenger::Duplex12 => Self::Poseidon2W12,
            Challenger::Keccak => Self::Keccak,
            Challenger::Sha256 => Self::Sha256,
            Challenger::Blake3 => Self::Blake3,
        }
    }

    /// Returns the number of cells that one call absorbs.
    pub(crate) fn rate(self, prime: Prime) -> f64 {
        let words = match self {
            Self::Poseidon2W16 | Self::Poseidon2W8 => 8.0,
            Self::Keccak => 34.0,
            Self::Poseidon2W24 | Self::Poseidon2W12 | Self::Sha256 | Self::Blake3 => 16.0,
        };
        words / prime.words() as f64
    }

    /// Returns the cost of a call that is not part of a vector, as in the verifier.
    pub(crate) fn single(self) -> f64 {
        match self {
            Self::Poseidon2W16 => 700.0,
            Self::Poseidon2W24 => 1000.0,
            Self::Poseidon2W8 => 700.0,
            Self::Poseidon2W12 => 1000.0,
            Self::Keccak => 450.0,
            Self::Sha256 | Self::Blake3 => 100.0,
        }
    }

    /// Returns upstream's cost of a call in a tree.
    pub(crate) fn upstream(self, set: Set) -> f64 {
        let costs = match self {
            Self::Poseidon2W16 => [1050.0, 130.0, 80.0, 260.0, 260.0],
            Self::Poseidon2W24 => [1550.0, 195.0, 120.0, 390.0, 390.0],
            Self::Poseidon2W8 => [800.0, 480.0, 300.0, 450.0, 450.0],
            Self::Poseidon2W12 => [1150.0, 700.0, 440.0, 650.0, 650.0],
            Self::Keccak => [285.0, 135.0, 60.0, 300.0, 160.0],
            Self::Sha256 => [60.0; 5],
            Self::Blake3 => [30.0, 30.0, 20.0, 100.0, 100.0],
        };
        costs[set as usize]
    }

    /// Returns the engine's cost of a call in a tree. It has no NEON kernels for SHA-256 and BLAKE3.
    pub(crate) fn engine(self, set: Set) -> f64 {
        let costs = match self {
            Self::Poseidon2W16 => [1000.0, 118.0, 60.0, 240.0, 240.0],
            Self::Poseidon2W24 => [1500.0, 175.0, 92.0, 360.0, 360.0],
            Self::Poseidon2W8 => [1000.0, 240.0, 140.0, 300.0, 300.0],
            Self::Poseidon2W12 => [1450.0, 340.0, 200.0, 435.0, 435.0],
            Self::Keccak => [500.0, 92.0, 40.0, 290.0, 130.0],
            Self::Sha256 => [150.0, 55.0, 55.0, 150.0, 150.0],
            Self::Blake3 => [250.0, 25.0, 12.0, 250.0, 250.0],
        };
        costs[set as usize]
    }

    /// Returns the engine's cost of an attempt at a proof of work. An attempt costs upstream one call in a tree.
    pub(crate) fn engine_attempt(self, set: Set) -> f64 {
        match (self, set) {
            // Only the trees use the bit-sliced kernel.
            (Self::Keccak, Set::Avx2) => 140.0,
            _ => 1.2 * self.engine(set),
        }
    }
}

/// The cost of the work other than hashing, relative to upstream with AVX2 and a 31-bit field.
pub(crate) struct Arithmetic {
    /// The NTTs, constraints, lookups and openings.
    pub cells: f64,
    /// The work for each row of an extension, which vectors shorten less.
    pub rows: f64,
}

impl Arithmetic {
    pub(crate) fn upstream(set: Set, prime: Prime) -> Self {
        let (cells, rows) = match (prime, set) {
            (Prime::Goldilocks, Set::Scalar) => (4.0, 1.0),
            (Prime::Goldilocks, Set::Avx2 | Set::Neon | Set::NeonSha3) => (3.0, 0.9),
            (Prime::Goldilocks, Set::Avx512) => (2.0, 0.8),
            (_, Set::Scalar) => (3.2, 1.3),
            (_, Set::Avx2) => (1.0, 1.0),
            (_, Set::Avx512) => (0.65, 0.9),
            (_, Set::Neon | Set::NeonSha3) => (1.8, 1.1),
        };
        Self { cells, rows }
    }

    pub(crate) fn engine(set: Set, prime: Prime) -> Self {
        let (cells, rows) = match (prime, set) {
            (Prime::Goldilocks, Set::Scalar) => (4.5, 1.5),
            (Prime::Goldilocks, Set::Neon | Set::NeonSha3) => (2.2, 0.9),
            (Prime::Goldilocks, Set::Avx2) => (1.7, 0.5),
            (Prime::Goldilocks, Set::Avx512) => (1.15, 0.4),
            (_, Set::Scalar) => (3.5, 2.5),
            (_, Set::Avx2) => (0.48, 0.4),
            (_, Set::Avx512) => (0.33, 0.3),
            (_, Set::Neon | Set::NeonSha3) => (1.55, 0.95),
        };
        Self { cells, rows }
    }
}
