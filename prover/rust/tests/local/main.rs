//! Tests the crate against the real engine, which `RPP_NODE` or `PATH` must provide.
//!
//! The tests form one binary, because compiling a prover takes longer than running them.
#![cfg(target_os = "linux")]
// The circuits are compiled once for each release of Plonky3.
#![allow(clippy::duplicate_mod)]

mod cluster;
mod dump;
mod errors;
mod fallback;
mod hiding;
mod isolation;
mod lifetime;
mod memory;
mod secrecy;

/// Declares the test circuits for one release of Plonky3.
macro_rules! release {
    ($module:ident, $($krate:ident as $name:ident),*) => {
        #[path = "."]
        mod $module {
            use rpp_p3::$module as rpp;
            $(use $krate as $name;)*

            pub mod circuits;
            mod proofs;
        }
    };
}

#[cfg(feature = "v07")]
release!(
    v07,
    p3_air_07 as p3_air,
    p3_batch_stark_07 as p3_batch_stark,
    p3_challenger_07 as p3_challenger,
    p3_commit_07 as p3_commit,
    p3_dft_07 as p3_dft,
    p3_field_07 as p3_field,
    p3_fri_07 as p3_fri,
    p3_keccak_07 as p3_keccak,
    p3_koala_bear_07 as p3_koala_bear,
    p3_lookup_07 as p3_lookup,
    p3_matrix_07 as p3_matrix,
    p3_merkle_tree_07 as p3_merkle_tree,
    p3_symmetric_07 as p3_symmetric,
    p3_uni_stark_07 as p3_uni_stark
);
release!(
    v08,
    p3_air_08 as p3_air,
    p3_batch_stark_08 as p3_batch_stark,
    p3_challenger_08 as p3_challenger,
    p3_commit_08 as p3_commit,
    p3_dft_08 as p3_dft,
    p3_field_08 as p3_field,
    p3_fri_08 as p3_fri,
    p3_keccak_08 as p3_keccak,
    p3_koala_bear_08 as p3_koala_bear,
    p3_lookup_08 as p3_lookup,
    p3_matrix_08 as p3_matrix,
    p3_merkle_tree_08 as p3_merkle_tree,
    p3_symmetric_08 as p3_symmetric,
    p3_uni_stark_08 as p3_uni_stark
);
#[cfg(feature = "v09")]
release!(
    v09,
    p3_air_09 as p3_air,
    p3_batch_stark_09 as p3_batch_stark,
    p3_challenger_09 as p3_challenger,
    p3_commit_09 as p3_commit,
    p3_dft_09 as p3_dft,
    p3_field_09 as p3_field,
    p3_fri_09 as p3_fri,
    p3_keccak_09 as p3_keccak,
    p3_koala_bear_09 as p3_koala_bear,
    p3_lookup_09 as p3_lookup,
    p3_matrix_09 as p3_matrix,
    p3_merkle_tree_09 as p3_merkle_tree,
    p3_symmetric_09 as p3_symmetric,
    p3_uni_stark_09 as p3_uni_stark
);
