//! Builds a configuration as releases 0.6 and 0.7 do.

use super::p3::fri::FriParameters;
use super::p3::uni_stark::StarkConfig;
use crate::case::Scheme;

pub(super) fn fri_parameters<M>(scheme: &Scheme, mmcs: M) -> FriParameters<M> {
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

pub(super) fn stark_config<P: Clone, E: Clone, C: Clone>(
    _: &Scheme,
    pcs: P,
    challenger: C,
) -> StarkConfig<P, E, C> {
    StarkConfig::new(pcs, challenger)
}

/// These releases report errors of set-up and proving by panicking.
pub(super) fn outcome<T>(value: T) -> Result<T, String> {
    Ok(value)
}
