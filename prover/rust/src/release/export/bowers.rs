//! Decides whether a PCS whose DFT is `Radix2Bowers` can be read. The modules `lengths`, `printable`, `scheme` and `tree` rely on layouts.
//!
//! `Radix2Bowers` does not implement `Debug`, so its PCS has no text. The PCS is read as its *twin*,
//! the same type with `NaiveDft`. Both DFTs are empty structs. rustc lays out a struct from the
//! layouts of its fields, so twins have one layout, but the language does not promise that.
//! `-Zrandomize-layout` is the known exception, and such a PCS is then not recognised.

use std::mem::offset_of;

use p3::dft::{NaiveDft, Radix2Bowers};
use p3::fri::FriParameters;

use super::p3;
use crate::base::erased::same_size;

/// Whether both DFTs are empty, and `p3-fri` was compiled without `-Zrandomize-layout`.
pub(crate) const READABLE: bool = same_size::<Radix2Bowers, ()>()
    && same_size::<NaiveDft, ()>()
    && keeps_order::<Radix2Bowers>()
    && keeps_order::<NaiveDft>()
    && keeps_order::<()>();

/// Probes a struct of `p3-fri` that has public fields. One shuffle in 720 keeps their order.
const fn keeps_order<M>() -> bool {
    let [a, b, c, d, e, f] = [
        offset_of!(FriParameters<M>, log_blowup),
        offset_of!(FriParameters<M>, log_final_poly_len),
        offset_of!(FriParameters<M>, max_log_arity),
        offset_of!(FriParameters<M>, num_queries),
        offset_of!(FriParameters<M>, commit_proof_of_work_bits),
        offset_of!(FriParameters<M>, query_proof_of_work_bits),
    ];
    a < b && b < c && c < d && d < e && e < f
}
