//! Finds a PCS among the supported types, and gives access to its `Debug` text.
//!
//! Thousands of types are supported, so each of them costs only its `TypeId`. The code that prints
//! a PCS is compiled for far fewer *views*. A view is the same struct as the PCS, with two changes
//! to its arguments:
//!
//! - Arguments that are stored get `repr(transparent)` wrappers, which leave out their text. A
//!   DFT's caches take up to 100 MB and 0.4 s to print, and a generator's state is secret.
//! - Arguments that are not stored become `()` or 0. These are the fields, the packings
//!   and the length of the salts. [`Row::of`] checks at compile time that they take no room.
//!
//! The compiler lays out a struct from the layouts of its fields. Both changes keep those.
//! `-Zrandomize-layout` is the exception, and no PCS is recognised under it.

use std::any::TypeId;
use std::fmt::Debug;

use p3::commit::ExtensionMmcs;
use p3::dft::{NaiveDft, Radix2Bowers, Radix2DFTSmallBatch, Radix2Dit, Radix2DitParallel};
use p3::field::TwoAdicField;
use p3::fri::TwoAdicFriPcs;
use p3::merkle_tree::MerkleTreeMmcs;
use p3::monty_31::dft::RecursiveDft;

use super::{hiding, p3};
use crate::debug_text::{Detail, Hidden};
use crate::viewer::{Viewer, Widen, widen};

/// A recognised PCS.
#[derive(Clone, Copy)]
pub(super) struct Found {
    pub viewer: Viewer,
    /// The salt elements in each leaf, if the PCS hides. Plain Merkle trees have 0.
    pub salt: Option<u32>,
}

/// Finds a PCS over the field `F`, the extension `E` and the hashes of the plain trees `T`.
pub(super) fn find<F: TwoAdicField, E: 'static, T: hiding::Trees>(id: TypeId) -> Option<Found> {
    let plain = const { &Row::of::<F, E, T, T::View, Plain>(None) };
    plain.find(id).or_else(|| hiding::find::<F, E, T>(id))
}

/// Upstream's plain binary Merkle trees.
pub(super) trait Trees: 'static {
    type View: Debug;
}

impl<P, PW, H, C, const DIGEST: usize> Trees for MerkleTreeMmcs<P, PW, H, C, 2, DIGEST>
where
    Self: 'static,
    H: Debug,
    C: Debug,
{
    type View = MerkleTreeMmcs<(), (), H, C, 2, DIGEST>;
}

/// One of upstream's PCS structs, which takes a field, a DFT, and the trees of inputs and of FRI.
pub(super) trait Scheme {
    type Pcs<F: 'static, D: 'static, T: 'static, U: 'static>: 'static;
    /// The same struct, which shows no further argument.
    type View<D: Debug + 'static, T: Debug + 'static, U: Debug + 'static>: Debug + 'static;
}

struct Plain;

impl Scheme for Plain {
    type Pcs<F: 'static, D: 'static, T: 'static, U: 'static> = TwoAdicFriPcs<F, D, T, U>;
    type View<D: Debug + 'static, T: Debug + 'static, U: Debug + 'static> =
        TwoAdicFriPcs<(), D, T, U>;
}

/// Returns the identity of one type. Rust 1.88 cannot compute it in a constant.
type Identify = fn() -> TypeId;

/// Six types of PCS that differ only in their DFT.
pub(super) struct Row {
    types: [(Identify, Widen); 6],
    salt: Option<u32>,
}

impl Row {
    /// Lists the types with the trees `T`, whose view is `V`.
    pub(super) const fn of<
        F: TwoAdicField,
        E: 'static,
        T: 'static,
        V: Debug + 'static,
        S: Scheme,
    >(
        salt: Option<u32>,
    ) -> Self {
        assert!(size_of::<T>() == size_of::<V>() && align_of::<T>() == align_of::<V>());
        assert!(size_of::<ExtensionMmcs<F, E, T>>() == size_of::<T>());
        assert!(size_of::<S::Pcs<F, (), T, T>>() == size_of::<S::View<(), V, V>>());
        macro_rules! with {
            ($($dft:ty),*) => {
                [$((
                    TypeId::of::<S::Pcs<F, $dft, T, ExtensionMmcs<F, E, T>>>,
                    widen::<S::View<Hidden<$dft>, Detail<V>, Detail<ExtensionMmcs<(), (), V>>>>,
                )),*]
            };
        }
        let types: [(Identify, Widen); 6] = with!(
            Radix2DitParallel<F>,
            Radix2Dit<F>,
            Radix2DFTSmallBatch<F>,
            RecursiveDft<F>,
            Radix2Bowers,
            NaiveDft
        );
        Self { types, salt }
    }

    pub(super) fn find(&self, id: TypeId) -> Option<Found> {
        let &(_, widen) = self.types.iter().find(|(identify, _)| identify() == id)?;
        Some(Found {
            // SAFETY: `id` is that of the PCS whose view `widen` casts to.
            viewer: unsafe { Viewer::new(id, widen) },
            salt: self.salt,
        })
    }
}
