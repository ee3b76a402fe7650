//! What is particular to Plonky3 0.6.3.

#[path = "release/air.rs"]
mod air;
#[path = "release/config_07.rs"]
mod config;
#[path = "release/fields.rs"]
mod fields;
#[path = "release/hashes.rs"]
mod hashes;
#[path = "release/hiding.rs"]
mod hiding;
#[path = "release/lookups_06.rs"]
mod lookups;
#[allow(unused_imports)]
#[path = "../../src/release/p3_06.rs"]
mod p3;
#[path = "release/provers.rs"]
mod provers;
#[path = "release/subject.rs"]
mod subject;

use crate::subject::Entry;
use config::{fri_parameters, outcome, stark_config};
use p3_blake3_06 as blake3;
use p3_sha256_06 as sha256;
use provers::{entry, hiding_entry};
use rand::rngs::SmallRng as Generator;
use rpp_p3::v06::Prover;

/// Returns the number of threads on which this release proves.
pub(crate) fn threads() -> usize {
    p3::maybe_rayon::prelude::current_num_threads()
}

/// The first entry, the first hiding entry and the crate's own tests have the three encodings of digests.
pub(crate) const ENTRIES: &[Entry] = &[
    entry!(V06, Batch, KoalaBear4, Poseidon2W16),
    #[cfg(feature = "exhaustive")]
    entry!(V06, Uni, BabyBear4, KeccakBytes),
    #[cfg(feature = "exhaustive")]
    entry!(V06, Batch, BabyBear4, Poseidon2),
    #[cfg(feature = "exhaustive")]
    entry!(V06, Uni, KoalaBear4, Keccak),
    #[cfg(feature = "exhaustive")]
    entry!(V06, Batch, KoalaBear5, KeccakBytes),
    #[cfg(feature = "exhaustive")]
    entry!(V06, Uni, KoalaBear8, Poseidon2W16),
    #[cfg(feature = "exhaustive")]
    entry!(V06, Batch, BabyBear5, Keccak),
    #[cfg(feature = "exhaustive")]
    entry!(V06, Uni, KoalaBear4, Sha256),
    #[cfg(feature = "exhaustive")]
    entry!(V06, Batch, BabyBear4, Blake3),
];

pub(crate) const HIDING_ENTRIES: &[Entry] = &[
    hiding_entry!(V06, Batch, KoalaBear4, Keccak, 4, like),
    #[cfg(feature = "exhaustive")]
    hiding_entry!(V06, Uni, BabyBear4, Poseidon2W16, 2),
    #[cfg(feature = "exhaustive")]
    hiding_entry!(V06, Batch, BabyBear8, Poseidon2, 0),
];

pub(crate) const GOLDILOCKS_ENTRIES: &[Entry] = &[
    entry!(V06, Batch, Goldilocks2, Poseidon2W12),
    #[cfg(feature = "exhaustive")]
    entry!(V06, Uni, Goldilocks3, Poseidon2W8),
    #[cfg(feature = "exhaustive")]
    entry!(V06, Uni, Goldilocks2, Keccak),
    #[cfg(feature = "exhaustive")]
    entry!(V06, Batch, Goldilocks5, KeccakBytes),
    #[cfg(feature = "exhaustive")]
    entry!(V06, Batch, Goldilocks3, Sha256),
    #[cfg(feature = "exhaustive")]
    entry!(V06, Uni, Goldilocks5, Blake3),
    #[cfg(feature = "exhaustive")]
    hiding_entry!(V06, Batch, Goldilocks2, Poseidon2W12W8, 4, like),
    #[cfg(feature = "exhaustive")]
    hiding_entry!(V06, Uni, Goldilocks3, Keccak, 2),
];
