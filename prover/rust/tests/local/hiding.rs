//! Hiding proofs: they are fresh, and what upstream refuses is refused in the same way.

use p3_batch_stark_08::{ProverData, StarkInstance, verify_batch};
use p3_commit_08::ExtensionMmcs;
use p3_dft_08::Radix2Bowers;
use p3_field_08::PrimeCharacteristicRing;
use p3_fri_08::{FriParameters, HidingFriPcs};
use p3_keccak_08::Keccak256Hash;
use p3_merkle_tree_08::MerkleTreeHidingMmcs;
use p3_symmetric_08::{CompressionFunctionFromHasher, SerializingHasher};
use p3_uni_stark_08::{
    PreprocessedProverData, PreprocessedVerifierKey, StarkConfig, setup_preprocessed,
    verify_with_preprocessed,
};
use rand::SeedableRng;
use rand::rngs::StdRng;
use rpp_p3::v08::{Prover, prove, prove_batch, prove_with_preprocessed};

use crate::isolation::{Isolated, assert_outcomes};
use crate::v08::circuits::{
    Challenge, Challenger, Counter, F, ON_PREPROCESSED, PLAIN, PORTS, PREPROCESSED, Port, ROWS,
};

pub const SEED: &[u8; 32] = b"this seed must stay in memory...";

type Leaves = SerializingHasher<Keccak256Hash>;
type Nodes = CompressionFunctionFromHasher<Keccak256Hash, 2, 32>;
type SaltedTrees = MerkleTreeHidingMmcs<F, u8, Leaves, Nodes, StdRng, 2, 32, 5>;
type Pcs<T> = HidingFriPcs<F, Radix2Bowers, T, ExtensionMmcs<F, Challenge, T>, StdRng>;
pub type Config = StarkConfig<Pcs<SaltedTrees>, Challenge, Challenger>;

fn pcs<T: Clone>(trees: T, random_codewords: usize, queries: usize, log_blowup: usize) -> Pcs<T> {
    let mut fri = FriParameters::new_testing(ExtensionMmcs::new(trees.clone()), 0);
    (fri.num_queries, fri.log_blowup) = (queries, log_blowup);
    let rng = StdRng::seed_from_u64(1);
    HidingFriPcs::new(Radix2Bowers, trees, fri, random_codewords, rng)
}

fn challenger() -> Challenger {
    Challenger::from_hasher(Vec::new(), Keccak256Hash)
}

/// Returns a configuration whose generators always have the same seeds.
pub fn config(random_codewords: usize, queries: usize) -> Config {
    config_with_blowup(random_codewords, queries, 2)
}

pub fn config_with_blowup(random_codewords: usize, queries: usize, log_blowup: usize) -> Config {
    let (leaves, nodes) = (Leaves::new(Keccak256Hash), Nodes::new(Keccak256Hash));
    let trees = SaltedTrees::new(leaves, nodes, 0, StdRng::seed_from_u64(2));
    Config::new(
        pcs(trees, random_codewords, queries, log_blowup),
        challenger(),
    )
}

pub fn setup(
    config: &Config,
) -> (
    PreprocessedProverData<Config>,
    PreprocessedVerifierKey<Config>,
) {
    let data = setup_preprocessed(config, &PREPROCESSED, ROWS.ilog2() as usize);
    data.unwrap().unwrap()
}

/// Returns upstream's key for trees whose generator has this seed. Cloning the trees would advance that generator.
pub fn key_with_seed(seed: u64) -> PreprocessedVerifierKey<Config> {
    let trees = || {
        let (leaves, nodes) = (Leaves::new(Keccak256Hash), Nodes::new(Keccak256Hash));
        SaltedTrees::new(leaves, nodes, 0, StdRng::seed_from_u64(seed))
    };
    let fri = FriParameters::new_testing(ExtensionMmcs::new(trees()), 0);
    let pcs = HidingFriPcs::new(Radix2Bowers, trees(), fri, 4, StdRng::seed_from_u64(1));
    setup(&Config::new(pcs, challenger())).1
}

/// Makes a tiny hiding proof with the free function.
pub fn prove_hiding() {
    prove(&config(4, 2), &PLAIN, Counter::trace(), &[F::ZERO]).unwrap();
}

#[test]
fn two_uni_proofs_share_only_the_preprocessed_commitment() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        let [(first, first_key), (second, second_key)] = [false, true].map(|repeated| {
            let (config, air, publics) = (config(6, 2), &PREPROCESSED, [F::ZERO]);
            let (data, key) = setup(&config);
            if repeated {
                ON_PREPROCESSED.set(Some(|| panic!("the engine must remember the salts")));
            }
            let proof =
                prove_with_preprocessed(&config, air, Counter::trace(), &publics, Some(&data))
                    .unwrap();
            verify_with_preprocessed(&config, air, &proof, &publics, Some(&key)).unwrap();
            (proof, key)
        });
        assert_eq!(first_key.commitment, second_key.commitment);
        let (a, b) = (first.commitments, second.commitments);
        assert_ne!(a.trace, b.trace);
        assert_ne!(a.quotient_chunks, b.quotient_chunks);
        assert_ne!(a.random.unwrap(), b.random.unwrap());
        let folds =
            [first.opening_proof, second.opening_proof].map(|(_, fri)| fri.commit_phase_commits);
        assert!(folds[0].iter().all(|fold| !folds[1].contains(fold)));
        assert_outcomes([2, 0, 0]);
    });
}

#[test]
fn two_batch_proofs_share_no_commitment() {
    let test = Isolated::new().env("RPP_ACCEPT_WEAKNESS", "revealed-bus");
    test.warns(&[], || {
        let traces = [Port::trace(0..ROWS), Port::trace((0..ROWS).rev())];
        let instances = [0, 1].map(|table| StarkInstance {
            air: &PORTS[table],
            trace: &traces[table],
            public_values: Vec::new(),
        });
        let [a, b] = [(); 2].map(|()| {
            let config = config(4, 2);
            let data = ProverData::from_instances(&config, &instances).unwrap();
            let proof = prove_batch(&config, &instances, &data).unwrap();
            verify_batch(&config, &PORTS, &proof, &[vec![], vec![]], &data.common).unwrap();
            proof.commitments
        });
        assert_ne!(a.main, b.main);
        assert_ne!(a.permutation.unwrap(), b.permutation.unwrap());
        assert_ne!(a.quotient_chunks, b.quotient_chunks);
        assert_ne!(a.random.unwrap(), b.random.unwrap());
        assert_outcomes([2, 0, 0]);
    });
}

#[test]
fn a_refusal_is_upstreams_own_error() {
    // With 9 queries, the 32 rows suffice for one opening point, but not for the second.
    let cases = [(3, 2), (0, 2), (4, 13), (4, 9)];
    let causes = [
        "has 3 random codewords",
        "has 0 random codewords",
        "Pad the table to 64 rows",
        "Pad the table to 64 rows",
    ];
    Isolated::new()
        .env("RPP_FALLBACK", "unsupported")
        .warns(&causes, || {
            let publics = [F::ZERO];
            for (random_codewords, queries) in cases {
                let config = config(random_codewords, queries);
                let [ours, theirs] = [prove, p3_uni_stark_08::prove].map(|prove| {
                    let error = prove(&config, &PLAIN, Counter::trace(), &publics).err();
                    format!("{:?}", error.unwrap())
                });
                assert_eq!(ours, theirs);
                let typed =
                    Prover::local()
                        .unwrap()
                        .prove(&config, &PLAIN, Counter::trace(), &publics);
                assert_eq!(typed.err().unwrap().code(), "weak");
            }
            prove(&config(4, 8), &PLAIN, Counter::trace(), &publics).unwrap();
            assert_outcomes([1, 0, 4]);
        });
}

#[test]
fn a_broken_trace_is_located_under_its_masks() {
    let mut trace = Counter::trace();
    trace.row_mut(5)[1] = F::ONE;
    let result = Prover::local()
        .unwrap()
        .prove(&config(4, 2), &PLAIN, trace, &[F::ZERO]);
    let error = result.err().unwrap();
    assert!(
        matches!(error, rpp_p3::Error::Unsatisfied { row: Some(5), .. }),
        "{error:?}"
    );
}

#[test]
fn an_unsupported_configuration_gets_no_proof() {
    let stderr = Isolated::new().warns(&[], || {
        let (leaves, nodes) = (Leaves::new(Keccak256Hash), Nodes::new(Keccak256Hash));
        let generator = StdRng::seed_from_u64(2);
        let trees =
            MerkleTreeHidingMmcs::<F, u8, _, _, _, 2, 32, 33>::new(leaves, nodes, 0, generator);
        let call = || {
            let config = StarkConfig::<_, Challenge, _>::new(pcs(trees, 4, 2, 2), challenger());
            prove(&config, &PLAIN, Counter::trace(), &[F::ZERO]).is_ok()
        };
        assert!(std::panic::catch_unwind(std::panic::AssertUnwindSafe(call)).is_err());
        assert_outcomes([0, 0, 0]);
    });
    assert!(stderr.contains("no hiding proof: salts of 33"), "{stderr}");
}
