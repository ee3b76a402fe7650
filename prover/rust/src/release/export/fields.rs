//! Recognises upstream's fields by their identity, and reads their elements.

use std::borrow::Cow;

use p3::baby_bear::BabyBear;
use p3::field::Field;
use p3::field::extension::{
    BinomialExtensionField, CubicTrinomialExtensionField, QuinticTrinomialExtensionField,
};
use p3::goldilocks::Goldilocks;
use p3::koala_bear::KoalaBear;

use super::p3;
use crate::Error;
use crate::base::erased::Type;
use crate::export::unsupported;
use crate::format::as_bytes;
use crate::format::prime::Prime;

pub(crate) fn prime(field: Type) -> Result<Prime, Error> {
    if field.is::<KoalaBear>() {
        Ok(Prime::KoalaBear)
    } else if field.is::<BabyBear>() {
        Ok(Prime::BabyBear)
    } else if field.is::<Goldilocks>() {
        Ok(Prime::Goldilocks)
    } else {
        Err(Error::unsupported(unsupported::part("field", field.name)))
    }
}

/// Returns the degree of an extension of the given field.
pub(crate) fn degree(prime: Prime, extension: Type) -> Result<u32, Error> {
    let known = [
        (4, extension.is::<BinomialExtensionField<KoalaBear, 4>>()),
        (
            5,
            extension.is::<QuinticTrinomialExtensionField<KoalaBear>>(),
        ),
        (8, extension.is::<BinomialExtensionField<KoalaBear, 8>>()),
        (4, extension.is::<BinomialExtensionField<BabyBear, 4>>()),
        (5, extension.is::<BinomialExtensionField<BabyBear, 5>>()),
        (8, extension.is::<BinomialExtensionField<BabyBear, 8>>()),
        (2, extension.is::<BinomialExtensionField<Goldilocks, 2>>()),
        (
            3,
            extension.is::<CubicTrinomialExtensionField<Goldilocks>>(),
        ),
        (5, extension.is::<BinomialExtensionField<Goldilocks, 5>>()),
    ];
    let found = known
        .into_iter()
        .find_map(|(degree, is)| is.then_some(degree));
    found.ok_or_else(|| {
        let only = match prime {
            Prime::Goldilocks => " (only degrees 2, 3 and 5)",
            _ => " (only degrees 4, 5 and 8)",
        };
        Error::unsupported(unsupported::part("extension field", extension.name) + only)
    })
}

/// Returns the words of field elements without a copy. An element of Goldilocks may exceed the modulus.
pub(crate) fn in_memory<F>(values: &[F]) -> Result<&[u32], Error> {
    let len = values.len() * prime(Type::of::<F>())?.words();
    // SAFETY: `MontyField31` is `repr(transparent)` over a `u32`, and `Goldilocks` over a `u64`.
    Ok(unsafe { std::slice::from_raw_parts(values.as_ptr().cast(), len) })
}

/// Returns the memory of field elements. Arithmetic gives wrong results unless each stays below the modulus.
pub(crate) fn bytes_mut<F>(values: &mut [F]) -> Result<&mut [u8], Error> {
    let len = size_of_val(in_memory(values)?);
    // SAFETY: `in_memory` accepts only transparent wrappers of integers, for which all bytes are valid.
    Ok(unsafe { std::slice::from_raw_parts_mut(values.as_mut_ptr().cast(), len) })
}

/// Reports whether all elements are below the modulus in memory.
pub(crate) fn are_reduced<F>(values: &[F]) -> bool {
    match (prime(Type::of::<F>()), in_memory(values)) {
        (Ok(prime @ Prime::Goldilocks), Ok(words)) => {
            matches!(prime.reduced(as_bytes(words)), Cow::Borrowed(_))
        }
        (Ok(prime), Ok(words)) => u64::from(words.iter().copied().fold(0, u32::max)) < prime as u64,
        _ => false,
    }
}

/// Returns the words of field elements as the files hold them.
pub(crate) fn words<F>(values: &[F]) -> Result<Vec<u32>, Error> {
    Ok(reduced(prime(Type::of::<F>())?, in_memory(values)?))
}

/// Returns the elements that have these words, which are as the files hold them. The field must be supported.
pub(crate) fn elements<F: Field>(words: &[u32]) -> Vec<F> {
    let mut elements = F::zero_vec(size_of_val(words) / size_of::<F>());
    if let Ok(bytes) = bytes_mut(&mut elements) {
        bytes.copy_from_slice(as_bytes(words));
    }
    elements
}

fn reduced(prime: Prime, words: &[u32]) -> Vec<u32> {
    match prime.reduced(as_bytes(words)) {
        Cow::Borrowed(_) => words.to_vec(),
        Cow::Owned(bytes) => (bytes.as_chunks().0.iter())
            .map(|&word| u32::from_le_bytes(word))
            .collect(),
    }
}

/// Returns the words of one element, of which the second is 0 in a 31-bit field.
pub(crate) fn element<F>(value: &F) -> Result<[u32; 2], Error> {
    Ok(match *in_memory(std::slice::from_ref(value))? {
        [low, high] => {
            let value = (u64::from(high) << 32 | u64::from(low)) % Prime::Goldilocks as u64;
            [value as u32, (value >> 32) as u32]
        }
        ref words => [words[0], 0],
    })
}
