//! The threads that the caller has given to Plonky3.

use std::any::{Any, TypeId};
use std::ops::Range;

use p3::maybe_rayon::prelude::{IntoParallelIterator, current_num_threads};

use super::p3;
use crate::base::settings;

/// Returns the size of the current rayon pool, if upstream's feature `parallel` is on.
pub(crate) fn pool_size() -> Option<usize> {
    // Without the feature, upstream's parallel iterator over a range is the range itself.
    let serial = (0..0usize).into_par_iter().type_id() == TypeId::of::<Range<usize>>();
    (!serial).then(current_num_threads)
}

/// Returns the number of threads that a call may use.
pub(crate) fn threads() -> usize {
    pool_size().unwrap_or_else(settings::default_threads)
}
