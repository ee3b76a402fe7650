//! Gives Poseidon2 over Goldilocks the `Debug` text that it has over the 31-bit fields.
//!
//! Upstream has one type of this permutation for each instruction set. Only that for NEON implements
//! `Debug`, and none has accessors. A PCS is therefore read as its twin, in which a transparent
//! wrapper takes the place of the permutation. `bowers` states the assumption about twins.

use std::fmt::{self, Debug, Formatter};

use p3::challenger::DuplexChallenger;
use p3::goldilocks::{Goldilocks, Poseidon2Goldilocks};
use p3::symmetric::CryptographicPermutation;

use super::p3;
use crate::base::erased::Erased;

/// Has the layout of a `T`, and the text that `T` lacks.
#[repr(transparent)]
pub(crate) struct Printable<T>(T);

impl<T> Printable<T> {
    pub(crate) fn of(value: &T) -> &Self {
        // SAFETY: The wrapper is transparent.
        unsafe { &*std::ptr::from_ref(value).cast() }
    }
}

/// The [`Show`](crate::erased::Show) function of the type `T`.
pub(crate) fn show<'a, T: 'static>(value: &Erased<'a>) -> Option<&'a dyn Debug>
where
    Printable<T>: Debug,
{
    Some(Printable::of(value.downcast::<T>()?))
}

impl<P, const WIDTH: usize, const RATE: usize> Debug
    for Printable<DuplexChallenger<Goldilocks, P, WIDTH, RATE>>
where
    P: CryptographicPermutation<[Goldilocks; WIDTH]>,
    Printable<P>: Debug,
{
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_struct("DuplexChallenger")
            .field("sponge_state", &self.0.sponge_state)
            .field("input_buffer", &self.0.input_buffer)
            .field("output_buffer", &self.0.output_buffer)
            .field("permutation", Printable::of(&self.0.permutation))
            .finish()
    }
}

#[cfg(all(target_arch = "aarch64", target_feature = "neon"))]
impl<const WIDTH: usize> Debug for Printable<Poseidon2Goldilocks<WIDTH>> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let text = format!("{:?}", self.0).replace("internal_constants_raw", "internal_constants");
        f.write_str(&text.replace("_constants_raw", ""))
    }
}

#[cfg(not(all(target_arch = "aarch64", target_feature = "neon")))]
mod probe {
    use p3::poseidon2::ExternalLayerConstants;

    use super::*;

    type External<const WIDTH: usize> = ExternalLayerConstants<Goldilocks, WIDTH>;
    type Internal = Vec<Goldilocks>;

    /// Prints nothing if the constants are not found, and the caller then misses their fields.
    impl<const WIDTH: usize> Debug for Printable<Poseidon2Goldilocks<WIDTH>> {
        fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
            let Some(offsets) = offsets::<WIDTH>() else {
                return Ok(());
            };
            // SAFETY: All values of a type have their fields at the same offsets.
            let (external, internal) = unsafe { constants(&self.0, offsets) };
            f.debug_struct("Poseidon2")
                .field("external_constants", external)
                .field("internal_constants", internal)
                .finish()
        }
    }

    /// Returns the offsets, in words, at which a permutation keeps the arguments of its constructor.
    ///
    /// It builds a sample, and looks for the vectors that were moved into it. Their addresses on the
    /// heap identify them, so the order of the fields does not matter.
    fn offsets<const WIDTH: usize>() -> Option<[usize; 2]> {
        // Released permutations consist of three vectors, and of three more with packed constants.
        let size = size_of::<Poseidon2Goldilocks<WIDTH>>();
        let vectors = |count| count * size_of::<Internal>();
        if (size != vectors(3) && size != vectors(6)) || size_of::<External<WIDTH>>() != vectors(2)
        {
            return None;
        }
        let rounds = |value| vec![[Goldilocks::new(value); WIDTH]; 4];
        let external = External::<WIDTH>::new(rounds(1), rounds(2));
        let internal = vec![Goldilocks::new(3); 22];
        // SAFETY: Vectors, and structs that consist of vectors, have no padding.
        let (wanted, sample, held) = unsafe {
            let wanted = [words(&external), words(&internal)];
            let sample = Poseidon2Goldilocks::<WIDTH>::new(external, internal);
            let held = words(&sample);
            (wanted, sample, held)
        };
        let [external, internal] =
            wanted.map(|words| held.windows(words.len()).position(|found| found == words));
        let offsets = [external?, internal?];
        // SAFETY: The sample has the words of both arguments at these offsets.
        let (external, internal) = unsafe { constants(&sample, offsets) };
        let intact = external.get_initial_constants()[..] == rounds(1)
            && external.get_terminal_constants()[..] == rounds(2)
            && internal[..] == [Goldilocks::new(3); 22];
        intact.then_some(offsets)
    }

    /// # Safety
    ///
    /// `T` must have no padding, and the alignment of a `usize`.
    unsafe fn words<T>(value: &T) -> Vec<usize> {
        let len = size_of::<T>() / size_of::<usize>();
        // SAFETY: The caller guarantees that the words are initialised and aligned.
        unsafe { std::slice::from_raw_parts(std::ptr::from_ref(value).cast(), len) }.to_vec()
    }

    /// # Safety
    ///
    /// The permutation must keep its constants at these offsets.
    unsafe fn constants<const WIDTH: usize>(
        permutation: &Poseidon2Goldilocks<WIDTH>,
        [external, internal]: [usize; 2],
    ) -> (&External<WIDTH>, &Internal) {
        let start = std::ptr::from_ref(permutation).cast::<usize>();
        // SAFETY: The caller guarantees that fields of these types lie there.
        unsafe { (&*start.add(external).cast(), &*start.add(internal).cast()) }
    }
}
