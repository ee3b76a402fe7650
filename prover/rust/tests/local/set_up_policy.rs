//! Who makes a set-up, and what its result serves when the engine is lost.

use std::fs;
use std::panic::catch_unwind;
use std::sync::Mutex;

use p3_baby_bear_08::{BabyBear, Poseidon2BabyBear};
use p3_batch_stark_08::{StarkInstance, verify_batch};
use p3_challenger_08::DuplexChallenger;
use p3_commit_08::ExtensionMmcs;
use p3_dft_08::Radix2Bowers;
use p3_field_08::PrimeCharacteristicRing;
use p3_field_08::extension::BinomialExtensionField;
use p3_fri_08::{FriParameters, TwoAdicFriPcs};
use p3_goldilocks_08::{Goldilocks, Poseidon2Goldilocks};
use p3_keccak_08::{Keccak256Hash, KeccakF};
use p3_koala_bear_08::{default_koalabear_poseidon2_16, default_koalabear_poseidon2_24};
use p3_merkle_tree_08::MerkleTreeMmcs;
use p3_symmetric_08::{
    CompressionFunctionFromHasher, PaddingFreeSponge, SerializingHasher, TruncatedPermutation,
};
use p3_uni_stark_08::{PreprocessedProverData, StarkConfig, verify_with_preprocessed};
use rand::SeedableRng;
use rand::rngs::StdRng;
use rpp_p3::statistics;
use rpp_p3::v08::{ProverData, prove_batch, prove_with_preprocessed, setup_preprocessed};
use tracing::span::{Attributes, Id, Record};
use tracing::{Event, Metadata, Subscriber};

use crate::cluster::{Dev, remove_floor};
use crate::fallback::impostor;
use crate::hiding;
use crate::isolation::{Isolated, assert_outcomes, scratch};
use crate::v08::circuits::{
    Challenger, Config, Counter, F, PLAIN, PREPROCESSED, ROWS, config, local,
};
use crate::v08::power::{Power, power};

const BITS: usize = ROWS.ilog2() as usize;

/// Panics if the engine asks for preprocessed values after a proof has begun.
#[derive(Default)]
struct NoValues {
    proving: Mutex<bool>,
}

impl Subscriber for NoValues {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        metadata.target().starts_with("rpp_p3")
    }

    fn new_span(&self, span: &Attributes<'_>) -> Id {
        let (name, mut proving) = (span.metadata().name(), self.proving.lock().unwrap());
        *proving |= name == "prove with rpp-node";
        assert!(!*proving || name != "send preprocessed values");
        Id::from_u64(1)
    }

    fn record(&self, _: &Id, _: &Record<'_>) {}
    fn record_follows_from(&self, _: &Id, _: &Id) {}
    fn event(&self, _: &Event<'_>) {}
    fn enter(&self, _: &Id) {}
    fn exit(&self, _: &Id) {}
}

pub fn forbid_sending_values() {
    tracing::subscriber::set_global_default(NoValues::default()).unwrap();
}

/// Makes a set-up, and requires upstream's commitment and so many set-ups by the engine.
fn set_up(by_engine: u64) -> PreprocessedProverData<Config> {
    let (data, key) = setup_preprocessed(&config(), &PREPROCESSED, BITS)
        .unwrap()
        .unwrap();
    assert_eq!(key.commitment, Counter::setup(&config()).commitment);
    assert_eq!(statistics().set_ups, by_engine);
    data
}

fn prove(data: &PreprocessedProverData<Config>) {
    let (config, publics) = (config(), [F::ZERO]);
    let proof = prove_with_preprocessed(
        &config,
        &PREPROCESSED,
        Counter::trace(),
        &publics,
        Some(data),
    );
    let (_, key) = p3_uni_stark_08::setup_preprocessed(&config, &PREPROCESSED, BITS)
        .unwrap()
        .unwrap();
    verify_with_preprocessed(
        &config,
        &PREPROCESSED,
        &proof.unwrap(),
        &publics,
        Some(&key),
    )
    .unwrap();
}

#[test]
fn the_data_serves_a_new_engine_and_then_the_fallback() {
    let once = scratch().join("permitted");
    let engine = std::env::var("RPP_NODE").unwrap_or("rpp-node".into());
    let binary = impostor(&format!(r#"test -e {once:?} && exec {engine:?} "$@""#));
    let isolated = Isolated::new().env("RPP_NODE", binary);
    isolated.env("RPP_FALLBACK", "unsupported").warns(
        &["falling back to Plonky3's prover"],
        || {
            fs::write(&once, "").unwrap();
            let data = set_up(1);
            rpp_p3::stop_engine();
            prove(&data);
            assert_outcomes([1, 0, 0]);
            rpp_p3::stop_engine();
            fs::remove_file(&once).unwrap();
            prove(&data);
            assert_outcomes([1, 0, 1]);
        },
    );
}

#[test]
fn a_wrong_key_gives_no_invalid_proof() {
    let isolated = Isolated::new().env("RPP_FALLBACK", "unsupported");
    let stderr = isolated.warns(&["E236-preprocessed-values"], || {
        let mut data = set_up(1);
        let mut roots = data.commitment.roots().to_vec();
        roots.reverse();
        data.commitment = roots.into();
        let prove = || {
            prove_with_preprocessed(
                &config(),
                &PREPROCESSED,
                Counter::trace(),
                &[F::ZERO],
                Some(&data),
            )
        };
        assert!(catch_unwind(prove).is_err());
    });
    assert!(stderr.contains("has made an invalid proof"), "{stderr}");
}

/// Requires that the engine's set-up with these hashes passes the crate's check.
macro_rules! check_hashes {
    ($field:ty, $degree:literal, $word:ty, $digest:literal, $leaves:expr, $nodes:expr, $challenger:expr) => {{
        type Challenge = BinomialExtensionField<$field, $degree>;
        let trees = MerkleTreeMmcs::<$field, $word, _, _, 2, $digest>::new($leaves, $nodes, 0);
        let fri = FriParameters::new_testing(
            ExtensionMmcs::<$field, Challenge, _>::new(trees.clone()),
            0,
        );
        let pcs = TwoAdicFriPcs::<$field, _, _, _>::new(Radix2Bowers, trees, fri);
        let config = StarkConfig::<_, Challenge, _>::new(pcs, $challenger);
        let before = statistics().set_ups;
        let whole = setup_preprocessed(&config, &PREPROCESSED, BITS).unwrap();
        let whole = whole.unwrap().1.commitment;
        let key = local().setup_uni(config, PREPROCESSED, BITS).unwrap();
        let light = key.verifier_key().unwrap().commitment.clone();
        assert_eq!((light, statistics().set_ups), (whole, before + 2));
    }};
}

#[test]
fn the_nodes_of_other_hashes_and_constants_pass_the_check() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        let mut random = StdRng::seed_from_u64(1);
        let mut permutation = || Poseidon2BabyBear::<16>::new_from_rng_128(&mut random);
        let leaves = PaddingFreeSponge::<_, 16, 8, 8>::new(permutation());
        let nodes = TruncatedPermutation::<_, 2, 8, 16>::new(permutation());
        let challenger = DuplexChallenger::<BabyBear, _, 16, 8>::new(permutation());
        check_hashes!(BabyBear, 4, BabyBear, 8, leaves, nodes, challenger);

        let leaves = PaddingFreeSponge::<_, 24, 16, 8>::new(default_koalabear_poseidon2_24());
        let nodes = TruncatedPermutation::<_, 2, 8, 16>::new(default_koalabear_poseidon2_16());
        let challenger = DuplexChallenger::<F, _, 16, 8>::new(default_koalabear_poseidon2_16());
        check_hashes!(F, 4, F, 8, leaves, nodes, challenger);

        let mut permutation = || Poseidon2Goldilocks::<12>::new_from_rng_128(&mut random);
        let leaves = PaddingFreeSponge::<_, 12, 8, 4>::new(permutation());
        let nodes = TruncatedPermutation::<_, 2, 4, 12>::new(permutation());
        let challenger = DuplexChallenger::<Goldilocks, _, 12, 8>::new(permutation());
        check_hashes!(Goldilocks, 2, Goldilocks, 4, leaves, nodes, challenger);

        let sponge = PaddingFreeSponge::<_, 25, 17, 4>::new(KeccakF);
        let nodes = CompressionFunctionFromHasher::<_, 2, 4>::new(sponge);
        let challenger = Challenger::from_hasher(Vec::new(), Keccak256Hash);
        check_hashes!(
            F,
            4,
            u64,
            4,
            SerializingHasher::new(sponge),
            nodes,
            challenger
        );
    });
}

#[test]
fn the_data_serves_a_cluster() {
    let data = scratch().join("dev");
    let isolated = Isolated::new().env("RPP_AS", data.join("validator-dev"));
    isolated.env("RPP_FALLBACK", "off").warns(&[], || {
        let _dev = Dev::start(&data);
        remove_floor(&data);
        prove(&set_up(1));
        assert_eq!(statistics().cluster, 1);
    });
}

#[test]
fn small_columns_go_to_upstream_without_a_warning() {
    Isolated::new()
        .env("RPP_NODE", "./absent")
        .warns(&[], || drop(set_up(0)));
}

#[test]
fn a_disabled_engine_is_not_asked() {
    let isolated = Isolated::new().env("RPP_ENGINE", "off");
    isolated
        .env("RPP_FALLBACK", "off")
        .warns(&[], || drop(set_up(0)));
}

#[test]
fn an_older_engine_costs_one_warning() {
    let binary = impostor(r"printf 'RPPPIPE\001\010' >&0; exec cat");
    let isolated = Isolated::new().env("RPP_NODE", binary);
    isolated
        .env("RPP_FALLBACK", "unsupported")
        .warns(&["it speaks versions 1 to 8"], || {
            set_up(0);
            set_up(0);
        });
}

#[test]
fn a_failure_is_a_panic_without_the_fallback() {
    let isolated = Isolated::new().env("RPP_NODE", "./absent");
    let stderr = isolated.env("RPP_FALLBACK", "off").warns(&[], || {
        assert!(
            setup_preprocessed(&config(), &PLAIN, BITS)
                .unwrap()
                .is_none()
        );
        assert!(catch_unwind(|| drop(set_up(0))).is_err());
    });
    assert!(stderr.contains("the engine made no set-up"), "{stderr}");
}

#[test]
fn a_wrong_height_gets_upstreams_panic() {
    let stderr = Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        let wrong = || drop(setup_preprocessed(&config(), &PREPROCESSED, BITS + 1));
        assert!(catch_unwind(wrong).is_err());
    });
    assert!(stderr.contains("must equal trace degree"), "{stderr}");
}

#[test]
fn a_hiding_configuration_keeps_its_own_salts() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        let config = hiding::config(4, 2);
        let (data, key) = setup_preprocessed(&config, &PREPROCESSED, BITS)
            .unwrap()
            .unwrap();
        assert_eq!(
            key.commitment,
            hiding::setup(&hiding::config(4, 2)).1.commitment
        );
        prove_with_preprocessed(
            &config,
            &PREPROCESSED,
            Counter::trace(),
            &[F::ZERO],
            Some(&data),
        )
        .unwrap();
        assert_eq!(statistics().set_ups, 0);
        assert_outcomes([1, 0, 0]);
    });
}

#[test]
fn lookup_budgets_reach_upstream() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        forbid_sending_values();
        let config = config();
        let airs = [Power {
            preprocessed: true,
            message_width: 1,
            ..power::<true>(8)
        }];
        let [_, packed] = [(0, 2), (5, 1)].map(|(budget, columns)| {
            let data = ProverData::from_airs_and_degrees_with_lookup_budgets(
                &config,
                &airs,
                &[3],
                &[budget],
                2,
            );
            let data = data.unwrap();
            assert_eq!(data.common.lookups[0].len(), columns);
            data
        });
        let (trace, publics) = (airs[0].trace(), [Vec::new()]);
        let traces = [&trace];
        let instances = StarkInstance::new_multiple(&airs, &traces, &publics);
        let proof = prove_batch(&config, &instances, &packed).unwrap();
        verify_batch(
            &config,
            &airs,
            &proof,
            &publics,
            &packed.into_inner().common,
        )
        .unwrap();
        assert_eq!(statistics().set_ups, 2);
    });
}
