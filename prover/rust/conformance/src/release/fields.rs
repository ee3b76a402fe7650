//! The fields, with their permutations and challengers.

use super::air::{element, elements};
use super::p3::baby_bear::{self, BabyBear, Poseidon2BabyBear};
use super::p3::challenger::{HashChallenger, SerializingChallenger32, SerializingChallenger64};
use super::p3::field::Field;
use super::p3::field::extension::{
    BinomialExtensionField, CubicTrinomialExtensionField, QuinticTrinomialExtensionField,
};
use super::p3::goldilocks::{self, Goldilocks, Poseidon2Goldilocks};
use super::p3::koala_bear::{self, KoalaBear, Poseidon2KoalaBear};
use super::p3::poseidon2::ExternalLayerConstants;
use super::p3::symmetric::{CryptographicHasher, CryptographicPermutation};
use crate::case::{Constants, Scheme};

/// Names the base field of an extension.
pub trait Fields {
    type Base;
}

impl<F, const D: usize> Fields for BinomialExtensionField<F, D> {
    type Base = F;
}

impl<F> Fields for CubicTrinomialExtensionField<F> {
    type Base = F;
}

impl<F> Fields for QuinticTrinomialExtensionField<F> {
    type Base = F;
}

/// Expands to the extension field behind a variant of `case::Field`.
macro_rules! extension {
    (KoalaBear4) => { p3::field::extension::BinomialExtensionField<p3::koala_bear::KoalaBear, 4> };
    (KoalaBear5) => { p3::field::extension::QuinticTrinomialExtensionField<p3::koala_bear::KoalaBear> };
    (KoalaBear8) => { p3::field::extension::BinomialExtensionField<p3::koala_bear::KoalaBear, 8> };
    (BabyBear4) => { p3::field::extension::BinomialExtensionField<p3::baby_bear::BabyBear, 4> };
    (BabyBear5) => { p3::field::extension::BinomialExtensionField<p3::baby_bear::BabyBear, 5> };
    (BabyBear8) => { p3::field::extension::BinomialExtensionField<p3::baby_bear::BabyBear, 8> };
    (Goldilocks2) => { p3::field::extension::BinomialExtensionField<p3::goldilocks::Goldilocks, 2> };
    (Goldilocks3) => { p3::field::extension::CubicTrinomialExtensionField<p3::goldilocks::Goldilocks> };
    (Goldilocks5) => { p3::field::extension::BinomialExtensionField<p3::goldilocks::Goldilocks, 5> };
}

pub(super) use extension;

/// A field that has a Poseidon2 permutation of width `W`.
pub trait Permutes<const W: usize>: Field {
    type Permutation: CryptographicPermutation<[Self; W]>;

    fn permutation(constants: &Option<Constants>) -> Self::Permutation;
}

fn rounds<F: Field, const W: usize>(values: &[u64]) -> Vec<[F; W]> {
    let round = |values: &[u64]| std::array::from_fn(|i| element(values[i]));
    values.chunks(W).map(round).collect()
}

macro_rules! permutes {
    ($field:ty, $permutation:ident, $width:literal, $default:path $(, $borrow:tt)?) => {
        impl Permutes<$width> for $field {
            type Permutation = $permutation<$width>;

            fn permutation(constants: &Option<Constants>) -> Self::Permutation {
                let Some(c) = constants else {
                    return $default();
                };
                let external = ExternalLayerConstants::new(rounds(&c.initial), rounds(&c.terminal));
                Self::Permutation::new($($borrow)? external, $($borrow)? elements(&c.internal))
            }
        }
    };
}

permutes!(
    KoalaBear,
    Poseidon2KoalaBear,
    16,
    koala_bear::default_koalabear_poseidon2_16
);
permutes!(
    KoalaBear,
    Poseidon2KoalaBear,
    24,
    koala_bear::default_koalabear_poseidon2_24
);
permutes!(
    BabyBear,
    Poseidon2BabyBear,
    16,
    baby_bear::default_babybear_poseidon2_16
);
permutes!(
    BabyBear,
    Poseidon2BabyBear,
    24,
    baby_bear::default_babybear_poseidon2_24
);

/// Implements `Permutes` for Goldilocks, whose constructor borrows its arguments only with NEON.
macro_rules! goldilocks_permutes {
    ($width:literal, $default:path) => {
        #[cfg(all(target_arch = "aarch64", target_feature = "neon"))]
        permutes!(Goldilocks, Poseidon2Goldilocks, $width, $default, &);
        #[cfg(not(all(target_arch = "aarch64", target_feature = "neon")))]
        permutes!(Goldilocks, Poseidon2Goldilocks, $width, $default);
    };
}

goldilocks_permutes!(8, goldilocks::default_goldilocks_poseidon2_8);
goldilocks_permutes!(12, goldilocks::default_goldilocks_poseidon2_12);

/// A field and its challenger over a hash of bytes.
pub trait Serializes {
    type Challenger<H: ByteHash>;

    fn challenger<H: ByteHash>(scheme: &Scheme, hash: H) -> Self::Challenger<H>;
}

pub trait ByteHash: CryptographicHasher<u8, [u8; 32]> {}

impl<H: CryptographicHasher<u8, [u8; 32]>> ByteHash for H {}

macro_rules! serializes {
    ($($field:ty: $challenger:ident),*) => {$(
        impl Serializes for $field {
            type Challenger<H: ByteHash> = $challenger<Self, HashChallenger<u8, H, 32>>;

            fn challenger<H: ByteHash>(scheme: &Scheme, hash: H) -> Self::Challenger<H> {
                $challenger::from_hasher(scheme.start_bytes.clone(), hash)
            }
        }
    )*};
}

serializes!(
    KoalaBear: SerializingChallenger32,
    BabyBear: SerializingChallenger32,
    Goldilocks: SerializingChallenger64
);
