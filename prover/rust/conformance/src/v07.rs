//! What is particular to Plonky3 0.7.0.

/// The crates of this release, under the names that the shared modules use.
mod p3 {
    pub(super) use p3_air_07 as air;
    pub(super) use p3_baby_bear_07 as baby_bear;
    pub(super) use p3_batch_stark_07 as batch_stark;
    pub(super) use p3_challenger_07 as challenger;
    pub(super) use p3_commit_07 as commit;
    pub(super) use p3_dft_07 as dft;
    pub(super) use p3_field_07 as field;
    pub(super) use p3_fri_07 as fri;
    pub(super) use p3_keccak_07 as keccak;
    pub(super) use p3_koala_bear_07 as koala_bear;
    pub(super) use p3_lookup_07 as lookup;
    pub(super) use p3_matrix_07 as matrix;
    pub(super) use p3_maybe_rayon_07 as maybe_rayon;
    pub(super) use p3_merkle_tree_07 as merkle_tree;
    pub(super) use p3_poseidon2_07 as poseidon2;
    pub(super) use p3_symmetric_07 as symmetric;
    pub(super) use p3_uni_stark_07 as uni_stark;
    pub(super) use rpp_p3::v07::Prover;
}

#[path = "release/air.rs"]
mod air;
#[path = "release/hashes.rs"]
mod hashes;
#[path = "release/provers.rs"]
mod provers;
#[path = "release/subject.rs"]
mod subject;

use crate::case::Scheme;
use crate::subject::Entry;
use p3::fri::FriParameters;
use p3::uni_stark::StarkConfig;
use provers::entry;

/// Returns the number of threads on which this release proves.
pub(crate) fn threads() -> usize {
    p3::maybe_rayon::prelude::current_num_threads()
}

fn fri_parameters<M>(scheme: &Scheme, mmcs: M) -> FriParameters<M> {
    FriParameters {
        log_blowup: scheme.log_blowup,
        log_final_poly_len: scheme.log_final_poly_len,
        max_log_arity: scheme.max_log_arity,
        num_queries: scheme.num_queries,
        commit_proof_of_work_bits: scheme.grinding.fold,
        query_proof_of_work_bits: scheme.grinding.query,
        mmcs,
    }
}

fn stark_config<P: Clone, E: Clone, C: Clone>(
    _: &Scheme,
    pcs: P,
    challenger: C,
) -> StarkConfig<P, E, C> {
    StarkConfig::new(pcs, challenger)
}

/// This release reports errors of set-up and proving by panicking.
fn outcome<T>(value: T) -> Result<T, String> {
    Ok(value)
}

pub(crate) const ENTRIES: &[Entry] = &[
    entry!(V07, Uni, KoalaBear4, Poseidon2),
    entry!(V07, Batch, KoalaBear4, Poseidon2),
    entry!(V07, Uni, KoalaBear4, Poseidon2W16),
    entry!(V07, Batch, KoalaBear4, Poseidon2W16),
    entry!(V07, Uni, KoalaBear4, Keccak),
    entry!(V07, Batch, KoalaBear4, Keccak),
    entry!(V07, Uni, KoalaBear4, KeccakBytes),
    entry!(V07, Batch, KoalaBear4, KeccakBytes),
    entry!(V07, Uni, BabyBear4, Poseidon2),
    entry!(V07, Batch, BabyBear4, Poseidon2),
    entry!(V07, Uni, BabyBear4, Poseidon2W16),
    entry!(V07, Batch, BabyBear4, Poseidon2W16),
    entry!(V07, Uni, BabyBear4, Keccak),
    entry!(V07, Batch, BabyBear4, Keccak),
    entry!(V07, Uni, BabyBear4, KeccakBytes),
    entry!(V07, Batch, BabyBear4, KeccakBytes),
    entry!(V07, Uni, KoalaBear5, Poseidon2),
    entry!(V07, Batch, KoalaBear5, Poseidon2),
    #[cfg(feature = "exhaustive")]
    entry!(V07, Uni, KoalaBear5, Poseidon2W16),
    #[cfg(feature = "exhaustive")]
    entry!(V07, Batch, KoalaBear5, Poseidon2W16),
    entry!(V07, Uni, KoalaBear5, Keccak),
    entry!(V07, Batch, KoalaBear5, Keccak),
    #[cfg(feature = "exhaustive")]
    entry!(V07, Uni, KoalaBear5, KeccakBytes),
    #[cfg(feature = "exhaustive")]
    entry!(V07, Batch, KoalaBear5, KeccakBytes),
];
