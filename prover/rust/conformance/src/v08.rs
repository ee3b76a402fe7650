//! What is particular to Plonky3 0.8.0.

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
#[path = "../../src/release/p3_08.rs"]
mod p3;
#[path = "release/provers.rs"]
mod provers;
#[path = "release/subject.rs"]
mod subject;

use crate::subject::Entry;
use config::{fri_parameters, outcome, stark_config};
use p3_blake3_08 as blake3;
use p3_sha256_08 as sha256;
use provers::{entry, hiding_entry};
use rand::rngs::StdRng as Generator;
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
    entry!(V08, Uni, KoalaBear8, Sha256),
    entry!(V08, Batch, KoalaBear4, Sha256),
    entry!(V08, Batch, BabyBear5, Sha256),
    entry!(V08, Uni, BabyBear4, Blake3),
    entry!(V08, Batch, KoalaBear5, Blake3),
    entry!(V08, Uni, BabyBear8, Blake3),
];

pub(crate) const HIDING_ENTRIES: &[Entry] = hiding::entries!(V08, hiding_entry);

pub(crate) const GOLDILOCKS_ENTRIES: &[Entry] = &[
    entry!(V08, Batch, Goldilocks3, Poseidon2W12W8),
    #[cfg(feature = "exhaustive")]
    entry!(V08, Uni, Goldilocks2, Poseidon2W8),
    #[cfg(feature = "exhaustive")]
    entry!(V08, Batch, Goldilocks5, Poseidon2W12),
    #[cfg(feature = "exhaustive")]
    entry!(V08, Batch, Goldilocks2, Keccak),
    #[cfg(feature = "exhaustive")]
    entry!(V08, Uni, Goldilocks3, KeccakBytes),
    #[cfg(feature = "exhaustive")]
    entry!(V08, Batch, Goldilocks5, Sha256),
    #[cfg(feature = "exhaustive")]
    entry!(V08, Uni, Goldilocks3, Blake3),
];
