//! What is particular to Plonky3 0.9.0-rc.2.
//!
//! It proves only over Goldilocks and without hiding. It forks its generators, so it cannot replay masks.

#[path = "release/air.rs"]
mod air;
#[path = "release/config_08.rs"]
mod config;
#[path = "release/fields.rs"]
mod fields;
#[path = "release/hashes.rs"]
mod hashes;
#[path = "release/hiding.rs"]
mod hiding;
#[path = "release/lookups_07.rs"]
mod lookups;
#[allow(unused_imports)]
#[path = "../../src/release/p3_09.rs"]
mod p3;
#[cfg(feature = "exhaustive")]
#[allow(unused_macros, unused_imports)]
#[path = "release/provers.rs"]
mod provers;
#[path = "release/subject.rs"]
mod subject;

use crate::subject::Entry;
use config::{fri_parameters, outcome, stark_config};
use p3_blake3_09 as blake3;
use p3_sha256_09 as sha256;
#[cfg(feature = "exhaustive")]
use provers::entry;
#[cfg(feature = "exhaustive")]
use rpp_p3::v09::Prover;

/// Returns the number of threads on which this release proves.
pub(crate) fn threads() -> usize {
    p3::maybe_rayon::prelude::current_num_threads()
}

/// Expands to the `Entry` that verifies a hiding combination of types.
macro_rules! verifier {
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

pub(crate) const VERIFIERS: &[Entry] = hiding::entries!(V09, verifier);

#[cfg(feature = "exhaustive")]
pub(crate) const GOLDILOCKS_ENTRIES: &[Entry] = &[
    entry!(V09, Batch, Goldilocks5, Poseidon2W8),
    entry!(V09, Batch, Goldilocks2, Poseidon2W12),
    entry!(V09, Uni, Goldilocks2, Poseidon2W12W8),
    entry!(V09, Uni, Goldilocks3, Keccak),
    entry!(V09, Batch, Goldilocks2, KeccakBytes),
    entry!(V09, Uni, Goldilocks5, Sha256),
    entry!(V09, Batch, Goldilocks3, Blake3),
];
