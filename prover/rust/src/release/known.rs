//! Recognises upstream's types by their identity, which needs no trait bound on the configuration.

use std::fmt::Debug;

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
use p3::uni_stark::{StarkGenericConfig, Val};

use super::api::may_have_field;
use super::pcs::Candidates;
use super::symbolic::IS_06;
use super::{DISABLED_HASHES, bowers, p3};
use crate::erased::{Erased, Show, Type, show};
use crate::format::scheme::{Challenger, Prime, Suite};
use crate::{Error, optional, unsupported};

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
type ByteTrees<F, H> =
    MerkleTreeMmcs<F, u8, SerializingHasher<H>, CompressionFunctionFromHasher<H, 2, 32>, 2, 32>;
type ByteChallenger<F, H> = SerializingChallenger32<F, HashChallenger<u8, H, 32>>;

/// What the types of a configuration say about it.
pub(super) struct Known<'a> {
    pub prime: Prime,
    pub degree: u32,
    pub suite: Suite,
    /// The salt elements in each leaf, if the PCS hides. Plain Merkle trees have 0.
    pub salt: Option<u32>,
    pub pcs: Erased<'a>,
    pub pcs_text: &'a dyn Debug,
    pub challenger: Challenger,
    pub show_challenger: Show,
}

/// Lists the supported types that the PCS of a configuration can be.
const fn candidates<SC: StarkGenericConfig>() -> Candidates {
    let mut list = Candidates::new::<SC::Pcs>();
    macro_rules! add_field {
        ($f:ident, $perm:ident) => {
            if may_have_field::<SC>(Prime::$f) {
                type Packed = <$f as Field>::Packing;
                type Trees<P, Leaves> = Poseidon2Trees<P, Leaves, $perm<16>>;
                type Wide = PaddingFreeSponge<$perm<24>, 24, 16, 8>;
                type Narrow = PaddingFreeSponge<$perm<16>, 16, 8, 8>;
                type Lanes = KeccakTrees<[$f; VECTOR_LEN], [u64; VECTOR_LEN]>;

                list.add_trees::<SC, $f, Trees<Packed, Wide>>(Suite::Poseidon2);
                list.add_trees::<SC, $f, Trees<$f, Wide>>(Suite::Poseidon2);
                list.add_trees::<SC, $f, Trees<Packed, Narrow>>(Suite::Poseidon2Width16);
                list.add_trees::<SC, $f, Trees<$f, Narrow>>(Suite::Poseidon2Width16);
                list.add_trees::<SC, $f, Lanes>(Suite::Keccak);
                list.add_trees::<SC, $f, KeccakTrees<$f, u64>>(Suite::Keccak);
                macro_rules! add_bytes {
                    ($hash:ty, $suite:ident, $challenger:ident) => {
                        list.add_trees::<SC, $f, ByteTrees<$f, $hash>>(Suite::$suite)
                    };
                }
                add_bytes!(Keccak256Hash, KeccakBytes, Keccak);
                optional_hashes!(add_bytes);
            }
        };
    }
    add_field!(KoalaBear, Poseidon2KoalaBear);
    add_field!(BabyBear, Poseidon2BabyBear);
    list
}

/// Recognises the types of a configuration, or names the first part that is not supported.
pub(super) fn recognise<SC: StarkGenericConfig>(config: &SC) -> Result<Known<'_>, Error> {
    recognise_types(
        Type::of::<Val<SC>>(),
        Type::of::<SC::Challenge>(),
        Type::of::<SC::Challenger>(),
        Erased::new(config.pcs()),
        const { &candidates::<SC>() },
    )
}

fn recognise_types<'a>(
    field: Type,
    extension: Type,
    challenger: Type,
    pcs: Erased<'a>,
    candidates: &Candidates,
) -> Result<Known<'a>, Error> {
    let (prime, degree) = (prime(field)?, degree(extension)?);
    let refuse = |name, reason| {
        optional::missing_feature(name, DISABLED_HASHES)
            .unwrap_or_else(|| Error::unsupported(reason))
    };
    let (pcs_text, leaves) = candidates.find(&pcs).ok_or_else(|| {
        let name = pcs.type_name();
        refuse(name, unsupported::pcs(name, IS_06, bowers::READABLE))
    })?;
    let (challenger, show_challenger) = find_challenger(prime, challenger)
        .ok_or_else(|| refuse(challenger.name, unsupported::challenger(challenger.name)))?;
    if leaves.suite.is_poseidon2() != challenger.is_duplex() {
        return Err(Error::unsupported(
            "a challenger and Merkle trees that mix Poseidon2 with another hash are not supported",
        ));
    }
    Ok(Known {
        prime,
        degree,
        suite: leaves.suite,
        salt: leaves.salt.map(u32::from),
        pcs,
        pcs_text,
        challenger,
        show_challenger,
    })
}

fn find_challenger(prime: Prime, given: Type) -> Option<(Challenger, Show)> {
    fn of<T: Debug + 'static>(given: Type, kind: Challenger) -> Option<(Challenger, Show)> {
        given.is::<T>().then_some((kind, show::<T>))
    }
    macro_rules! over {
        ($f:ty, $perm:ident) => {{
            type Wide = DuplexChallenger<$f, $perm<24>, 24, 16>;
            type Narrow = DuplexChallenger<$f, $perm<16>, 16, 8>;
            let mut found = of::<Wide>(given, Challenger::Duplex24)
                .or(of::<Narrow>(given, Challenger::Duplex16));
            macro_rules! try_bytes {
                ($hash:ty, $suite:ident, $kind:ident) => {
                    found = found.or(of::<ByteChallenger<$f, $hash>>(given, Challenger::$kind))
                };
            }
            try_bytes!(Keccak256Hash, KeccakBytes, Keccak);
            optional_hashes!(try_bytes);
            found
        }};
    }
    match prime {
        Prime::KoalaBear => over!(KoalaBear, Poseidon2KoalaBear),
        Prime::BabyBear => over!(BabyBear, Poseidon2BabyBear),
    }
}

pub(super) fn degree(extension: Type) -> Result<u32, Error> {
    if extension.is::<KoalaBear4>() || extension.is::<BabyBear4>() {
        Ok(4)
    } else if extension.is::<KoalaBear5>() || extension.is::<BabyBear5>() {
        Ok(5)
    } else if extension.is::<KoalaBear8>() || extension.is::<BabyBear8>() {
        Ok(8)
    } else {
        let reason = unsupported::part("extension field", extension.name);
        Err(Error::unsupported(reason + " (only degrees 4, 5 and 8)"))
    }
}

pub(super) fn prime(field: Type) -> Result<Prime, Error> {
    if field.is::<KoalaBear>() {
        Ok(Prime::KoalaBear)
    } else if field.is::<BabyBear>() {
        Ok(Prime::BabyBear)
    } else {
        Err(Error::unsupported(unsupported::part("field", field.name)))
    }
}

/// Returns field elements as their Montgomery words, without a copy.
pub(super) fn words<F>(values: &[F]) -> Result<&[u32], Error> {
    prime(Type::of::<F>())?;
    // SAFETY: Both fields are a `MontyField31`, which is `repr(transparent)` over a `u32`.
    Ok(unsafe { std::slice::from_raw_parts(values.as_ptr().cast(), values.len()) })
}
