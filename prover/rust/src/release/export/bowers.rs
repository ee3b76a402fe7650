//! Reads a PCS whose DFT is `Radix2Bowers`. This module, `lengths`, `printable`, `scheme` and `tree` rely on layouts.
//!
//! `Radix2Bowers` does not implement `Debug`, so its PCS has no text. The PCS is read as its *twin*,
//! the same type with `NaiveDft`. Both DFTs are empty structs. rustc lays out a struct from the
//! layouts of its fields, so twins have one layout, but the language does not promise that.
//! `-Zrandomize-layout` is the known exception, and such a PCS is then not recognised.

use std::fmt::Debug;
use std::mem::offset_of;

use p3::dft::{NaiveDft, Radix2Bowers};
use p3::fri::FriParameters;

use super::p3;
use super::scheme::Scheme;
use crate::base::erased::{Erased, Show, same_size};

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

/// Returns the function that shows the PCS of `S` with `Radix2Bowers`, if this build can read it.
pub(crate) const fn show<S: Scheme>() -> Option<Show> {
    fn twin<'a, S: Scheme>(pcs: &Erased<'a>) -> Option<&'a dyn Debug> {
        let pcs: *const S::Pcs<Radix2Bowers> = pcs.downcast()?;
        // SAFETY: The two types differ only in an empty struct and in transparent wrappers, and the
        // checks below have passed. The module's documentation states the remaining assumption.
        Some(unsafe { &*pcs.cast::<S::Printable<NaiveDft>>() })
    }
    if READABLE && same_size::<S::Pcs<Radix2Bowers>, S::Printable<NaiveDft>>() {
        Some(twin::<S>)
    } else {
        None
    }
}
