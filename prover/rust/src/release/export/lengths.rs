//! Recognises a hiding PCS whose salts have any length from 1 to 32.
//!
//! The length is a parameter of the type, but not of its size, so the compiler cannot narrow the
//! candidates down. Compiling the `Debug` code of all 32 types would take six times as long as that
//! of the usual five. With the feature `any-salt`, a PCS with an unusual length is therefore read as
//! its *twin*, the same type with salts of 4 elements. No field depends on the length, and `bowers`
//! states the assumption about layouts under which twins can be exchanged.

use std::any::TypeId;
use std::fmt::Debug;

use super::bowers::READABLE;
use super::scheme::{Scheme, Silent, show};
use crate::base::erased::Erased;

/// The schemes that differ only in the length of their salts.
pub(crate) trait Salted {
    type With<const SALT: usize>: Scheme;
}

/// The type of a PCS with the DFT `D`.
pub(crate) type Pcs<S, D, const SALT: usize> = <<S as Salted>::With<SALT> as Scheme>::Pcs<D>;
/// The type as which it is printed, for a DFT that implements `Debug`.
pub(crate) type Printable<S, D, const SALT: usize> =
    <<S as Salted>::With<SALT> as Scheme>::Printable<D>;

/// Gives access to the text of a PCS of one family of types, and returns the length of its salts.
pub(crate) type Find = for<'a> fn(&Erased<'a>) -> Option<(&'a dyn Debug, u8)>;

/// The [`Find`] function of the schemes `S` with the DFT `D`.
pub(crate) fn find<'a, S: Salted, D: Debug + 'static>(
    pcs: &Erased<'a>,
) -> Option<(&'a dyn Debug, u8)> {
    macro_rules! usual {
        ($($salt:literal)*) => {
            $(if let Some(pcs) = show::<S::With<$salt>, D>(pcs) {
                return Some((pcs, $salt));
            })*
        };
    }
    usual!(4 5 6 7 8);
    find_twin::<S, D, Silent<D>>(pcs)
}

/// Is like `find`, but reads every PCS as its twin with the DFT `T`. That is a wrapper of `D`, or the
/// twin of `Radix2Bowers`.
pub(crate) fn find_twin<'a, S: Salted, D: 'static, T: Debug + 'static>(
    pcs: &Erased<'a>,
) -> Option<(&'a dyn Debug, u8)> {
    macro_rules! types {
        ($($salt:literal)*) => { [$(TypeId::of::<Pcs<S, D, $salt>>()),*] };
    }
    let types = types!(
        1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31 32
    );
    let (index, address) = pcs.among(&types)?;
    let salt = index as u8 + 1;
    let allowed = cfg!(feature = "any-salt") || (4..=8).contains(&salt);
    if !allowed || !READABLE || !pcs.has_layout_of::<Printable<S, T, 4>>() {
        return None;
    }
    // SAFETY: The address is that of a live PCS of one of the types above. The twin differs from it
    // only in a constant that no field uses, and possibly in an empty DFT and in transparent
    // wrappers. The checks have passed, and the documentation of `bowers` states the remaining assumption.
    let twin = unsafe { &*address.cast::<Printable<S, T, 4>>() };
    Some((twin, salt))
}
