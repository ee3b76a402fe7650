//! Recognises upstream's types by their identity, which needs no trait bound on the configuration.

use std::fmt::Debug;

use p3::baby_bear::{BabyBear, Poseidon2BabyBear};
use p3::challenger::{
    DuplexChallenger, HashChallenger, SerializingChallenger32, SerializingChallenger64,
};
use p3::field::{Field, TwoAdicField};
use p3::goldilocks::{Goldilocks, Poseidon2Goldilocks};
use p3::keccak::{Keccak256Hash, KeccakF, VECTOR_LEN};
use p3::koala_bear::{KoalaBear, Poseidon2KoalaBear};
use p3::merkle_tree::MerkleTreeMmcs;
use p3::symmetric::{
    CompressionFunctionFromHasher, PaddingFreeSponge, SerializingHasher, TruncatedPermutation,
};
use p3::uni_stark::{StarkGenericConfig, Val};

use super::facts::may_have_field;
use super::pcs::Candidates;
use super::printable::{self, Printable};
use super::scheme::Plain;
use super::symbolic::IS_06;
use super::{DISABLED_HASHES, bowers, fields, hiding, p3};
use crate::Error;
use crate::base::erased::{Erased, Show, Type, show};
use crate::export::{optional, unsupported};
use crate::format::prime::Prime;
use crate::format::scheme::{Challenger, Suite};

/// The fields of a PCS and of a challenger that a proof depends on.
pub(crate) const FIELDS: &[&str] = &[
    "log_blowup",
    "log_final_poly_len",
    "max_log_arity",
    "num_queries",
    "batch_proof_of_work_bits",
    "commit_proof_of_work_bits",
    "query_proof_of_work_bits",
    "num_random_codewords",
    "cap_height",
    "initial",
    "internal_constants",
    "terminal",
    "sponge_state",
    "input_buffer",
    "output_buffer",
];

type Poseidon2Trees<P, Leaves, Perm16> =
    MerkleTreeMmcs<P, P, Leaves, TruncatedPermutation<Perm16, 2, 8, 16>, 2, 8>;
type GoldilocksTrees<P, Leaves, const WIDTH: usize, const RATE: usize, Nodes, const NODES: usize> =
    MerkleTreeMmcs<
        P,
        P,
        PaddingFreeSponge<Leaves, WIDTH, RATE, 4>,
        TruncatedPermutation<Nodes, 2, 4, NODES>,
        2,
        4,
    >;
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

/// What the types of a configuration say about it.
pub(crate) struct Known<'a> {
    pub prime: Prime,
    pub degree: u32,
    pub suite: Suite,
    /// The salt elements in each leaf, if the PCS hides. Plain Merkle trees have 0.
    pub salt: Option<u32>,
    pub pcs_text: &'a dyn Debug,
    pub challenger: Challenger,
    pub show_challenger: Show,
}

/// Adds the candidates over the field `F` with the hashes of the plain trees `T`, which are
/// printed as `P`.
const fn add_trees<SC, F, T, P>(list: &mut Candidates, suite: Suite)
where
    SC: StarkGenericConfig,
    F: TwoAdicField,
    T: hiding::Trees<P>,
    P: Debug + 'static,
{
    list.add_scheme::<F, Plain<F, SC::Challenge, T, P>>(suite, None);
    hiding::add_candidates::<SC, F, T, P>(list, suite);
}

/// Lists the supported types that the PCS of a configuration can be.
const fn candidates<SC: StarkGenericConfig>() -> Candidates {
    let mut list = Candidates::new::<SC::Pcs>();
    macro_rules! add {
        ($f:ty, $trees:ty, $suite:ident) => {
            add_trees::<SC, $f, $trees, $trees>(&mut list, Suite::$suite)
        };
    }
    macro_rules! add_other_hashes {
        ($f:ty) => {
            add!($f, KeccakTrees<[$f; VECTOR_LEN], [u64; VECTOR_LEN]>, Keccak);
            add!($f, KeccakTrees<$f, u64>, Keccak);
            macro_rules! add_bytes {
                ($hash:ty, $suite:ident, $challenger:ident) => {
                    add!($f, ByteTrees<$f, $hash>, $suite)
                };
            }
            add_bytes!(Keccak256Hash, KeccakBytes, Keccak);
            optional_hashes!(add_bytes);
        };
    }
    macro_rules! add_field {
        ($f:ident, $perm:ident) => {
            if may_have_field::<SC>(Prime::$f) {
                type Packed = <$f as Field>::Packing;
                type Trees<P, Leaves> = Poseidon2Trees<P, Leaves, $perm<16>>;
                type Wide = PaddingFreeSponge<$perm<24>, 24, 16, 8>;
                type Narrow = PaddingFreeSponge<$perm<16>, 16, 8, 8>;

                add!($f, Trees<Packed, Wide>, Poseidon2);
                add!($f, Trees<$f, Wide>, Poseidon2);
                add!($f, Trees<Packed, Narrow>, Poseidon2Width16);
                add!($f, Trees<$f, Narrow>, Poseidon2Width16);
                add_other_hashes!($f);
            }
        };
    }
    macro_rules! add_twins {
        ($width:literal, $rate:literal, $nodes:literal, $suite:ident) => {{
            type Packed = <Goldilocks as Field>::Packing;
            type Trees<P, L, N> = GoldilocksTrees<P, L, $width, $rate, N, $nodes>;
            type Leaves = Poseidon2Goldilocks<$width>;
            type Nodes = Poseidon2Goldilocks<$nodes>;
            type Own<P> = Trees<P, Leaves, Nodes>;
            type Twin<P> = Trees<P, Printable<Leaves>, Printable<Nodes>>;

            add_trees::<SC, Goldilocks, Own<Packed>, Twin<Packed>>(&mut list, Suite::$suite);
            add_trees::<SC, Goldilocks, Own<Goldilocks>, Twin<Goldilocks>>(
                &mut list,
                Suite::$suite,
            );
        }};
    }
    add_field!(KoalaBear, Poseidon2KoalaBear);
    add_field!(BabyBear, Poseidon2BabyBear);
    if may_have_field::<SC>(Prime::Goldilocks) {
        if bowers::READABLE {
            add_twins!(8, 4, 8, Poseidon2Width8);
            add_twins!(12, 8, 12, Poseidon2Width12);
            add_twins!(12, 8, 8, Poseidon2Width12And8);
        }
        add_other_hashes!(Goldilocks);
    }
    list
}

/// Recognises the types of a configuration, or names the first part that is not supported.
pub(crate) fn recognise<SC: StarkGenericConfig>(config: &SC) -> Result<Known<'_>, Error> {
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
    let prime = fields::prime(field)?;
    let degree = fields::degree(prime, extension)?;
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
        pcs_text,
        challenger,
        show_challenger,
    })
}

fn find_challenger(prime: Prime, given: Type) -> Option<(Challenger, Show)> {
    macro_rules! try_type {
        ($challenger:ty, $kind:ident, $($show:ident)::+) => {
            if given.is::<$challenger>() {
                return Some((Challenger::$kind, $($show)::+::<$challenger>));
            }
        };
    }
    macro_rules! try_bytes {
        ($f:ty, $serializing:ident) => {
            macro_rules! try_hash {
                ($hash:ty, $suite:ident, $kind:ident) => {
                    try_type!($serializing<$f, HashChallenger<u8, $hash, 32>>, $kind, show)
                };
            }
            try_hash!(Keccak256Hash, KeccakBytes, Keccak);
            optional_hashes!(try_hash);
        };
    }
    macro_rules! try_field {
        ($f:ty, $perm:ident) => {{
            try_type!(DuplexChallenger<$f, $perm<24>, 24, 16>, Duplex24, show);
            try_type!(DuplexChallenger<$f, $perm<16>, 16, 8>, Duplex16, show);
            try_bytes!($f, SerializingChallenger32);
        }};
    }
    match prime {
        Prime::KoalaBear => try_field!(KoalaBear, Poseidon2KoalaBear),
        Prime::BabyBear => try_field!(BabyBear, Poseidon2BabyBear),
        Prime::Goldilocks => {
            type Wide = DuplexChallenger<Goldilocks, Poseidon2Goldilocks<12>, 12, 8>;
            type Narrow = DuplexChallenger<Goldilocks, Poseidon2Goldilocks<8>, 8, 4>;
            try_type!(Wide, Duplex12, printable::show);
            try_type!(Narrow, Duplex8, printable::show);
            try_bytes!(Goldilocks, SerializingChallenger64);
        }
    }
    None
}
