//! What is particular to Plonky3 0.9.0-rc.2, which only verifies hiding proofs.

/// The crates of this release, under the names that the shared modules use.
mod p3 {
    pub(super) use p3_air_09 as air;
    pub(super) use p3_baby_bear_09 as baby_bear;
    pub(super) use p3_batch_stark_09 as batch_stark;
    pub(super) use p3_challenger_09 as challenger;
    pub(super) use p3_commit_09 as commit;
    pub(super) use p3_dft_09 as dft;
    pub(super) use p3_field_09 as field;
    pub(super) use p3_fri_09 as fri;
    pub(super) use p3_keccak_09 as keccak;
    pub(super) use p3_koala_bear_09 as koala_bear;
    pub(super) use p3_lookup_09 as lookup;
    pub(super) use p3_matrix_09 as matrix;
    pub(super) use p3_merkle_tree_09 as merkle_tree;
    pub(super) use p3_poseidon2_09 as poseidon2;
    pub(super) use p3_symmetric_09 as symmetric;
    pub(super) use p3_uni_stark_09 as uni_stark;
}

#[path = "release/air.rs"]
mod air;
#[path = "release/config_08.rs"]
mod config;
#[path = "release/hashes.rs"]
mod hashes;
#[path = "release/hiding.rs"]
mod hiding;
#[path = "release/subject.rs"]
mod subject;

use crate::subject::Entry;
use config::{fri_parameters, outcome, stark_config};

/// Expands to the `Entry` of a hiding combination of types.
macro_rules! hiding_entry {
    ($kind:ident, $field:ident, $suite:ident, $salt:tt) => {
        subject::typed_entry!(V09, $kind, $field, $suite, Some($salt), |case| {
            let pcs = hiding::pcs!(case.scheme, $salt, crate::replay::usual_generators());
            let prepared = subject::prepare!($kind, case, pcs);
            move |request: crate::subject::Request<'_>| match request {
                crate::subject::Request::Verify(bytes) => subject::verify!($kind, prepared, bytes),
                _ => Err("this build has only the verifier of release 0.9".into()),
            }
        })
    };
}

pub(crate) const HIDING_ENTRIES: &[Entry] = hiding::entries!(hiding_entry);
