//! The types of hiding FRI in Plonky3 0.8 and 0.9.

use std::fmt::Debug;
use std::marker::PhantomData;

use p3::baby_bear::BabyBear;
use p3::commit::{ExtensionMmcs, UnivariateStarkPcs};
use p3::field::{Field, TwoAdicField};
use p3::fri::HidingFriPcs;
use p3::koala_bear::KoalaBear;
use p3::merkle_tree::{MerkleTreeHidingMmcs, MerkleTreeMmcs};
use p3::uni_stark::StarkGenericConfig;
use rand::rngs::{ChaCha8Rng, ChaCha12Rng, ChaCha20Rng, StdRng};

use super::api::may_have_field;
use super::pcs::{Candidates, Scheme};
use super::{p3, salts};
use crate::Error;
use crate::erased::Erased;
use crate::format::scheme::{Parameters, Prime, Suite};

/// Plain Merkle trees, and the hiding trees with the same hashes and the generator `R`.
pub(super) trait Trees: Debug + 'static {
    type Salted<R: Debug + 'static, const SALT: usize>: Debug + 'static;
}

impl<P, PW, H, C, const DIGEST: usize> Trees for MerkleTreeMmcs<P, PW, H, C, 2, DIGEST>
where
    P: Debug + 'static,
    PW: Debug + 'static,
    H: Debug + 'static,
    C: Debug + 'static,
{
    type Salted<R: Debug + 'static, const SALT: usize> =
        MerkleTreeHidingMmcs<P, PW, H, C, R, 2, DIGEST, SALT>;
}

/// Hiding FRI over the field `F`, the extension `E`, the trees `T` and the generator `R`.
struct Hiding<F, E, T, R>(PhantomData<(F, E, T, R)>);

impl<F: Field, E: Field, T: Debug + 'static, R: Debug + 'static> Scheme for Hiding<F, E, T, R> {
    type Pcs<D: 'static> = HidingFriPcs<F, D, T, ExtensionMmcs<F, E, T>, R>;
    type Printable<D: Debug + 'static> = Self::Pcs<D>;
}

const fn hides<SC: StarkGenericConfig>() -> bool {
    <SC::Pcs as UnivariateStarkPcs<SC::Challenge, SC::Challenger>>::ZK
}

/// Adds the hiding candidates over the field `F` with the hashes of the plain trees `T`.
pub(super) const fn add_candidates<SC: StarkGenericConfig, F: TwoAdicField, T: Trees>(
    list: &mut Candidates,
    suite: Suite,
) {
    if hides::<SC>() {
        add_generator::<F, SC::Challenge, T, StdRng>(list, suite);
        add_generator::<F, SC::Challenge, T, ChaCha20Rng>(list, suite);
        add_generator::<F, SC::Challenge, T, ChaCha12Rng>(list, suite);
        add_generator::<F, SC::Challenge, T, ChaCha8Rng>(list, suite);
    }
}

const fn add_generator<F: TwoAdicField, E: Field, T: Trees, R: Debug + 'static>(
    list: &mut Candidates,
    suite: Suite,
) {
    macro_rules! add_salts {
        ($($salt:literal)*) => {
            $(list.add_scheme::<F, Hiding<F, E, T::Salted<R, $salt>, R>>(suite, Some($salt));)*
        };
    }
    list.add_scheme::<F, Hiding<F, E, T, R>>(suite, Some(0));
    add_salts!(4 5 6 7 8);
}

/// Returns the salts of each matrix in the prover's data of a commitment with hiding trees.
pub(super) fn salts<SC: StarkGenericConfig>(
    data: Erased<'_>,
    parameters: &Parameters,
) -> Result<Vec<Vec<u32>>, Error> {
    // Only the function that the constant selects is compiled.
    let read: Option<salts::Read> = const {
        if !hides::<SC>() {
            None
        } else if may_have_field::<SC>(Prime::KoalaBear) {
            Some(salts::read::<KoalaBear>)
        } else {
            Some(salts::read::<BabyBear>)
        }
    };
    read.and_then(|read| read(data, parameters)).ok_or_else(|| {
        Error::unsupported("this revision of Plonky3 keeps the preprocessed salts in another type")
    })
}

#[cfg(test)]
mod tests {
    use p3::baby_bear::default_babybear_poseidon2_16;
    use p3::challenger::DuplexChallenger;
    use p3::commit::Pcs;
    use p3::dft::Radix2DitParallel;
    use p3::field::PrimeCharacteristicRing;
    use p3::field::extension::BinomialExtensionField;
    use p3::fri::{FriParameters, HidingFriPcsProverData};
    use p3::matrix::dense::RowMajorMatrix;
    use p3::matrix::stack::HorizontalPair;
    use p3::merkle_tree::MerkleTree;
    use p3::symmetric::{PaddingFreeSponge, TruncatedPermutation};
    use p3::uni_stark::{StarkConfig, Val};
    use rand::{CryptoRng, SeedableRng};

    use super::super::config;
    use super::*;
    use crate::debug_text::Fields;
    use crate::format::scheme::Kind;
    use crate::reading::Reading;

    fn assert_read<R: CryptoRng + SeedableRng + Send + Sync, const SALT: usize>()
    -> impl StarkGenericConfig {
        type Packed = <BabyBear as Field>::Packing;
        type Challenge = BinomialExtensionField<BabyBear, 8>;
        let perm = default_babybear_poseidon2_16();
        let trees = |cap_height| {
            let leaves = PaddingFreeSponge::<_, 16, 8, 8>::new(perm.clone());
            let nodes = TruncatedPermutation::<_, 2, 8, 16>::new(perm.clone());
            let rng = R::seed_from_u64(1);
            MerkleTreeHidingMmcs::<Packed, Packed, _, _, R, 2, 8, SALT>::new(
                leaves, nodes, cap_height, rng,
            )
        };
        let fri_trees = ExtensionMmcs::<BabyBear, Challenge, _>::new(trees(2));
        let mut fri = FriParameters::new_testing(fri_trees, 0);
        fri.num_queries = 37;
        let dft = Radix2DitParallel::<BabyBear>::default();
        let pcs =
            HidingFriPcs::<BabyBear, _, _, _, _>::new(dft, trees(3), fri, 11, R::seed_from_u64(2));
        let challenger = DuplexChallenger::<BabyBear, _, 16, 8>::new(perm);
        let config = StarkConfig::<_, Challenge, _>::new(pcs, challenger);

        let reading = Reading::default();
        let parameters = config::parameters(&config, &reading, Kind::Uni).unwrap();
        assert_eq!((parameters.degree, parameters.queries), (8, 37));
        let hiding = parameters.hiding.unwrap();
        assert_eq!((hiding.random_codewords, hiding.salt), (11, SALT as u32));
        let hashing = config::hashing(&config, &reading).unwrap();
        assert_eq!(hashing.cap_heights, [3, 2]);
        assert!(
            hashing.permutations.is_empty(),
            "the constants are the default ones"
        );
        config
    }

    #[test]
    fn every_generator_and_salt_is_read() {
        assert_read::<StdRng, 4>();
        assert_read::<StdRng, 5>();
        assert_read::<ChaCha8Rng, 6>();
        assert_read::<ChaCha12Rng, 7>();
        assert_read::<ChaCha20Rng, 8>();
    }

    #[test]
    #[cfg_attr(miri, ignore = "hashing is too slow")]
    fn the_salts_of_each_matrix_are_read() {
        fn commit<SC: StarkGenericConfig>(config: &SC) -> Vec<Vec<u32>> {
            let (pcs, reading) = (config.pcs(), Reading::default());
            let matrices = [256, 128].map(|rows| {
                let matrix = RowMajorMatrix::new_col(Val::<SC>::zero_vec(rows));
                (pcs.natural_domain_for_degree(2 * rows), matrix)
            });
            let (_, data) = pcs.commit_preprocessing(matrices).unwrap();
            let parameters = config::parameters(config, &reading, Kind::Uni).unwrap();
            let salts = salts::<SC>(Erased::new(&data), &parameters).unwrap();
            // The text of the data is a slow second way to the same values.
            type Leaf = HorizontalPair<RowMajorMatrix<BabyBear>, RowMajorMatrix<BabyBear>>;
            type Data = HidingFriPcsProverData<MerkleTree<BabyBear, BabyBear, Leaf, 2, 8>>;
            let text = Erased::new(&data).downcast::<Data>().unwrap();
            let fields = Fields::read(text, &["values"]);
            let [_, first, _, second] = fields.lists("values").unwrap();
            assert!(salts == [first, second].map(|list| Prime::BabyBear.montgomery(list)));
            salts
        }
        let salts = commit(&assert_read::<StdRng, 5>());
        assert_eq!((salts[0].len(), salts[1].len()), (5 << 11, 5 << 10));
    }
}
