//! The types of hiding FRI.

use std::fmt::Debug;
use std::marker::PhantomData;

use p3::commit::ExtensionMmcs;
use p3::field::{Field, TwoAdicField};
use p3::fri::HidingFriPcs;
use p3::merkle_tree::{MerkleTreeHidingMmcs, MerkleTreeMmcs};
use p3::uni_stark::StarkGenericConfig;
use rand::rngs::{ChaCha8Rng, ChaCha12Rng, ChaCha20Rng, SmallRng, StdRng};

use super::facts::hides;
use super::lengths::Salted;
use super::p3;
use super::pcs::Candidates;
use super::scheme::Scheme;
use super::symbolic::IS_06;
use crate::format::scheme::Suite;

/// Plain Merkle trees that are printed as `P`, and the hiding trees with the same hashes and the
/// generator `R`.
pub(crate) trait Trees<P>: 'static {
    type Salted<R: Debug + 'static, const SALT: usize>: 'static;
    type Printable<R: Debug + 'static, const SALT: usize>: Debug + 'static;
}

impl<P, PW, H, C, TwinH, TwinC, const DIGEST: usize>
    Trees<MerkleTreeMmcs<P, PW, TwinH, TwinC, 2, DIGEST>> for MerkleTreeMmcs<P, PW, H, C, 2, DIGEST>
where
    P: Debug + 'static,
    PW: Debug + 'static,
    H: 'static,
    C: 'static,
    TwinH: Debug + 'static,
    TwinC: Debug + 'static,
{
    type Salted<R: Debug + 'static, const SALT: usize> =
        MerkleTreeHidingMmcs<P, PW, H, C, R, 2, DIGEST, SALT>;
    type Printable<R: Debug + 'static, const SALT: usize> =
        MerkleTreeHidingMmcs<P, PW, TwinH, TwinC, R, 2, DIGEST, SALT>;
}

/// Hiding FRI over the field `F`, the extension `E`, the trees `T`, which are printed as `P`, and the
/// generator `R`.
struct Hiding<F, E, T, P, R>(PhantomData<(F, E, T, P, R)>);

impl<F: Field, E: Field, T: 'static, P: Debug + 'static, R: Debug + 'static> Scheme
    for Hiding<F, E, T, P, R>
{
    type Pcs<D: 'static> = HidingFriPcs<F, D, T, ExtensionMmcs<F, E, T>, R>;
    type Printable<D: Debug + 'static> = HidingFriPcs<F, D, P, ExtensionMmcs<F, E, P>, R>;
}

/// With the plain trees `T`, this type also stands for the schemes that add salts to them.
impl<F: Field, E: Field, T: Trees<P>, P, R: Debug + 'static> Salted for Hiding<F, E, T, P, R> {
    type With<const SALT: usize> = Hiding<F, E, T::Salted<R, SALT>, T::Printable<R, SALT>, R>;
}

/// Adds the hiding candidates over the field `F` with the hashes of the plain trees `T`.
pub(crate) const fn add_candidates<SC, F, T, P>(list: &mut Candidates, suite: Suite)
where
    SC: StarkGenericConfig,
    F: TwoAdicField,
    T: Trees<P>,
    P: Debug + 'static,
{
    macro_rules! add_generators {
        ($($generator:ty),*) => {$(
            list.add_scheme::<F, Hiding<F, SC::Challenge, T, P, $generator>>(suite, Some(0));
            list.add_salted::<F, Hiding<F, SC::Challenge, T, P, $generator>>(suite);
        )*};
    }
    if !hides::<SC>() {
        return;
    }
    if IS_06 {
        // This release clones its generators, and no other generator of `rand` allows that.
        add_generators!(SmallRng);
    } else {
        add_generators!(StdRng, ChaCha20Rng, ChaCha12Rng, ChaCha8Rng);
    }
    #[cfg(feature = "rand_chacha")]
    add_generators!(
        rand_chacha::ChaCha20Rng,
        rand_chacha::ChaCha12Rng,
        rand_chacha::ChaCha8Rng
    );
}

#[cfg(test)]
mod tests {
    use p3::baby_bear::{BabyBear, default_babybear_poseidon2_16};
    use p3::challenger::DuplexChallenger;
    use p3::dft::Radix2DitParallel;
    use p3::field::extension::BinomialExtensionField;
    use p3::fri::FriParameters;
    use p3::symmetric::{PaddingFreeSponge, TruncatedPermutation};
    use p3::uni_stark::StarkConfig;
    use rand::SeedableRng;

    use super::super::{bowers, config};
    use super::*;
    use crate::Error;
    use crate::export::reading::Reading;
    use crate::format::scheme::Kind;

    type Packed = <BabyBear as Field>::Packing;
    type Challenge = BinomialExtensionField<BabyBear, 8>;

    /// Names the generators of `rand` that a release can use.
    struct Choice<const IS_06: bool, const INDEX: usize>;
    trait Chosen {
        type Generator;
    }
    type Generator<const INDEX: usize> = <Choice<IS_06, INDEX> as Chosen>::Generator;
    impl<const INDEX: usize> Chosen for Choice<true, INDEX> {
        type Generator = SmallRng;
    }
    macro_rules! choose {
        ($($index:literal: $generator:ty),*) => {
            $(impl Chosen for Choice<false, $index> { type Generator = $generator; })*
        };
    }
    choose!(0: StdRng, 1: ChaCha8Rng, 2: ChaCha12Rng, 3: ChaCha20Rng);

    /// Requires that a configuration is read correctly, if it is read at all.
    fn check<SC: StarkGenericConfig>(config: &SC, salt: u32) -> Result<(), Error> {
        let reading = Reading::default();
        let parameters = config::parameters(config, &reading, Kind::Uni)?;
        assert_eq!((parameters.degree, parameters.queries), (8, 37));
        let hiding = parameters.hiding.unwrap();
        assert_eq!((hiding.random_codewords, hiding.salt), (11, salt));
        let hashing = config::hashing(config, &reading)?;
        assert_eq!(hashing.cap_heights, [3, 2]);
        assert!(hashing.permutations.is_empty(), "the constants differ");
        Ok(())
    }

    // The bounds on a generator differ between releases.
    macro_rules! read {
        ($generator:ty, $salt:literal) => {{
            let (perm, rng) = (default_babybear_poseidon2_16(), <$generator>::seed_from_u64);
            let trees = |cap_height| {
                let leaves = PaddingFreeSponge::<_, 16, 8, 8>::new(perm.clone());
                let nodes = TruncatedPermutation::<_, 2, 8, 16>::new(perm.clone());
                type Trees<H, C, R> = MerkleTreeHidingMmcs<Packed, Packed, H, C, R, 2, 8, $salt>;
                Trees::new(leaves, nodes, cap_height, rng(1))
            };
            let fri_trees = ExtensionMmcs::<BabyBear, Challenge, _>::new(trees(2));
            let mut fri = FriParameters::new_testing(fri_trees, 0);
            fri.num_queries = 37;
            let dft = Radix2DitParallel::<BabyBear>::default();
            let pcs = HidingFriPcs::<BabyBear, _, _, _, _>::new(dft, trees(3), fri, 11, rng(2));
            let challenger = DuplexChallenger::<BabyBear, _, 16, 8>::new(perm);
            check(&StarkConfig::<_, Challenge, _>::new(pcs, challenger), $salt)
        }};
    }

    #[test]
    fn every_generator_and_usual_salt_is_read() {
        read!(Generator<0>, 4).unwrap();
        read!(Generator<0>, 5).unwrap();
        read!(Generator<1>, 6).unwrap();
        read!(Generator<2>, 7).unwrap();
        read!(Generator<3>, 8).unwrap();
    }

    #[test]
    #[cfg(feature = "rand_chacha")]
    fn the_generators_of_rand_chacha_are_read() {
        read!(rand_chacha::ChaCha8Rng, 4).unwrap();
        read!(rand_chacha::ChaCha12Rng, 4).unwrap();
        read!(rand_chacha::ChaCha20Rng, 4).unwrap();
    }

    #[test]
    fn other_salts_need_their_feature_and_ordinary_layouts() {
        for result in [
            read!(Generator<0>, 1),
            read!(Generator<0>, 9),
            read!(Generator<0>, 32),
        ] {
            let expected = bowers::READABLE && cfg!(feature = "any-salt");
            assert_eq!(result.is_ok(), expected, "{result:?}");
        }
        let reason = "salts of 33 elements are not supported (only 1 to 32)";
        assert_eq!(read!(Generator<0>, 33), Err(Error::unsupported(reason)));
    }
}
