//! Recognises upstream's types by their identity, which needs no trait bound on the configuration.

use std::any::{TypeId, type_name};

use p3::baby_bear::{BabyBear, Poseidon2BabyBear};
use p3::challenger::{DuplexChallenger, HashChallenger, SerializingChallenger32};
use p3::field::Field;
use p3::field::extension::{BinomialExtensionField, QuinticTrinomialExtensionField};
use p3::keccak::{Keccak256Hash, KeccakF, VECTOR_LEN};
use p3::koala_bear::{KoalaBear, Poseidon2KoalaBear};
use p3::merkle_tree::MerkleTreeMmcs;
use p3::symmetric::{
    CompressionFunctionFromHasher, PaddingFreeSponge, SerializingHasher, TruncatedPermutation,
};

use super::api::FORMAT;
use super::p3;
use super::pcs::{Found, find};
use crate::format::scheme::{Challenger, Prime, Suite};
use crate::viewer::{Viewer, check_layouts};
use crate::{Error, type_names};

type KoalaBear4 = BinomialExtensionField<KoalaBear, 4>;
type KoalaBear5 = QuinticTrinomialExtensionField<KoalaBear>;
type KoalaBear8 = BinomialExtensionField<KoalaBear, 8>;
type BabyBear4 = BinomialExtensionField<BabyBear, 4>;
type BabyBear5 = BinomialExtensionField<BabyBear, 5>;
type BabyBear8 = BinomialExtensionField<BabyBear, 8>;

type Poseidon2Trees<P, Leaves, Perm16> =
    MerkleTreeMmcs<P, P, Leaves, TruncatedPermutation<Perm16, 2, 8, 16>, 2, 8>;
type KeccakSponge = PaddingFreeSponge<KeccakF, 25, 17, 4>;
type KeccakTrees<P, PW> = MerkleTreeMmcs<
    P,
    PW,
    SerializingHasher<KeccakSponge>,
    CompressionFunctionFromHasher<KeccakSponge, 2, 4>,
    2,
    4,
>;
type ByteTrees<F> = MerkleTreeMmcs<
    F,
    u8,
    SerializingHasher<Keccak256Hash>,
    CompressionFunctionFromHasher<Keccak256Hash, 2, 32>,
    2,
    32,
>;
type KeccakChallenger<F> = SerializingChallenger32<F, HashChallenger<u8, Keccak256Hash, 32>>;

/// A type that the caller chose.
#[derive(Clone, Copy)]
pub(super) struct Type {
    /// The identity ignores lifetimes. That is harmless, because no known type has one.
    id: TypeId,
    name: &'static str,
}

impl Type {
    pub(super) fn of<T>() -> Self {
        Self {
            id: typeid::of::<T>(),
            name: type_name::<T>(),
        }
    }

    fn is<T: 'static>(self) -> bool {
        self.id == TypeId::of::<T>()
    }

    fn unsupported(self, role: &str) -> Error {
        let name = type_names::short(self.name);
        Error::unsupported(format!("the {role} {name} is not supported"))
    }
}

/// What the types of a configuration say about it.
pub(super) struct Known {
    pub prime: Prime,
    pub degree: u32,
    pub suite: Suite,
    pub challenger: Challenger,
    pub pcs: Found,
    pub challenger_viewer: Viewer,
}

/// Finds a PCS among those over one field and extension.
macro_rules! find_pcs {
    ($pcs:expr, $f:ty, $extension:ty, $perm:ident) => {{
        type Packed = <$f as Field>::Packing;
        type Wide<P> = Poseidon2Trees<P, PaddingFreeSponge<$perm<24>, 24, 16, 8>, $perm<16>>;
        type Narrow<P> = Poseidon2Trees<P, PaddingFreeSponge<$perm<16>, 16, 8, 8>, $perm<16>>;
        type Lanes = KeccakTrees<[$f; VECTOR_LEN], [u64; VECTOR_LEN]>;

        let candidates: [(Suite, fn(TypeId) -> Option<Found>); 7] = [
            (Suite::Poseidon2, find::<$f, $extension, Wide<Packed>>),
            (Suite::Poseidon2, find::<$f, $extension, Wide<$f>>),
            (
                Suite::Poseidon2Width16,
                find::<$f, $extension, Narrow<Packed>>,
            ),
            (Suite::Poseidon2Width16, find::<$f, $extension, Narrow<$f>>),
            (Suite::Keccak, find::<$f, $extension, Lanes>),
            (Suite::Keccak, find::<$f, $extension, KeccakTrees<$f, u64>>),
            (Suite::KeccakBytes, find::<$f, $extension, ByteTrees<$f>>),
        ];
        candidates
            .into_iter()
            .find_map(|(suite, find)| Some((suite, find($pcs.id)?)))
    }};
}

/// Lists the challengers over one field.
macro_rules! challengers {
    ($f:ty, $perm:ident) => {
        [
            (
                Challenger::Duplex24,
                Viewer::of::<DuplexChallenger<$f, $perm<24>, 24, 16>>(),
            ),
            (
                Challenger::Duplex16,
                Viewer::of::<DuplexChallenger<$f, $perm<16>, 16, 8>>(),
            ),
            (Challenger::Keccak, Viewer::of::<KeccakChallenger<$f>>()),
        ]
    };
}

/// Recognises the types of a configuration, or names the first one that is not supported.
///
/// This function is not generic, so the table of types is compiled once, with this crate.
pub(super) fn recognise(
    field: Type,
    extension: Type,
    pcs: Type,
    challenger: Type,
) -> Result<Known, Error> {
    check_layouts()?;
    let prime = prime(field)?;
    let (degree, found) = if extension.is::<KoalaBear4>() {
        (4, find_pcs!(pcs, KoalaBear, KoalaBear4, Poseidon2KoalaBear))
    } else if extension.is::<KoalaBear5>() {
        (5, find_pcs!(pcs, KoalaBear, KoalaBear5, Poseidon2KoalaBear))
    } else if extension.is::<KoalaBear8>() {
        (8, find_pcs!(pcs, KoalaBear, KoalaBear8, Poseidon2KoalaBear))
    } else if extension.is::<BabyBear4>() {
        (4, find_pcs!(pcs, BabyBear, BabyBear4, Poseidon2BabyBear))
    } else if extension.is::<BabyBear5>() {
        (5, find_pcs!(pcs, BabyBear, BabyBear5, Poseidon2BabyBear))
    } else if extension.is::<BabyBear8>() {
        (8, find_pcs!(pcs, BabyBear, BabyBear8, Poseidon2BabyBear))
    } else {
        return Err(extension.unsupported("extension field"));
    };
    let (suite, pcs) =
        found.ok_or_else(|| Error::unsupported(type_names::unsupported_pcs(pcs.name, FORMAT)))?;

    let challengers = match prime {
        Prime::KoalaBear => challengers!(KoalaBear, Poseidon2KoalaBear),
        Prime::BabyBear => challengers!(BabyBear, Poseidon2BabyBear),
    };
    let (kind, challenger_viewer) = challengers
        .into_iter()
        .find(|(_, viewer)| viewer.shows(challenger.id))
        .ok_or_else(|| challenger.unsupported("challenger"))?;
    if suite.is_keccak() != (kind == Challenger::Keccak) {
        return Err(Error::unsupported(
            "a challenger and Merkle trees that mix Keccak and Poseidon2 are not supported",
        ));
    }
    Ok(Known {
        prime,
        degree,
        suite,
        challenger: kind,
        pcs,
        challenger_viewer,
    })
}

fn prime(field: Type) -> Result<Prime, Error> {
    if field.is::<KoalaBear>() {
        Ok(Prime::KoalaBear)
    } else if field.is::<BabyBear>() {
        Ok(Prime::BabyBear)
    } else {
        Err(field.unsupported("field"))
    }
}

/// Returns field elements as their Montgomery words, without a copy.
pub(super) fn words<F>(values: &[F]) -> Result<&[u32], Error> {
    prime(Type::of::<F>())?;
    // SAFETY: Both fields are a `MontyField31`, which is `repr(transparent)` over a `u32`.
    Ok(unsafe { std::slice::from_raw_parts(values.as_ptr().cast(), values.len()) })
}
