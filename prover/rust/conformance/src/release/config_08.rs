//! Builds a configuration as releases 0.8 and 0.9 do.

use super::p3::fri::FriParameters;
use super::p3::uni_stark::StarkConfig;
use crate::case::Scheme;

pub(super) fn fri_parameters<M>(scheme: &Scheme, mmcs: M) -> FriParameters<M> {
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

pub(super) fn stark_config<P: Clone, E: Clone, C: Clone>(
    scheme: &Scheme,
    pcs: P,
    challenger: C,
) -> StarkConfig<P, E, C> {
    StarkConfig::new(pcs, challenger)
        .with_lookup_proof_of_work_bits(scheme.grinding.lookup)
        .with_ood_proof_of_work_bits(scheme.grinding.out_of_domain)
}

pub(super) fn outcome<T>(result: Result<T, impl std::fmt::Debug>) -> Result<T, String> {
    result.map_err(|error| format!("{error:?}"))
}
