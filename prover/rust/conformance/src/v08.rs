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
#[path = "release/hashes.rs"]
mod hashes;
#[path = "release/subject.rs"]
mod subject;

use crate::case::Scheme;
use crate::subject::Entry;
use p3::fri::FriParameters;
use p3::uni_stark::StarkConfig;
use subject::entry;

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
        batch_proof_of_work_bits: scheme.grinding.batch,
        commit_proof_of_work_bits: scheme.grinding.fold,
        query_proof_of_work_bits: scheme.grinding.query,
        mmcs,
    }
}

fn stark_config<P: Clone, E: Clone, C: Clone>(
    scheme: &Scheme,
    pcs: P,
    challenger: C,
) -> StarkConfig<P, E, C> {
    StarkConfig::new(pcs, challenger)
        .with_lookup_proof_of_work_bits(scheme.grinding.lookup)
        .with_ood_proof_of_work_bits(scheme.grinding.out_of_domain)
}

fn outcome<T>(result: Result<T, impl std::fmt::Debug>) -> Result<T, String> {
    result.map_err(|error| format!("{error:?}"))
}

pub(crate) const ENTRIES: &[Entry] = &[
    entry!(V08, KoalaBear4, Poseidon2),
    entry!(V08, KoalaBear4, Poseidon2W16),
    entry!(V08, KoalaBear4, Keccak),
    entry!(V08, KoalaBear4, KeccakBytes),
    entry!(V08, BabyBear4, Poseidon2),
    entry!(V08, BabyBear4, Poseidon2W16),
    entry!(V08, BabyBear4, Keccak),
    entry!(V08, BabyBear4, KeccakBytes),
    #[cfg(feature = "exhaustive")]
    entry!(V08, KoalaBear5, Poseidon2),
    entry!(V08, KoalaBear5, Poseidon2W16),
    #[cfg(feature = "exhaustive")]
    entry!(V08, KoalaBear5, Keccak),
    entry!(V08, KoalaBear5, KeccakBytes),
];
