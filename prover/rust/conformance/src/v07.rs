//! What is particular to Plonky3 0.7.0.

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
#[path = "release/lookups_07.rs"]
mod lookups;
#[allow(unused_imports)]
#[path = "../../src/release/p3_07.rs"]
mod p3;
#[path = "release/provers.rs"]
mod provers;
#[path = "release/subject.rs"]
mod subject;

use crate::subject::Entry;
use config::{fri_parameters, outcome, stark_config};
use p3_blake3_07 as blake3;
use p3_sha256_07 as sha256;
use provers::{entry, hiding_entry};
use rand::rngs::StdRng as Generator;
use rpp_p3::v07::Prover;

/// Returns the number of threads on which this release proves.
pub(crate) fn threads() -> usize {
    p3::maybe_rayon::prelude::current_num_threads()
}

/// The command `families` needs the first four entries.
pub(crate) const ENTRIES: &[Entry] = &[
    entry!(V07, Batch, KoalaBear4, Poseidon2),
    entry!(V07, Batch, KoalaBear4, Keccak),
    entry!(V07, Batch, KoalaBear5, Poseidon2),
    entry!(V07, Batch, KoalaBear5, Keccak),
    entry!(V07, Uni, KoalaBear4, Keccak),
    entry!(V07, Uni, BabyBear4, Poseidon2W16),
    entry!(V07, Batch, BabyBear4, KeccakBytes),
];

#[cfg(feature = "exhaustive")]
pub(crate) const EXHAUSTIVE_ENTRIES: &[Entry] = &[
    entry!(V07, Uni, KoalaBear4, Poseidon2),
    entry!(V07, Uni, KoalaBear4, Poseidon2W16),
    entry!(V07, Batch, KoalaBear4, Poseidon2W16),
    entry!(V07, Uni, KoalaBear4, KeccakBytes),
    entry!(V07, Batch, KoalaBear4, KeccakBytes),
    entry!(V07, Uni, BabyBear4, Poseidon2),
    entry!(V07, Batch, BabyBear4, Poseidon2),
    entry!(V07, Batch, BabyBear4, Poseidon2W16),
    entry!(V07, Uni, BabyBear4, Keccak),
    entry!(V07, Batch, BabyBear4, Keccak),
    entry!(V07, Uni, BabyBear4, KeccakBytes),
    entry!(V07, Uni, KoalaBear5, Poseidon2),
    entry!(V07, Uni, KoalaBear5, Poseidon2W16),
    entry!(V07, Batch, KoalaBear5, Poseidon2W16),
    entry!(V07, Uni, KoalaBear5, Keccak),
    entry!(V07, Uni, KoalaBear5, KeccakBytes),
    entry!(V07, Batch, KoalaBear5, KeccakBytes),
    entry!(V07, Uni, BabyBear4, Sha256),
    entry!(V07, Batch, KoalaBear4, Blake3),
];

pub(crate) const HIDING_ENTRIES: &[Entry] = &[
    hiding_entry!(V07, Batch, BabyBear4, KeccakBytes, 32),
    hiding_entry!(V07, Uni, KoalaBear4, Keccak, 1, like),
    #[cfg(feature = "exhaustive")]
    hiding_entry!(V07, Batch, KoalaBear5, Poseidon2W16, 0),
    #[cfg(feature = "exhaustive")]
    hiding_entry!(V07, Uni, BabyBear8, Poseidon2, 7),
    #[cfg(feature = "exhaustive")]
    hiding_entry!(V07, Batch, KoalaBear4, Sha256, 4),
];

pub(crate) const GOLDILOCKS_ENTRIES: &[Entry] = &[
    entry!(V07, Uni, Goldilocks5, Keccak),
    #[cfg(feature = "exhaustive")]
    entry!(V07, Uni, Goldilocks5, KeccakBytes),
    #[cfg(feature = "exhaustive")]
    entry!(V07, Batch, Goldilocks2, Poseidon2W8),
    #[cfg(feature = "exhaustive")]
    entry!(V07, Uni, Goldilocks3, Poseidon2W12),
    #[cfg(feature = "exhaustive")]
    entry!(V07, Batch, Goldilocks5, Poseidon2W12W8),
    #[cfg(feature = "exhaustive")]
    entry!(V07, Uni, Goldilocks2, Sha256),
    #[cfg(feature = "exhaustive")]
    entry!(V07, Batch, Goldilocks2, Blake3),
    #[cfg(feature = "exhaustive")]
    hiding_entry!(V07, Uni, Goldilocks2, Poseidon2W8, 4),
    #[cfg(feature = "exhaustive")]
    hiding_entry!(V07, Batch, Goldilocks3, Sha256, 0, like),
];
