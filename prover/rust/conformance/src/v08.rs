//! What is particular to Plonky3 0.8.0.

/// The crates of this release, under the names that the shared modules use.
mod p3 {
    pub(super) use p3_air_08 as air;
    pub(super) use p3_baby_bear_08 as baby_bear;
    pub(super) use p3_batch_stark_08 as batch_stark;
    pub(super) use p3_challenger_08 as challenger;
    pub(super) use p3_commit_08 as commit;
    pub(super) use p3_dft_08 as dft;
    pub(super) use p3_field_08 as field;
    pub(super) use p3_fri_08 as fri;
    pub(super) use p3_keccak_08 as keccak;
    pub(super) use p3_koala_bear_08 as koala_bear;
    pub(super) use p3_lookup_08 as lookup;
    pub(super) use p3_matrix_08 as matrix;
    pub(super) use p3_maybe_rayon_08 as maybe_rayon;
    pub(super) use p3_merkle_tree_08 as merkle_tree;
    pub(super) use p3_poseidon2_08 as poseidon2;
    pub(super) use p3_symmetric_08 as symmetric;
    pub(super) use p3_uni_stark_08 as uni_stark;
    pub(super) use rpp_p3::v08::Prover;
}

#[path = "release/air.rs"]
mod air;
#[path = "release/config_08.rs"]
mod config;
#[path = "release/hashes.rs"]
mod hashes;
#[path = "release/hiding.rs"]
mod hiding;
#[path = "release/provers.rs"]
mod provers;
#[path = "release/subject.rs"]
mod subject;

use crate::subject::Entry;
use config::{fri_parameters, outcome, stark_config};
use provers::entry;

/// Returns the number of threads on which this release proves.
pub(crate) fn threads() -> usize {
    p3::maybe_rayon::prelude::current_num_threads()
}

pub(crate) const ENTRIES: &[Entry] = &[
    entry!(V08, Uni, KoalaBear4, Poseidon2),
    entry!(V08, Batch, KoalaBear4, Poseidon2),
    entry!(V08, Uni, KoalaBear4, Poseidon2W16),
    entry!(V08, Batch, KoalaBear4, Poseidon2W16),
    entry!(V08, Uni, KoalaBear4, Keccak),
    entry!(V08, Batch, KoalaBear4, Keccak),
    entry!(V08, Uni, KoalaBear4, KeccakBytes),
    entry!(V08, Batch, KoalaBear4, KeccakBytes),
    entry!(V08, Uni, BabyBear4, Poseidon2),
    entry!(V08, Batch, BabyBear4, Poseidon2),
    entry!(V08, Uni, BabyBear4, Poseidon2W16),
    entry!(V08, Batch, BabyBear4, Poseidon2W16),
    entry!(V08, Uni, BabyBear4, Keccak),
    entry!(V08, Batch, BabyBear4, Keccak),
    entry!(V08, Uni, BabyBear4, KeccakBytes),
    entry!(V08, Batch, BabyBear4, KeccakBytes),
    #[cfg(feature = "exhaustive")]
    entry!(V08, Uni, KoalaBear5, Poseidon2),
    #[cfg(feature = "exhaustive")]
    entry!(V08, Batch, KoalaBear5, Poseidon2),
    entry!(V08, Uni, KoalaBear5, Poseidon2W16),
    entry!(V08, Batch, KoalaBear5, Poseidon2W16),
    #[cfg(feature = "exhaustive")]
    entry!(V08, Uni, KoalaBear5, Keccak),
    #[cfg(feature = "exhaustive")]
    entry!(V08, Batch, KoalaBear5, Keccak),
    entry!(V08, Uni, KoalaBear5, KeccakBytes),
    entry!(V08, Batch, KoalaBear5, KeccakBytes),
    entry!(V08, Batch, KoalaBear8, Poseidon2),
    entry!(V08, Uni, BabyBear8, Poseidon2W16),
    entry!(V08, Batch, BabyBear5, Keccak),
    #[cfg(feature = "exhaustive")]
    entry!(V08, Uni, KoalaBear8, KeccakBytes),
    #[cfg(feature = "exhaustive")]
    entry!(V08, Batch, BabyBear8, Keccak),
    #[cfg(feature = "exhaustive")]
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
                    let prover = p3::Prover::local().map(|prover| match seed {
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
