//! Selects, at compile time, the supported types of PCS that a caller's PCS can be.
//!
//! A PCS is read through the `Debug` implementation of its true type, and thousands of types are
//! supported. Stable Rust cannot compare two types in a constant, but it can compare their sizes.
//! A constant therefore lists the *candidates*: the types that have the field, the extension and the
//! layout of the caller's PCS. Code is generated only for them, and `TypeId` decides at run time.

use std::fmt::Debug;

use p3::dft::{NaiveDft, Radix2Bowers, Radix2DFTSmallBatch, Radix2Dit, Radix2DitParallel};
use p3::field::TwoAdicField;
use p3::monty_31::dft::RecursiveDft;

use super::lengths::{self, Find, Salted};
use super::p3;
use super::scheme::{Scheme, show, show_bowers};
use crate::base::erased::{Erased, Show};
use crate::format::scheme::Suite;

/// Reports whether a field can be one of the 31-bit fields, which alone have `RecursiveDft`.
const fn has_recursive_dft<F>() -> bool {
    size_of::<F>() == size_of::<u32>()
}

/// What the type of a PCS says about its Merkle trees.
#[derive(Clone, Copy)]
pub(crate) struct Leaves {
    pub suite: Suite,
    /// The salt elements in each leaf, if the PCS hides. Plain Merkle trees have 0.
    pub salt: Option<u8>,
}

/// One type of PCS, or a family of types that differ only in the length of their salts.
#[derive(Clone, Copy)]
enum Candidate {
    One(Show, Leaves),
    Family(Find, Suite),
}

/// The supported types of PCS that have one size and alignment.
pub(crate) struct Candidates {
    size: usize,
    align: usize,
    len: usize,
    /// A list that outgrows this array is a compile error.
    list: [Option<Candidate>; 512],
}

impl Candidates {
    /// Returns an empty list for the PCS `P`.
    pub(crate) const fn new<P>() -> Self {
        Self {
            size: size_of::<P>(),
            align: align_of::<P>(),
            len: 0,
            list: [None; 512],
        }
    }

    /// Adds the candidates of one scheme with each of upstream's DFTs.
    pub(crate) const fn add_scheme<F: TwoAdicField, S: Scheme>(
        &mut self,
        suite: Suite,
        salt: Option<u8>,
    ) {
        let leaves = Leaves { suite, salt };
        self.add::<S, Radix2DitParallel<F>>(leaves);
        self.add::<S, Radix2Dit<F>>(leaves);
        self.add::<S, Radix2DFTSmallBatch<F>>(leaves);
        if has_recursive_dft::<F>() {
            self.add::<S, RecursiveDft<F>>(leaves);
        }
        self.add::<S, NaiveDft>(leaves);
        if self.fits::<S::Pcs<Radix2Bowers>>()
            && let Some(show) = show_bowers::<S>()
        {
            self.push(Candidate::One(show, leaves));
        }
    }

    /// Adds the candidates of salted schemes with each of upstream's DFTs.
    pub(crate) const fn add_salted<F: TwoAdicField, S: Salted>(&mut self, suite: Suite) {
        self.add_family::<S, Radix2DitParallel<F>>(suite);
        self.add_family::<S, Radix2Dit<F>>(suite);
        self.add_family::<S, Radix2DFTSmallBatch<F>>(suite);
        if has_recursive_dft::<F>() {
            self.add_family::<S, RecursiveDft<F>>(suite);
        }
        self.add_family::<S, NaiveDft>(suite);
        if self.fits::<lengths::Pcs<S, Radix2Bowers, 4>>() {
            let find = lengths::find_twin::<S, Radix2Bowers, NaiveDft>;
            self.push(Candidate::Family(find, suite));
        }
    }

    const fn add<S: Scheme, D: Debug + 'static>(&mut self, leaves: Leaves) {
        if self.fits::<S::Pcs<D>>() {
            self.push(Candidate::One(show::<S, D>, leaves));
        }
    }

    const fn add_family<S: Salted, D: Debug + 'static>(&mut self, suite: Suite) {
        if self.fits::<lengths::Pcs<S, D, 4>>() {
            self.push(Candidate::Family(lengths::find::<S, D>, suite));
        }
    }

    const fn fits<P>(&self) -> bool {
        size_of::<P>() == self.size && align_of::<P>() == self.align
    }

    const fn push(&mut self, candidate: Candidate) {
        self.list[self.len] = Some(candidate);
        self.len += 1;
    }

    /// Finds the type of a PCS, and gives access to its text.
    pub(crate) fn find<'a>(&self, pcs: &Erased<'a>) -> Option<(&'a dyn Debug, Leaves)> {
        let mut candidates = self.list[..self.len].iter().flatten();
        candidates.find_map(|&candidate| match candidate {
            Candidate::One(show, leaves) => Some((show(pcs)?, leaves)),
            Candidate::Family(find, suite) => {
                let (text, salt) = find(pcs)?;
                let salt = Some(salt);
                Some((text, Leaves { suite, salt }))
            }
        })
    }
}
