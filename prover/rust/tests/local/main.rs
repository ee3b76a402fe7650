//! Tests the crate against the real engine, which `RPP_NODE` or `PATH` must provide.
//!
//! The tests form one binary, because compiling a prover takes longer than running them.
#![cfg(target_os = "linux")]
// The circuits are compiled once for each release of Plonky3.
#![allow(clippy::duplicate_mod)]

mod blinding;
#[cfg(all(feature = "v08-blake3", feature = "v08-sha256"))]
mod byte_hashes;
mod check_08;
mod cluster;
#[cfg(feature = "v06")]
mod conversion;
mod dump;
mod errors;
mod fallback;
mod go_library;
mod goldilocks_calls;
mod gpu;
mod hiding;
mod isolation;
mod jobs;
mod key_errors;
mod key_example;
mod later_calls;
mod lifetime;
mod limits;
mod memory;
mod outline;
mod reading;
mod released_program;
mod saved_key;
mod secrecy;
mod service;
mod set_up_policy;
mod spare;
mod stand_in;
mod tables;
mod urgency;
mod variables;
mod weak_hash;
mod wrong_leaf;

/// Declares the test circuits for one release of Plonky3.
macro_rules! release {
    ($module:ident, $crates:literal, $symbolic:literal) => {
        #[path = "."]
        mod $module {
            use rpp_p3::$module as rpp;

            mod check;
            pub mod circuits;
            mod consistency;
            mod evaluations;
            pub mod goldilocks;
            #[cfg(feature = "rand_chacha")]
            mod key;
            #[cfg(feature = "rand_chacha")]
            mod masks;
            #[allow(unused_imports)]
            #[path = $crates]
            mod p3;
            mod periodic;
            mod permutation_columns;
            pub mod power;
            mod proofs;
            #[cfg(feature = "rand_chacha")]
            mod salted;
            mod set_up;
            #[allow(unused)]
            #[path = $symbolic]
            mod symbolic;
            #[cfg(feature = "rand_chacha")]
            mod weaknesses;
        }
    };
}

#[cfg(feature = "v06")]
release!(
    v06,
    "../../src/release/p3_06.rs",
    "../../src/release/symbolic_06.rs"
);
#[cfg(feature = "v07")]
release!(
    v07,
    "../../src/release/p3_07.rs",
    "../../src/release/symbolic_07.rs"
);
release!(
    v08,
    "../../src/release/p3_08.rs",
    "../../src/release/symbolic_07.rs"
);
#[cfg(feature = "v09")]
release!(
    v09,
    "../../src/release/p3_09.rs",
    "../../src/release/symbolic_07.rs"
);
