//! What is particular to Plonky3 0.9.0-rc.2, which only verifies hiding proofs.

#[path = "release/air.rs"]
mod air;
#[path = "release/config_08.rs"]
mod config;
#[path = "release/hashes.rs"]
mod hashes;
#[path = "release/hiding.rs"]
mod hiding;
#[path = "release/lookups_07.rs"]
mod lookups;
#[allow(unused_imports)]
#[path = "../../src/release/p3_09.rs"]
mod p3;
#[path = "release/subject.rs"]
mod subject;

use crate::subject::Entry;
use config::{fri_parameters, outcome, stark_config};
use p3_blake3_09 as blake3;
use p3_poseidon2_09 as poseidon2;
use p3_sha256_09 as sha256;

/// Expands to the `Entry` of a hiding combination of types.
macro_rules! hiding_entry {
    ($release:ident, $kind:ident, $field:ident, $suite:ident, $salt:tt $(, $like:ident)?) => {
        subject::typed_entry!($release, $kind, $field, $suite, Some($salt), |case| {
            let generators = crate::replay::usual_generators::<rand::rngs::StdRng>();
            let pcs = hiding::pcs!(case.scheme, $salt, generators);
            let prepared = subject::prepare!($kind, case, pcs);
            move |request: crate::subject::Request<'_>| match request {
                crate::subject::Request::Verify(bytes) => subject::verify!($kind, prepared, bytes),
                _ => Err("this build has only the verifier of release 0.9".into()),
            }
        })
    };
}

pub(crate) const HIDING_ENTRIES: &[Entry] = hiding::entries!(V09, hiding_entry);
