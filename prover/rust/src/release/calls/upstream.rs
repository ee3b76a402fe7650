//! Keeps upstream's prover out of its deadlock.

use p3::uni_stark::StarkGenericConfig;

use super::export::config;
use super::{CAN_DEADLOCK, p3};
use crate::base::one_thread;
use crate::calls::deadlock::Risk;
use crate::calls::fallback::Fallback;

/// Runs upstream's batch prover after a fallback, on one thread if it could otherwise deadlock.
///
/// # Safety
///
/// Everything that `prove` uses, apart from the configuration, must be `Sync`.
pub(super) unsafe fn run_batch<SC: StarkGenericConfig, T>(
    config: &SC,
    fallback: &Fallback,
    prove: impl FnOnce() -> T,
) -> T {
    let risk = deadlock_risk(config).zip(fallback.error.as_deref());
    if risk.is_some_and(|(risk, error)| risk.needs_one_thread(error)) {
        // SAFETY: Inside a pool, this branch needs a configuration of upstream's own types, which are
        // `Sync` and give a proof that is `Send`. The caller vouches for the other arguments.
        unsafe { one_thread::run(prove) }
    } else {
        prove()
    }
}

/// Returns the risk that upstream's prover deadlocks with this configuration, if there is one.
fn deadlock_risk<SC: StarkGenericConfig>(config: &SC) -> Option<Risk> {
    let locks = CAN_DEADLOCK && config.is_zk() != 0;
    if !locks || config::pool_size()? == 1 {
        return None;
    }
    if one_thread::is_in_pool() && !config::is_upstreams(config) {
        return Some(Risk::Unavoidable);
    }
    Some(Risk::Avoidable)
}
