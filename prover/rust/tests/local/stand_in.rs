//! Configurations with a user's own types are proved through a stand-in, and a wrong one is refused.

use std::convert::Infallible;

use p3_challenger_08::{HashChallenger, SerializingChallenger32};
use p3_commit_08::ExtensionMmcs;
use p3_dft_08::{Radix2Bowers, TwoAdicSubgroupDft};
use p3_field_08::PrimeCharacteristicRing;
use p3_field_08::extension::BinomialExtensionField;
use p3_fri_08::{FriParameters, HidingFriPcs, TwoAdicFriPcs};
use p3_keccak_08::Keccak256Hash;
use p3_matrix_08::dense::RowMajorMatrix;
use p3_merkle_tree_08::{MerkleTreeHidingMmcs, MerkleTreeMmcs};
use p3_symmetric_08::{CompressionFunctionFromHasher, CryptographicHasher, SerializingHasher};
use p3_uni_stark_08::{StarkConfig, setup_preprocessed};
use rand::rngs::StdRng;
use rand::{SeedableRng, TryCryptoRng, TryRng};
use rpp_p3::Error;
use rpp_p3::v08::{Prover, check, prove, set_stand_in};

use crate::cluster::{Dev, remove_floor};
use crate::hiding;
use crate::isolation::{Isolated, assert_outcomes, children, scratch};
use crate::v08::circuits::{
    self, Challenge, Challenger, Config, Counter, F, PLAIN, PREPROCESSED, ROWS, Trees, local,
    verifier,
};

/// A user's type that only forwards to a supported one.
#[derive(Clone, Debug, Default)]
pub struct Own<T>(T);

impl<T: Clone, D, H: CryptographicHasher<T, D>> CryptographicHasher<T, D> for Own<H> {
    fn hash_iter<I: IntoIterator<Item = T>>(&self, input: I) -> D {
        self.0.hash_iter(input)
    }
}

impl TwoAdicSubgroupDft<F> for Own<Radix2Bowers> {
    type Evaluations = RowMajorMatrix<F>;

    fn dft_batch(&self, matrix: RowMajorMatrix<F>) -> RowMajorMatrix<F> {
        self.0.dft_batch(matrix)
    }
}

impl TryRng for Own<StdRng> {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        self.0.try_next_u32()
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        self.0.try_next_u64()
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        self.0.try_fill_bytes(bytes)
    }
}

impl TryCryptoRng for Own<StdRng> {}

impl SeedableRng for Own<StdRng> {
    type Seed = [u8; 32];

    fn from_seed(seed: [u8; 32]) -> Self {
        Self(StdRng::from_seed(seed))
    }
}

type Leaves = SerializingHasher<Keccak256Hash>;
type Nodes = CompressionFunctionFromHasher<Keccak256Hash, 2, 32>;
type Salted<R, const SALT: usize> = MerkleTreeHidingMmcs<F, u8, Leaves, Nodes, R, 2, 32, SALT>;
type Hiding<T, U, R> = StarkConfig<
    HidingFriPcs<F, Radix2Bowers, T, ExtensionMmcs<F, Challenge, U>, R>,
    Challenge,
    Challenger,
>;

type OwnTrees = MerkleTreeMmcs<F, u8, Own<Leaves>, Nodes, 2, 32>;
type OwnChallenger = SerializingChallenger32<F, HashChallenger<u8, Own<Keccak256Hash>, 32>>;
type OwnPcs = TwoAdicFriPcs<F, Own<Radix2Bowers>, OwnTrees, ExtensionMmcs<F, Challenge, OwnTrees>>;

const LOG_ROWS: usize = ROWS.ilog2() as usize;
const PUBLICS: &[F] = &[F::ZERO];

/// Returns the configuration of the test circuits with an own DFT, leaf hash and transcript hash.
pub fn own_config() -> StarkConfig<OwnPcs, Challenge, OwnChallenger> {
    let trees = |cap_height| {
        let leaves = Own(Leaves::new(Keccak256Hash));
        OwnTrees::new(leaves, Nodes::new(Keccak256Hash), cap_height)
    };
    let mut fri = FriParameters::new_testing(ExtensionMmcs::new(trees(0)), 0);
    (fri.commit_proof_of_work_bits, fri.query_proof_of_work_bits) = (0, 0);
    let challenger = OwnChallenger::from_hasher(b"tests".to_vec(), Own(Keccak256Hash));
    StarkConfig::new(OwnPcs::new(Own(Radix2Bowers), trees(1), fri), challenger)
}

fn salted<R: SeedableRng, const SALT: usize>() -> Salted<R, SALT> {
    let (leaves, nodes) = (Leaves::new(Keccak256Hash), Nodes::new(Keccak256Hash));
    Salted::new(leaves, nodes, 0, R::seed_from_u64(1))
}

fn hiding_config<T: Clone, U: Clone, R: SeedableRng + TryCryptoRng<Error = Infallible>>(
    (trees, fri_trees): (T, U),
    codewords: usize,
    log_blowup: usize,
) -> Hiding<T, U, R> {
    let mut fri = FriParameters::new_testing(ExtensionMmcs::new(fri_trees), 0);
    fri.log_blowup = log_blowup;
    let pcs = HidingFriPcs::new(Radix2Bowers, trees, fri, codewords, R::seed_from_u64(2));
    StarkConfig::new(pcs, Challenger::from_hasher(Vec::new(), Keccak256Hash))
}

/// Returns a hiding configuration whose trees all have salts of one length.
fn uniform<R: SeedableRng + TryCryptoRng<Error = Infallible>, const SALT: usize>(
    codewords: usize,
    log_blowup: usize,
) -> Hiding<Salted<R, SALT>, Salted<R, SALT>, R> {
    hiding_config((salted(), salted()), codewords, log_blowup)
}

#[track_caller]
fn assert_refused<P>(result: Result<P, Error>, code: &str, words: &str) {
    let error = result.err().expect("the call must fail");
    assert_eq!(error.code(), code, "{error}");
    let text = format!("{error}. {}", error.remedy());
    assert!(text.contains(words), "{text}");
}

/// Makes two proofs with own types, which must be those of their stand-ins.
fn assert_own_types_are_proved(prover: &Prover) {
    let (own, standard) = (own_config(), circuits::config());
    let like = prover.clone().like(&standard);
    let key = like.with_security_floor(0).setup_uni(own, PLAIN, LOG_ROWS);
    let ours = key.unwrap().submit(&Counter::trace(), PUBLICS);
    let theirs = p3_uni_stark_08::prove(&standard, &PLAIN, Counter::trace(), PUBLICS);
    assert_eq!(
        postcard::to_vec(&ours.unwrap().wait().unwrap()),
        postcard::to_vec(&theirs.unwrap())
    );

    let own = uniform::<Own<StdRng>, 16>(6, 2);
    let data = setup_preprocessed(&own, &PREPROCESSED, LOG_ROWS);
    let (data, _) = data.unwrap().unwrap();
    let like = prover.clone().like(&uniform::<StdRng, 16>(6, 2));
    let proof =
        like.prove_with_preprocessed(&own, &PREPROCESSED, Counter::trace(), PUBLICS, Some(&data));
    let (codewords, fri) = proof.unwrap().opening_proof;
    assert_eq!(codewords[1][0][0].len(), 6);
    assert_eq!(fri.input_openings[1].opening_proof.0[0][0].len(), 16);
}

#[test]
fn own_types_need_a_stand_in() {
    let prover = Prover::local().unwrap();
    let result = prover.prove(&own_config(), &PLAIN, Counter::trace(), PUBLICS);
    assert_refused(result, "unsupported", "Prover::like");
    assert_own_types_are_proved(&prover);
}

#[test]
fn a_cluster_proves_through_a_stand_in() {
    let data = scratch().join("dev");
    let _dev = Dev::start(&data);
    remove_floor(&data);
    assert_own_types_are_proved(&Prover::cluster(data.join("validator-dev")).unwrap());
}

#[test]
fn a_wrong_stand_in_is_refused() {
    let prove = |prover: Prover| prover.prove(&own_config(), &PLAIN, Counter::trace(), PUBLICS);
    let challenger = || Challenger::from_hasher(b"other".to_vec(), Keccak256Hash);

    let other_start = Config::new(circuits::pcs(1), challenger());
    assert_refused(prove(local().like(&other_start)), "rejected", "stand-in");
    let result = prove(local().like(&own_config()));
    assert_refused(result, "unsupported", "in the stand-in, the DFT");
    let result = prove(local().like(&hiding::config(4, 2)));
    assert_refused(result, "invalid", "only the stand-in hides");

    type Wide = BinomialExtensionField<F, 8>;
    let wide = StarkConfig::<_, Wide, _>::new(circuits::pcs::<F, Wide>(1), challenger());
    assert_refused(prove(local().like(&wide)), "invalid", "fields differ");
}

#[test]
fn a_stand_in_that_hides_less_is_refused_before_the_traces_are_sent() {
    Isolated::new().warns(&[], || {
        // A call that reached the engine would have another error.
        let nowhere = crate::cluster::without_identity(Prover::cluster);
        let (prover, own) = (|| nowhere.clone(), uniform::<Own<StdRng>, 16>(6, 2));
        let plain = || Trees::<F>::new(Leaves::new(Keccak256Hash), Nodes::new(Keccak256Hash), 0);
        let unsalted = hiding_config::<_, _, StdRng>((plain(), plain()), 6, 2);
        for (like, words) in [
            (
                prover().like(&circuits::config()),
                "only the configuration hides",
            ),
            (prover().like(&unsalted), "in having salts"),
            (
                prover().like(&uniform::<StdRng, 16>(4, 2)),
                "has 6 random codewords, but the stand-in has 4",
            ),
            (
                prover().like(&uniform::<StdRng, 5>(6, 2)),
                "has 16 elements in a salt, but the stand-in has 5",
            ),
            (
                prover().like(&uniform::<StdRng, 16>(6, 3)),
                "blowup does not match",
            ),
        ] {
            let result = like.prove(&own, &PLAIN, Counter::trace(), PUBLICS);
            assert_refused(result, "invalid", words);
        }

        let trees = (salted::<StdRng, 5>(), salted::<StdRng, 16>());
        let longer_in_fri = hiding_config::<_, _, StdRng>(trees, 6, 2);
        let like = prover().like(&uniform::<StdRng, 5>(6, 2));
        let result = like.prove(&longer_in_fri, &PLAIN, Counter::trace(), PUBLICS);
        assert_refused(result, "invalid", "has 16 elements in a salt");
        assert_outcomes([0, 0, 0]);
    });
}

/// Returns a configuration whose type does not name FRI's trees. Those trees have the generator `R`.
fn concealing<R: SeedableRng, const SALT: usize>()
-> Hiding<Salted<StdRng, 5>, &'static Salted<R, SALT>, StdRng> {
    hiding_config((salted(), &*Box::leak(Box::new(salted()))), 6, 2)
}

/// A generator that lets its trees verify, but not commit.
struct Broken;

impl TryRng for Broken {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        panic!("this generator makes no salts")
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        self.try_next_u32().map(u64::from)
    }

    fn try_fill_bytes(&mut self, _: &mut [u8]) -> Result<(), Infallible> {
        self.try_next_u32().map(drop)
    }
}

impl TryCryptoRng for Broken {}

impl SeedableRng for Broken {
    type Seed = [u8; 32];

    fn from_seed(_: [u8; 32]) -> Self {
        Self
    }
}

#[test]
fn concealed_salts_reach_a_cluster_only_if_the_stand_in_has_them() {
    let data = scratch().join("dev");
    let identity = data.join("validator-dev");
    let warning =
        "proving on this machine instead of the cluster: the configuration's type conceals";
    let test = Isolated::new().env("RPP_AS", &identity);
    test.warns(&[warning], || {
        let _dev = Dev::start(&data);
        remove_floor(&data);
        let stand_in = uniform::<StdRng, 5>(6, 2);
        let like = Prover::cluster(&identity).unwrap().like(&stand_in);

        let longer = concealing::<StdRng, 16>();
        let result = like.prove(&longer, &PLAIN, Counter::trace(), PUBLICS);
        assert_refused(result, "invalid", "16 elements in a salt of FRI's trees");

        let unknown = concealing::<Broken, 5>();
        let result = like.prove(&unknown, &PLAIN, Counter::trace(), PUBLICS);
        assert_refused(result, "unsupported", "conceals");
        set_stand_in(&unknown, &stand_in);
        prove(&unknown, &PLAIN, Counter::trace(), PUBLICS).unwrap();
        assert_outcomes([1, 0, 0]);
        assert_eq!(rpp_p3::statistics().cluster, 0);

        let equal = concealing::<StdRng, 5>();
        set_stand_in(&equal, &stand_in);
        prove(&equal, &PLAIN, Counter::trace(), PUBLICS).unwrap();
        assert_outcomes([1, 0, 0]);
        assert_eq!(rpp_p3::statistics().cluster, 1);
    });
}

#[test]
fn a_call_that_only_the_cluster_refuses_panics_without_a_fallback() {
    let test = Isolated::new().env("RPP_AS", "no-such-identity");
    test.env("RPP_FALLBACK", "off").warns(&[], || {
        let panic = std::panic::catch_unwind(|| {
            let unknown = concealing::<Broken, 5>();
            set_stand_in(&unknown, &uniform::<StdRng, 5>(6, 2));
            drop(prove(&unknown, &PLAIN, Counter::trace(), PUBLICS));
        });
        let message = *panic.unwrap_err().downcast::<String>().unwrap();
        assert!(message.contains("conceals"), "{message}");
        assert_outcomes([0, 0, 0]);
    });
}

/// Requires that the free function returns upstream's proof for the configuration with own types.
fn assert_drop_in_proves() {
    let ours = prove(&own_config(), &PLAIN, Counter::trace(), PUBLICS);
    let theirs = p3_uni_stark_08::prove(&circuits::config(), &PLAIN, Counter::trace(), PUBLICS);
    assert_eq!(
        postcard::to_vec(&ours.unwrap()),
        postcard::to_vec(&theirs.unwrap())
    );
}

#[test]
fn the_free_functions_use_a_stand_in_and_fall_back_without_one() {
    let warnings = ["set_stand_in", "only the stand-in hides"];
    let test = Isolated::new().env("RPP_FALLBACK", "unsupported");
    test.warns(&warnings, || {
        assert_drop_in_proves();
        assert_outcomes([0, 0, 1]);
        set_stand_in(&own_config(), &circuits::config());
        std::thread::spawn(assert_drop_in_proves).join().unwrap();
        assert_outcomes([1, 0, 1]);
        set_stand_in(&own_config(), &hiding::config(4, 2));
        assert_drop_in_proves();
        assert_outcomes([1, 0, 2]);
    });
}

#[test]
fn a_circuit_whose_proof_was_rejected_does_not_go_to_the_engine_again() {
    let test = Isolated::new().env("RPP_FALLBACK", "unsupported");
    test.warns(&["[rejected]"], || {
        let challenger = Challenger::from_hasher(b"other".to_vec(), Keccak256Hash);
        set_stand_in(&own_config(), &Config::new(circuits::pcs(1), challenger));
        assert_drop_in_proves();
        rpp_p3::stop_engine();
        assert_drop_in_proves();
        assert_eq!(children(), []);

        set_stand_in(&own_config(), &circuits::config());
        assert_drop_in_proves();
        assert_outcomes([1, 0, 2]);
    });
}

#[test]
fn a_key_checks_its_stand_in() {
    Isolated::new().warns(&[], || {
        let own = || {
            let trees = (salted::<Own<StdRng>, 5>(), salted::<Own<StdRng>, 5>());
            hiding_config::<_, _, Own<StdRng>>(trees, 4, 2)
        };
        let theirs = setup_preprocessed(&own(), &PREPROCESSED, LOG_ROWS);
        let (_, theirs) = theirs.unwrap().unwrap();
        let set_up = |prover: Prover| {
            let prover = prover.with_salts(|| Own::<StdRng>::seed_from_u64(1));
            prover.setup_uni(own(), PREPROCESSED, LOG_ROWS)
        };
        assert_refused(set_up(local()), "unsupported", "stand-in");
        let other_blowup = local().like(&hiding::config_with_blowup(4, 2, 3));
        assert_refused(set_up(other_blowup), "invalid", "does not match");

        set_stand_in(&own(), &hiding::config(4, 2));
        let key = set_up(local()).unwrap();
        assert_eq!(key.verifier_key().unwrap().commitment, theirs.commitment);
        key.prove(&Counter::trace(), PUBLICS).unwrap();
        assert_outcomes([1, 0, 0]);
    });
}

/// Hashes only the first so many cells of a row.
#[derive(Clone)]
struct Clipped(usize);

impl CryptographicHasher<F, [u8; 32]> for Clipped {
    fn hash_iter<I: IntoIterator<Item = F>>(&self, input: I) -> [u8; 32] {
        Leaves::new(Keccak256Hash).hash_iter(input.into_iter().take(self.0))
    }
}

#[test]
fn a_key_notices_a_hash_that_differs_from_that_of_its_stand_in() {
    Isolated::new().warns(&[], || {
        let challenger = || Challenger::from_hasher(Vec::new(), Keccak256Hash);
        for cap_height in [0, 4] {
            let clipped = |cells| {
                let trees = |cap_height| {
                    let nodes = Nodes::new(Keccak256Hash);
                    MerkleTreeMmcs::<F, u8, _, _, 2, 32>::new(Clipped(cells), nodes, cap_height)
                };
                let fri =
                    FriParameters::new_testing(ExtensionMmcs::<F, Challenge, _>::new(trees(0)), 0);
                let pcs = TwoAdicFriPcs::<F, _, _, _>::new(Radix2Bowers, trees(cap_height), fri);
                StarkConfig::<_, Challenge, _>::new(pcs, challenger())
            };
            let (whole, short, blind) = (clipped(usize::MAX), clipped(8), clipped(0));
            set_stand_in(
                &whole,
                &Config::new(circuits::pcs(cap_height), challenger()),
            );
            let result = verifier().setup_uni(short, PREPROCESSED, LOG_ROWS);
            assert_refused(result, "invalid", "does not commit to columns");

            let made = verifier().setup_uni(whole, PREPROCESSED, LOG_ROWS).unwrap();
            let loaded = local().load_uni(blind, PREPROCESSED, &made.to_bytes());
            assert_refused(loaded, "invalid", "in a trial");
        }
    });
}

#[test]
fn a_strong_stand_in_lends_no_security_to_a_weak_configuration() {
    Isolated::new().warns(&[], || {
        let strong = circuits::config_with_queries(160, 2);
        let [prover, verifier] =
            [Prover::local().unwrap(), Prover::without_engine()].map(|prover| prover.like(&strong));
        for prover in [&prover, &verifier] {
            let supported = prover.setup_uni(circuits::config(), PLAIN, LOG_ROWS);
            assert_refused(supported, "weak", "below the security floor");
        }
        let set_up = |prover: &Prover| prover.setup_uni(own_config(), PLAIN, LOG_ROWS);
        assert_refused(set_up(&prover), "invalid", "in a trial");
        assert_refused(set_up(&verifier), "weak", "as strong as its stand-in");

        set_stand_in(&circuits::config(), &strong);
        set_stand_in(&own_config(), &strong);
        let supported = check(&circuits::config(), &[PREPROCESSED], &[]).unwrap_err();
        assert!(
            supported.to_string().contains("[low-security]"),
            "{supported}"
        );
        let own = check(
            &own_config(),
            &[PREPROCESSED],
            &["not-checked", "low-security"],
        )
        .unwrap_err();
        assert!(own.to_string().contains("in a trial"), "{own}");
    });
}
