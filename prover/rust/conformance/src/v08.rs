//! What is particular to Plonky3 0.8.0.

#[path = "release/air.rs"]
mod air;
#[path = "release/config_08.rs"]
mod config;
#[path = "release/hashes.rs"]
mod hashes;
#[path = "release/hiding.rs"]
mod hiding;
#[allow(unused_imports)]
#[path = "../../src/release/p3_08.rs"]
mod p3;
#[path = "release/provers.rs"]
mod provers;
#[path = "release/subject.rs"]
mod subject;

use crate::subject::Entry;
use config::{fri_parameters, outcome, stark_config};
use p3_poseidon2_08 as poseidon2;
use provers::entry;
use rpp_p3::v08::Prover;

/// Returns the number of threads on which this release proves.
pub(crate) fn threads() -> usize {
    p3::maybe_rayon::prelude::current_num_threads()
}

/// The command `vectors` needs the last three entries.
pub(crate) const ENTRIES: &[Entry] = &[
    entry!(V08, Uni, KoalaBear4, Poseidon2W16),
    entry!(V08, Batch, KoalaBear4, KeccakBytes),
    entry!(V08, Batch, KoalaBear5, Poseidon2W16),
    entry!(V08, Uni, KoalaBear5, KeccakBytes),
    entry!(V08, Uni, BabyBear4, Poseidon2),
    entry!(V08, Uni, BabyBear4, Keccak),
    entry!(V08, Batch, KoalaBear8, Poseidon2),
    entry!(V08, Uni, BabyBear8, Poseidon2W16),
    entry!(V08, Batch, BabyBear5, Keccak),
];

#[cfg(feature = "exhaustive")]
pub(crate) const EXHAUSTIVE_ENTRIES: &[Entry] = &[
    entry!(V08, Uni, KoalaBear4, Poseidon2),
    entry!(V08, Batch, KoalaBear4, Poseidon2),
    entry!(V08, Batch, KoalaBear4, Poseidon2W16),
    entry!(V08, Uni, KoalaBear4, Keccak),
    entry!(V08, Batch, KoalaBear4, Keccak),
    entry!(V08, Uni, KoalaBear4, KeccakBytes),
    entry!(V08, Batch, BabyBear4, Poseidon2),
    entry!(V08, Uni, BabyBear4, Poseidon2W16),
    entry!(V08, Batch, BabyBear4, Poseidon2W16),
    entry!(V08, Batch, BabyBear4, Keccak),
    entry!(V08, Uni, BabyBear4, KeccakBytes),
    entry!(V08, Batch, BabyBear4, KeccakBytes),
    entry!(V08, Uni, KoalaBear5, Poseidon2),
    entry!(V08, Batch, KoalaBear5, Poseidon2),
    entry!(V08, Uni, KoalaBear5, Poseidon2W16),
    entry!(V08, Uni, KoalaBear5, Keccak),
    entry!(V08, Batch, KoalaBear5, Keccak),
    entry!(V08, Batch, KoalaBear5, KeccakBytes),
    entry!(V08, Uni, KoalaBear8, KeccakBytes),
    entry!(V08, Batch, BabyBear8, Keccak),
    entry!(V08, Uni, BabyBear5, Poseidon2),
];

/// Expands to the `Entry` of a hiding combination of types.
///
/// The crate recognises only the usual generators, so it has a configuration of its own. Both
/// configurations salt the preprocessed columns alike.
macro_rules! hiding_entry {
    ($kind:ident, $field:ident, $suite:ident, $salt:tt) => {
        subject::typed_entry!(V08, $kind, $field, $suite, Some($salt), |case| {
            use crate::replay::Generators;
            use crate::subject::Request;

            let generators = Generators::new();
            let pcs = hiding::pcs!(case.scheme, $salt, generators.handles());
            let replayed = subject::prepare!($kind, case, pcs);
            let pcs = hiding::pcs!(case.scheme, $salt, crate::replay::usual_generators());
            let usual = subject::prepare!($kind, case, pcs);
            move |request: Request<'_>| match request {
                Request::UpstreamProof(draws) => {
                    generators.replay(draws, &|| provers::prove!($kind, replayed))
                }
                Request::EngineProof(seed) => {
                    let prover = Prover::local().map(|prover| match seed {
                        Some(seed) => prover.with_seed(seed),
                        None => prover,
                    });
                    provers::prove!($kind, usual, prover)
                }
                Request::Verify(bytes) => subject::verify!($kind, usual, bytes),
            }
        })
    };
}

pub(crate) const HIDING_ENTRIES: &[Entry] = hiding::entries!(hiding_entry);
