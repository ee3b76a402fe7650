//! The types of hiding FRI in Plonky3 0.8 and 0.9, and the salts in their prover's data.

use std::any::TypeId;
use std::cell::RefCell;
use std::fmt::{self, Debug, Write};
use std::marker::PhantomData;

use p3::baby_bear::BabyBear;
use p3::field::TwoAdicField;
use p3::fri::{HidingFriPcs, HidingFriPcsProverData};
use p3::koala_bear::KoalaBear;
use p3::matrix::dense::RowMajorMatrix;
use p3::matrix::stack::HorizontalPair;
use p3::merkle_tree::{MerkleTree, MerkleTreeHidingMmcs, MerkleTreeMmcs};
use rand::rngs::{ChaCha8Rng, ChaCha12Rng, ChaCha20Rng, StdRng};

use super::known::words;
use super::p3;
use super::pcs::{self, Found, Row, Scheme};
use crate::Error;
use crate::debug_text::Hidden;
use crate::viewer::{Viewer, widen};

/// Plain Merkle trees, and the hiding trees with the same hashes and the generator `R`.
pub(super) trait Trees: pcs::Trees {
    type Salted<R: 'static, const SALT: usize>: 'static;
    type SaltedView<R: 'static>: Debug + 'static;
}

impl<P, PW, H, C, const DIGEST: usize> Trees for MerkleTreeMmcs<P, PW, H, C, 2, DIGEST>
where
    P: 'static,
    PW: 'static,
    H: Debug + 'static,
    C: Debug + 'static,
{
    type Salted<R: 'static, const SALT: usize> =
        MerkleTreeHidingMmcs<P, PW, H, C, R, 2, DIGEST, SALT>;
    type SaltedView<R: 'static> = MerkleTreeHidingMmcs<(), (), H, C, Hidden<R>, 2, DIGEST, 0>;
}

struct Hiding<R>(PhantomData<R>);

impl<R: 'static> Scheme for Hiding<R> {
    type Pcs<F: 'static, D: 'static, T: 'static, U: 'static> = HidingFriPcs<F, D, T, U, R>;
    type View<D: Debug + 'static, T: Debug + 'static, U: Debug + 'static> =
        HidingFriPcs<(), D, T, U, Hidden<R>>;
}

/// Finds a hiding PCS over the field `F`, the extension `E` and the hashes of the trees `T`.
pub(super) fn find<F: TwoAdicField, E: 'static, T: Trees>(id: TypeId) -> Option<Found> {
    let generators = const {
        &[
            rows::<F, E, T, StdRng>(),
            rows::<F, E, T, ChaCha20Rng>(),
            rows::<F, E, T, ChaCha12Rng>(),
            rows::<F, E, T, ChaCha8Rng>(),
        ]
    };
    search(generators.as_flattened(), id)
}

fn search(rows: &[Row], id: TypeId) -> Option<Found> {
    rows.iter().find_map(|row| row.find(id))
}

/// Lists the types with the generator `R` for each length of the salts.
const fn rows<F: TwoAdicField, E: 'static, T: Trees, R: 'static>() -> [Row; 6] {
    [
        Row::of::<F, E, T, T::View, Hiding<R>>(Some(0)),
        Row::of::<F, E, T::Salted<R, 4>, T::SaltedView<R>, Hiding<R>>(Some(4)),
        Row::of::<F, E, T::Salted<R, 5>, T::SaltedView<R>, Hiding<R>>(Some(5)),
        Row::of::<F, E, T::Salted<R, 6>, T::SaltedView<R>, Hiding<R>>(Some(6)),
        Row::of::<F, E, T::Salted<R, 7>, T::SaltedView<R>, Hiding<R>>(Some(7)),
        Row::of::<F, E, T::Salted<R, 8>, T::SaltedView<R>, Hiding<R>>(Some(8)),
    ]
}

/// Returns the salts of each matrix in the prover's data of a commitment with hiding trees.
///
/// Only the data's `Debug` implementation reaches its private leaves. In the view, a leaf hands
/// over its salts instead of printing itself, so reading them costs one copy.
pub(super) fn salts<Data>(data: &Data) -> Result<Vec<Vec<u32>>, Error> {
    let viewer = data_viewer(typeid::of::<Data>()).ok_or_else(|| {
        Error::unsupported("this revision of Plonky3 keeps the preprocessed salts in another type")
    })?;
    // The error only says that the text was cut short, as intended.
    let _ = write!(UntilDigests, "{:?}", viewer.view(data));
    Ok(SALTS.take())
}

fn data_viewer(id: TypeId) -> Option<Viewer> {
    fn of<F: Debug + 'static, W: Debug + 'static, const DIGEST: usize>() -> Viewer {
        type Data<F, W, M, const DIGEST: usize> =
            HidingFriPcsProverData<MerkleTree<F, W, M, 2, DIGEST>>;
        let id = TypeId::of::<Data<F, W, Salted<F>, DIGEST>>();
        // SAFETY: The view differs only by a `repr(transparent)` wrapper around the leaves.
        unsafe { Viewer::new(id, widen::<Data<F, W, Leaf<F>, DIGEST>>) }
    }
    let viewers = [
        of::<KoalaBear, KoalaBear, 8>(),
        of::<KoalaBear, u64, 4>(),
        of::<KoalaBear, u8, 32>(),
        of::<BabyBear, BabyBear, 8>(),
        of::<BabyBear, u64, 4>(),
        of::<BabyBear, u8, 32>(),
    ];
    viewers.into_iter().find(|viewer| viewer.shows(id))
}

thread_local! {
    /// The salts of the leaves that this thread is visiting.
    static SALTS: RefCell<Vec<Vec<u32>>> = const { RefCell::new(Vec::new()) };
}

/// A committed matrix and its salts.
type Salted<F> = HorizontalPair<RowMajorMatrix<F>, RowMajorMatrix<F>>;

#[repr(transparent)]
struct Leaf<F>(Salted<F>);

impl<F> Debug for Leaf<F> {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        let salts = words(&self.0.right.values).map_err(|_| fmt::Error)?;
        SALTS.with_borrow_mut(|found| found.push(salts.to_vec()));
        Ok(())
    }
}

/// Discards the text of a Merkle tree, and ends it before the digests, which follow the leaves.
struct UntilDigests;

impl Write for UntilDigests {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        match text {
            "digest_layers" => Err(fmt::Error),
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use p3::baby_bear::default_babybear_poseidon2_16;
    use p3::challenger::DuplexChallenger;
    use p3::commit::ExtensionMmcs;
    use p3::dft::Radix2DitParallel;
    use p3::field::Field;
    use p3::field::extension::BinomialExtensionField;
    use p3::fri::FriParameters;
    use p3::symmetric::{PaddingFreeSponge, TruncatedPermutation};
    use p3::uni_stark::StarkConfig;
    use rand::{CryptoRng, SeedableRng};

    use super::super::config;
    use super::*;
    use crate::format::scheme::Kind;

    /// Reads a configuration whose view differs from it in every argument that is not stored.
    fn assert_read<R: CryptoRng + SeedableRng + Send + Sync, const SALT: usize>() {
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

        let parameters = config::parameters(&config, Kind::Uni).unwrap();
        assert_eq!((parameters.degree, parameters.queries), (8, 37));
        let hiding = parameters.hiding.unwrap();
        assert_eq!((hiding.random_codewords, hiding.salt), (11, SALT as u32));
        let hashing = config::hashing(&config).unwrap();
        assert_eq!(hashing.cap_heights, [3, 2]);
        assert!(
            hashing.permutations.is_empty(),
            "the constants are the default ones"
        );
    }

    #[test]
    fn every_generator_and_salt_is_read() {
        assert_read::<StdRng, 4>();
        assert_read::<StdRng, 5>();
        assert_read::<ChaCha8Rng, 6>();
        assert_read::<ChaCha12Rng, 7>();
        assert_read::<ChaCha20Rng, 8>();
    }
}
