//! Families of PCS types, and access to the text of their members.

use std::fmt::{self, Debug};
use std::marker::PhantomData;

use p3::commit::ExtensionMmcs;
use p3::dft::{NaiveDft, Radix2Bowers};
use p3::field::Field;
use p3::fri::TwoAdicFriPcs;

use super::bowers::READABLE;
use super::p3;
use crate::base::erased::{Erased, Show, same_size};

/// The types of PCS that differ only in their DFT.
pub(crate) trait Scheme {
    type Pcs<D: 'static>: 'static;
    /// The same type as `Pcs`, or its twin if the trees lack `Debug`.
    type Printable<D: Debug + 'static>: Debug + 'static;
}

/// FRI without hiding over the field `F`, the extension `E` and the trees `T`, which are printed as `P`.
pub(crate) struct Plain<F, E, T, P>(PhantomData<(F, E, T, P)>);

impl<F: Field, E: Field, T: 'static, P: Debug + 'static> Scheme for Plain<F, E, T, P> {
    type Pcs<D: 'static> = TwoAdicFriPcs<F, D, T, ExtensionMmcs<F, E, T>>;
    type Printable<D: Debug + 'static> = TwoAdicFriPcs<F, D, P, ExtensionMmcs<F, E, P>>;
}

/// Has the layout of a DFT, but omits its text, whose cached twiddle factors can be millions of numbers.
#[repr(transparent)]
pub(super) struct Silent<D>(D);

impl<D> Debug for Silent<D> {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        Ok(())
    }
}

/// The `Show` function of the scheme `S` with the DFT `D`.
pub(crate) fn show<'a, S: Scheme, D: Debug + 'static>(pcs: &Erased<'a>) -> Option<&'a dyn Debug> {
    // `map` or `?` would compile more generic functions for each of many types.
    match pcs.downcast::<S::Pcs<D>>() {
        Some(pcs) if const { READABLE && same_size::<S::Pcs<D>, S::Printable<Silent<D>>>() } => {
            // SAFETY: The types differ only in transparent wrappers. The documentation of `bowers`
            // states the remaining assumption.
            Some(unsafe { &*(pcs as *const S::Pcs<D> as *const S::Printable<Silent<D>>) })
        }
        Some(pcs) if const { !READABLE && same_size::<S::Pcs<D>, S::Printable<D>>() } => {
            // SAFETY: The types are equal, because a build that reorders fields has no twins of trees.
            Some(unsafe { &*(pcs as *const S::Pcs<D> as *const S::Printable<D>) })
        }
        _ => None,
    }
}

/// Returns the function that shows the PCS of `S` with `Radix2Bowers`, if this build can read it.
pub(crate) const fn show_bowers<S: Scheme>() -> Option<Show> {
    fn twin<'a, S: Scheme>(pcs: &Erased<'a>) -> Option<&'a dyn Debug> {
        let pcs: *const S::Pcs<Radix2Bowers> = pcs.downcast()?;
        // SAFETY: The two types differ only in an empty struct and in transparent wrappers, and the
        // checks below have passed. The documentation of `bowers` states the remaining assumption.
        Some(unsafe { &*pcs.cast::<S::Printable<NaiveDft>>() })
    }
    if READABLE && same_size::<S::Pcs<Radix2Bowers>, S::Printable<NaiveDft>>() {
        Some(twin::<S>)
    } else {
        None
    }
}
