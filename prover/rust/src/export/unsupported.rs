//! Names the one part of an unrecognised type that is not supported.
//!
//! These functions only choose a message. They follow the types that `release/known.rs`,
//! `release/pcs.rs` and `release/hiding.rs` list.

use crate::base::type_names::{brief, last_segment, split};

/// The error is the message for the first part that is not supported.
type Check = Result<(), String>;

const DFTS: [&str; 6] = [
    "NaiveDft",
    "Radix2Bowers",
    "Radix2DFTSmallBatch",
    "Radix2Dit",
    "Radix2DitParallel",
    "RecursiveDft",
];

const BYTE_HASHES: [&str; 3] = ["Blake3", "Keccak256Hash", "Sha256"];

/// Says that a whole type is not supported in its role.
pub(crate) fn part(role: &str, name: &str) -> String {
    format!("the {role} {} is not supported", brief(name))
}

/// Explains why a PCS over a supported field and extension was not recognised.
pub(crate) fn pcs(name: &str, is_06: bool, reads_twins: bool) -> String {
    let check = check_pcs(name, is_06, reads_twins).err();
    check.unwrap_or_else(|| {
        // In a build with vector instructions, the alias has other layers than these portable layers.
        if name.contains("p3_goldilocks::poseidon2::Poseidon2ExternalLayerGoldilocks<") {
            return "the trees mix hashes or packings, their permutation is not the alias Poseidon2Goldilocks, \
                    or their generator is not from version 0.10 of its crate".into();
        }
        "the trees mix hashes or packings, or their generator is not from version 0.10 of its crate".into()
    })
}

/// Explains why a challenger was not recognised.
pub(crate) fn challenger(name: &str) -> String {
    let check = check_challenger(name).err();
    check.unwrap_or_else(|| part("challenger", name))
}

/// Splits the name of a type of Plonky3. Any other type has an empty head, whatever its name.
fn upstream(name: &str) -> (&str, Vec<&str>) {
    match split(name) {
        (path, arguments) if path.starts_with("p3_") => (last_segment(path), arguments),
        _ => ("", Vec::new()),
    }
}

fn require(supported: bool, message: impl Into<String>) -> Check {
    supported.then_some(()).ok_or_else(|| message.into())
}

fn check_pcs(name: &str, is_06: bool, reads_twins: bool) -> Check {
    let (head, arguments) = upstream(name);
    let (dft, trees, fri_trees, generator) = match (head, &arguments[..]) {
        ("HidingFriPcs", &[_, dft, trees, fri_trees, rng]) => (dft, trees, fri_trees, Some(rng)),
        ("TwoAdicFriPcs", &[_, dft, trees, fri_trees]) => (dft, trees, fri_trees, None),
        _ => return Err(part("PCS", split(name).0)),
    };
    require(DFTS.contains(&upstream(dft).0), part("DFT", dft))?;
    generator.map_or(Ok(()), |name| check_generator(name, is_06))?;
    check_trees(trees, generator, reads_twins)?;
    let (head, arguments) = upstream(fri_trees);
    require(
        head == "ExtensionMmcs" && arguments.last() == Some(&trees),
        "FRI's trees are not an ExtensionMmcs over the type of the traces' trees",
    )?;
    require(
        reads_twins || !(is_goldilocks(trees) && trees.contains("Poseidon2")),
        "Poseidon2 over Goldilocks is not supported in a build that reorders struct fields",
    )?;
    require(
        reads_twins || upstream(dft).0 != "Radix2Bowers",
        "the DFT Radix2Bowers is not supported in a build that reorders struct fields",
    )
}

fn check_generator(name: &str, is_06: bool) -> Check {
    if name.starts_with("rand_chacha::") {
        return require(
            cfg!(feature = "rand_chacha"),
            part("generator", name) + " without the feature `rand_chacha` of rpp-p3",
        );
    }
    if is_06 {
        let supported = name.starts_with("rand::") && last_segment(name) == "SmallRng";
        let only = " (only SmallRng and those of rand_chacha)";
        return require(supported, part("generator", name) + only);
    }
    // `rand` re-exports its ChaCha generators from the crate `chacha20`.
    let supported = match last_segment(name) {
        "StdRng" => name.starts_with("rand::"),
        "ChaCha8Rng" | "ChaCha12Rng" | "ChaCha20Rng" => name.starts_with("chacha20::"),
        _ => false,
    };
    let only = " (only StdRng and ChaCha of rand::rngs or rand_chacha)";
    require(supported, part("generator", name) + only)
}

fn check_trees(name: &str, generator: Option<&str>, reads_twins: bool) -> Check {
    let (head, arguments) = upstream(name);
    let (leaves, nodes, arity) = match (head, &arguments[..]) {
        ("MerkleTreeMmcs", &[_, _, leaves, nodes, arity, _]) => (leaves, nodes, arity),
        ("MerkleTreeHidingMmcs", &[_, _, leaves, nodes, rng, arity, _, salt]) => {
            require(
                generator.is_some(),
                "hiding Merkle trees are supported only with HidingFriPcs",
            )?;
            let name = brief(rng);
            require(
                generator == Some(rng),
                format!("the trees' generator {name} differs in type from that of the PCS"),
            )?;
            require(
                matches!(salt.parse(), Ok(1..=32)),
                format!("salts of {salt} elements are not supported (only 1 to 32)"),
            )?;
            let usual = matches!(salt.parse(), Ok(4..=8));
            require(
                usual || cfg!(feature = "any-salt"),
                format!("salts of {salt} elements need the feature `any-salt` of rpp-p3"),
            )?;
            require(
                usual || reads_twins,
                "a build that reorders struct fields supports only salts of 4 to 8 elements",
            )?;
            (leaves, nodes, arity)
        }
        _ => return Err(part("commitment scheme", name)),
    };
    require(
        arity == "2",
        format!("Merkle trees of arity {arity} are not supported"),
    )?;
    check_hash("leaf hash", leaves)?;
    check_hash("node hash", nodes)?;
    let (leaves, nodes) = (upstream(leaves).1, upstream(nodes).1);
    require(
        !matches!((&leaves[..], &nodes[..]), ([_, "8", _, _], [_, _, _, "12"])),
        "a node hash of width 12 is not supported with a leaf hash of width 8",
    )
}

fn check_hash(role: &str, name: &str) -> Check {
    let (head, arguments) = upstream(name);
    match (head, &arguments[..]) {
        (head, []) if BYTE_HASHES.contains(&head) => Ok(()),
        ("SerializingHasher", &[inner]) => check_hash(role, inner),
        ("CompressionFunctionFromHasher", &[inner, ..]) => {
            check_hash(role, inner)?;
            require(!inner.contains("Poseidon2"), part(role, name))
        }
        ("PaddingFreeSponge", &[perm, _, rate, digest]) if upstream(perm).0 == "KeccakF" => {
            require(
                digest == "4",
                format!("Keccak digests of {digest} lanes are not supported (only 4)"),
            )?;
            check_rate(role, rate, "17")
        }
        ("PaddingFreeSponge", &[perm, width, rate, digest]) => {
            check_sponge(role, perm, width, rate)?;
            check_digest(perm, digest)
        }
        ("TruncatedPermutation", &[perm, _, digest, width]) => {
            let widths: &[_] = if is_goldilocks(perm) {
                &["8", "12"]
            } else {
                &["16"]
            };
            check_permutation(role, perm, width, widths)?;
            check_digest(perm, digest)
        }
        _ => Err(part(role, name)),
    }
}

fn check_sponge(role: &str, perm: &str, width: &str, rate: &str) -> Check {
    let (widths, rates) = if is_goldilocks(perm) {
        (["8", "12"], ["4", "8"])
    } else {
        (["16", "24"], ["8", "16"])
    };
    check_permutation(role, perm, width, &widths)?;
    check_rate(role, rate, rates[usize::from(width == widths[1])])
}

fn check_digest(perm: &str, digest: &str) -> Check {
    let only = if is_goldilocks(perm) { "4" } else { "8" };
    require(
        digest == only,
        format!("Poseidon2 digests of {digest} elements are not supported (only {only})"),
    )
}

fn is_goldilocks(name: &str) -> bool {
    name.contains("p3_goldilocks::")
}

fn check_permutation(role: &str, name: &str, width: &str, widths: &[&str]) -> Check {
    require(
        matches!(upstream(name).0, "Poseidon2" | "Poseidon2GoldilocksFused"),
        part(&format!("{role}'s permutation"), name),
    )?;
    let only = widths.join(" and ");
    require(
        widths.contains(&width),
        format!("Poseidon2 of width {width} is not supported in the {role} (only {only})"),
    )
}

fn check_rate(role: &str, rate: &str, only: &str) -> Check {
    require(
        rate == only,
        format!("a rate of {rate} is not supported in the {role} (only {only} at this width)"),
    )
}

fn check_challenger(name: &str) -> Check {
    let (head, arguments) = upstream(name);
    match (head, &arguments[..]) {
        ("DuplexChallenger", &[_, perm, width, rate]) => {
            check_sponge("challenger", perm, width, rate)
        }
        ("SerializingChallenger32" | "SerializingChallenger64", &[_, inner]) => {
            check_challenger(inner)
        }
        ("HashChallenger", &[_, hash, _]) => require(
            BYTE_HASHES.contains(&upstream(hash).0),
            part("challenger's hash", hash),
        ),
        _ => Err(part("challenger", name)),
    }
}

#[cfg(all(test, feature = "v08"))]
mod tests {
    use std::any::type_name;

    use p3_challenger_08::{DuplexChallenger, HashChallenger, SerializingChallenger32};
    use p3_commit_08::ExtensionMmcs;
    use p3_dft_08::NaiveDft;
    use p3_fri_08::{HidingFriPcs, TwoAdicFriPcs};
    use p3_keccak_08::KeccakF;
    use p3_koala_bear_08::{KoalaBear as F, Poseidon2KoalaBear as Perm};
    use p3_merkle_tree_08::{MerkleTreeHidingMmcs, MerkleTreeMmcs};
    use p3_symmetric_08::{
        CryptographicHasher, PaddingFreeSponge as Sponge, SerializingHasher, TruncatedPermutation,
    };
    use rand::rngs::{ChaCha8Rng, StdRng};

    use super::*;

    #[derive(Clone)]
    struct Own<T>(T);
    struct ChaCha20Rng;

    impl<H: CryptographicHasher<u8, [u8; 32]>> CryptographicHasher<u8, [u8; 32]> for Own<H> {
        fn hash_iter<I: IntoIterator<Item = u8>>(&self, input: I) -> [u8; 32] {
            self.0.hash_iter(input)
        }
    }

    type Leaves = Sponge<Perm<16>, 16, 8, 8>;
    type Nodes = TruncatedPermutation<Perm<16>, 2, 8, 16>;
    type Trees<H, C = Nodes, const N: usize = 2> = MerkleTreeMmcs<F, F, H, C, N, 8>;
    type Salted<H, const SALT: usize> = MerkleTreeHidingMmcs<F, F, H, Nodes, StdRng, 2, 8, SALT>;
    type Plain<T, D = NaiveDft> = TwoAdicFriPcs<F, D, T, ExtensionMmcs<F, F, T>>;
    type Hiding<T, R = StdRng> = HidingFriPcs<F, NaiveDft, T, ExtensionMmcs<F, F, T>, R>;

    #[track_caller]
    fn assert_reason<P>(reason: &str) {
        assert_eq!(pcs(type_name::<P>(), false, true), reason);
    }

    #[test]
    fn the_unsupported_part_is_named() {
        assert_reason::<Own<F>>("the PCS rpp_p3::Own is not supported");
        assert_reason::<Plain<Trees<Leaves>, Own<NaiveDft>>>(
            "the DFT rpp_p3::Own<NaiveDft> is not supported",
        );
        assert_reason::<Plain<Trees<Leaves, Nodes, 4>>>(
            "Merkle trees of arity 4 are not supported",
        );
        assert_reason::<Plain<Trees<Own<Leaves>>>>(
            "the leaf hash rpp_p3::Own<..> is not supported",
        );
        assert_reason::<Plain<Trees<Leaves, Own<Nodes>>>>(
            "the node hash rpp_p3::Own<..> is not supported",
        );
        assert_reason::<Plain<Trees<Sponge<Perm<32>, 32, 16, 16>>>>(
            "Poseidon2 of width 32 is not supported in the leaf hash (only 16 and 24)",
        );
        assert_reason::<TwoAdicFriPcs<F, NaiveDft, Trees<Leaves>, Trees<Leaves>>>(
            "FRI's trees are not an ExtensionMmcs over the type of the traces' trees",
        );
        assert_eq!(
            check_hash("node hash", "p3_sha256::Sha256Compress"),
            Err("the node hash Sha256Compress is not supported".into())
        );
        assert_eq!(
            check_hash(
                "leaf hash",
                "p3_symmetric::SerializingHasher<p3_blake3::Blake3>"
            ),
            Ok(())
        );
    }

    #[test]
    fn goldilocks_has_its_own_widths() {
        use p3_goldilocks_08::Poseidon2Goldilocks as Perm;
        assert_reason::<Plain<Trees<Sponge<Perm<16>, 16, 8, 4>>>>(
            "Poseidon2 of width 16 is not supported in the leaf hash (only 8 and 12)",
        );
        assert_reason::<Plain<Trees<Sponge<Perm<12>, 12, 6, 6>>>>(
            "a rate of 6 is not supported in the leaf hash (only 8 at this width)",
        );
        assert_reason::<Plain<Trees<Sponge<Perm<12>, 12, 8, 6>>>>(
            "Poseidon2 digests of 6 elements are not supported (only 4)",
        );
        assert_reason::<
            Plain<Trees<Sponge<Perm<8>, 8, 4, 4>, TruncatedPermutation<Perm<12>, 2, 4, 12>>>,
        >("a node hash of width 12 is not supported with a leaf hash of width 8");
    }

    #[test]
    fn the_unsupported_part_of_a_hiding_pcs_is_named() {
        let refusal = check_generator("rand_chacha::chacha::ChaCha20Rng", false).err();
        assert_eq!(
            refusal.is_some_and(|reason| reason.contains("without the feature")),
            !cfg!(feature = "rand_chacha")
        );
        assert_reason::<Hiding<Trees<Leaves>, ChaCha20Rng>>(
            "the generator rpp_p3::ChaCha20Rng is not supported \
             (only StdRng and ChaCha of rand::rngs or rand_chacha)",
        );
        assert_reason::<Hiding<Salted<Leaves, 4>, ChaCha8Rng>>(
            "the trees' generator rand::StdRng differs in type from that of the PCS",
        );
        assert_reason::<Hiding<Salted<Leaves, 33>>>(
            "salts of 33 elements are not supported (only 1 to 32)",
        );
        assert_reason::<Hiding<Salted<SerializingHasher<Sponge<KeccakF, 25, 17, 8>>, 8>>>(
            "Keccak digests of 8 lanes are not supported (only 4)",
        );
    }

    #[test]
    fn the_unsupported_part_of_a_challenger_is_named() {
        type Bytes = HashChallenger<u8, Own<p3_keccak_08::Keccak256Hash>, 32>;
        assert_eq!(
            challenger(type_name::<SerializingChallenger32<F, Bytes>>()),
            "the challenger's hash rpp_p3::Own<Keccak256Hash> is not supported"
        );
        assert_eq!(
            challenger(type_name::<DuplexChallenger<F, Perm<24>, 24, 8>>()),
            "a rate of 8 is not supported in the challenger (only 16 at this width)"
        );
    }
}
