//! A program that follows the guides of release 0.9.0. It must keep compiling and running without a change.
//!
//! `.ci/rust compat` also compiles it with that release's crate.

use std::error::Error;
use std::path::Path;
use std::time::Duration;

use p3_air_08::{Air, AirBuilder, BaseAir, WindowAccess};
use p3_batch_stark_08::{StarkInstance, verify_batch};
use p3_challenger_08::{HashChallenger, SerializingChallenger32};
use p3_commit_08::ExtensionMmcs;
use p3_dft_08::Radix2Bowers;
use p3_field_08::PrimeCharacteristicRing;
use p3_field_08::extension::BinomialExtensionField;
use p3_fri_08::{FriParameters, TwoAdicFriPcs};
use p3_keccak_08::Keccak256Hash;
use p3_koala_bear_08::KoalaBear as F;
use p3_matrix_08::dense::RowMajorMatrix;
use p3_merkle_tree_08::MerkleTreeMmcs;
use p3_symmetric_08::{CompressionFunctionFromHasher, SerializingHasher};
use p3_uni_stark_08::{StarkConfig, verify, verify_with_preprocessed};
use rand::SeedableRng;
use rand::rngs::StdRng;
use rpp_p3::v08::{
    Key, Prover, ProverData, UniKey, check, check_strict, prove, prove_batch,
    prove_with_preprocessed, set_stand_in, setup_preprocessed,
};
use rpp_p3::{Cancellation, CheckError, Finding, Job, JobState, Statistics, Weakness};

type Challenge = BinomialExtensionField<F, 4>;
type Leaves = SerializingHasher<Keccak256Hash>;
type Nodes = CompressionFunctionFromHasher<Keccak256Hash, 2, 32>;
type Trees = MerkleTreeMmcs<F, u8, Leaves, Nodes, 2, 32>;
type Pcs = TwoAdicFriPcs<F, Radix2Bowers, Trees, ExtensionMmcs<F, Challenge, Trees>>;
type Challenger = SerializingChallenger32<F, HashChallenger<u8, Keccak256Hash, 32>>;
type Config = StarkConfig<Pcs, Challenge, Challenger>;
type Outcome = Result<(), Box<dyn Error>>;

const LOG_ROWS: usize = 4;

fn config() -> Config {
    let trees = Trees::new(Leaves::new(Keccak256Hash), Nodes::new(Keccak256Hash), 0);
    let mut fri = FriParameters::new_testing(ExtensionMmcs::new(trees.clone()), 0);
    (fri.log_blowup, fri.num_queries) = (3, 130);
    let challenger = Challenger::from_hasher(Vec::new(), Keccak256Hash);
    Config::new(Pcs::new(Radix2Bowers, trees, fri), challenger)
}

/// Counts up from the public value, by a preprocessed step or by 1. A second public value would stay unread.
#[derive(Clone, Copy)]
struct Counter {
    has_steps: bool,
    public_values: usize,
}

const PLAIN: Counter = Counter {
    has_steps: false,
    public_values: 1,
};
const STEPPED: Counter = Counter {
    has_steps: true,
    ..PLAIN
};
const START: &[F] = &[F::ZERO];

impl BaseAir<F> for Counter {
    fn width(&self) -> usize {
        1
    }

    fn num_public_values(&self) -> usize {
        self.public_values
    }

    fn preprocessed_width(&self) -> usize {
        self.has_steps.into()
    }

    fn preprocessed_trace(&self) -> Option<RowMajorMatrix<F>> {
        let steps = RowMajorMatrix::new_col(vec![F::ONE; 1 << LOG_ROWS]);
        self.has_steps.then_some(steps)
    }
}

impl<AB: AirBuilder<F = F>> Air<AB> for Counter {
    fn eval(&self, builder: &mut AB) {
        let main = builder.main();
        let (this, next) = (main.current_slice()[0], main.next_slice()[0]);
        let start = builder.public_values()[0];
        let step = match self.has_steps {
            true => builder.preprocessed().current_slice()[0].into(),
            false => AB::Expr::ONE,
        };
        builder.when_first_row().assert_eq(this, start);
        builder.when_transition().assert_eq(next, this + step);
    }
}

fn trace() -> RowMajorMatrix<F> {
    RowMajorMatrix::new_col((0..1 << LOG_ROWS).map(F::from_u32).collect())
}

/// Follows "Prove from Rust", and the methods of `Prover` that take Plonky3's arguments.
fn change_the_import() -> Outcome {
    let (config, prover) = (config(), Prover::local()?);
    set_stand_in(&config, &self::config());
    verify(
        &config,
        &PLAIN,
        &prove(&config, &PLAIN, trace(), START)?,
        START,
    )
    .unwrap();
    prover.prove(&config, &PLAIN, trace(), START)?;

    let (data, key) = setup_preprocessed(&config, &STEPPED, LOG_ROWS)?.ok_or("no columns")?;
    let proof = prove_with_preprocessed(&config, &STEPPED, trace(), START, Some(&data))?;
    verify_with_preprocessed(&config, &STEPPED, &proof, START, Some(&key)).unwrap();
    prover.prove_with_preprocessed(&config, &STEPPED, trace(), START, Some(&data))?;

    let (airs, trace, publics) = ([STEPPED], trace(), [START.to_vec()]);
    let traces = [&trace];
    let instances = StarkInstance::new_multiple(&airs, &traces, &publics);
    let bits = &[LOG_ROWS];
    for data in [
        ProverData::from_instances(&config, &instances)?,
        ProverData::from_airs_and_degrees(&config, &airs, bits)?,
        ProverData::from_airs_and_degrees_with_lookup_budgets(&config, &airs, bits, &[0], 3)?,
    ] {
        let proof = prove_batch(&config, &instances, &data)?;
        prover.prove_batch(&config, &instances, &data)?;
        verify_batch(&config, &airs, &proof, &publics, &data.into_inner().common).unwrap();
    }
    assert!(ProverData::<Config>::empty(1).common.preprocessed.is_none());
    Ok(())
}

/// Follows "Prove with a key" and "Limit the time of a call".
fn prove_with_keys() -> Outcome {
    let salts = || StdRng::from_seed(rpp_p3::DEFAULT_SALT_SEED);
    let prover = Prover::from_env()?.like(&config()).with_salts(salts);
    let prover = prover.with_lookup_budgets(&[0], 3);
    let saved = prover.setup(config(), [STEPPED], &[LOG_ROWS])?.to_bytes();
    let key: Key<Config, Counter> = prover.load(config(), [STEPPED], &saved)?;
    let (traces, publics) = ([trace()], [START.to_vec()]);
    let proof = key.clone().prove(&traces, &publics)?;
    assert_eq!(key.log_rows(), [LOG_ROWS]);
    verify_batch(key.config(), key.airs(), &proof, &publics, key.common()).unwrap();

    let verifier = Prover::without_engine();
    let derived = verifier.setup(config(), [STEPPED], &[LOG_ROWS])?;
    derived.verify(&proof, &publics)?;
    let pinned = verifier.load(config(), [STEPPED], &saved)?;
    pinned.verify(&proof, &publics)?;

    let cancellation = Cancellation::new();
    let limited = Prover::local()?.with_time_limit(Duration::from_secs(3600));
    let key = key.with_prover(&limited.with_cancellation(&cancellation));
    match key.prove(&traces, &[vec![F::ONE]]) {
        Err(rpp_p3::Error::Unsatisfied { row: Some(0), .. }) => {}
        _ => return Err("the wrong start was not found".into()),
    }
    cancellation.cancel();
    let error = key.prove(&traces, &publics).err().ok_or("not cancelled")?;
    assert!(cancellation.is_cancelled() && !error.remedy().is_empty());
    assert_eq!(error.code(), "cancelled");

    let saved = prover.setup_uni(config(), STEPPED, LOG_ROWS)?.to_bytes();
    let key: UniKey<Config, Counter> = verifier.load_uni(config(), STEPPED, &saved)?;
    let proof = key.with_prover(&prover).prove(&trace(), START)?;
    key.verify(&proof, START)?;
    assert_eq!(key.log_rows(), LOG_ROWS);
    verify_with_preprocessed(key.config(), key.air(), &proof, START, key.verifier_key()).unwrap();
    Ok(())
}

/// Follows "Prove on a cluster".
fn submit_jobs(identity: &Path) -> Outcome {
    let prover = Prover::cluster(identity)?.with_deadline(Duration::from_secs(3600));
    let prover = prover.with_priority(5).with_max_workers(1);
    let key = prover.setup(config(), [STEPPED], &[LOG_ROWS])?;
    let job: Job<_> = key.submit(&[trace()], &[START.to_vec()])?;
    assert!(job.id().is_some());
    job.wait()?;
    let key = prover.setup_uni(config(), PLAIN, LOG_ROWS)?;
    key.submit(&trace(), START)?.wait()?;
    Ok(())
}

/// Follows "Prove from a service".
fn serve_requests(identity: &Path) -> Outcome {
    let key = Prover::cluster(identity)?.setup(config(), [STEPPED], &[LOG_ROWS])?;
    let publics = [START.to_vec()];
    assert!(key.find_job("request-1", &publics)?.is_none());
    let job = key.submit_as("request-1", &[trace()], &publics)?;
    let runtime = tokio::runtime::Builder::new_current_thread().build()?;
    let proof = runtime.block_on(async { (&job).await })?;
    key.verify(&proof, &publics)?;
    assert_eq!(job.progress()?.state, JobState::Proved);

    let found = key.find_job("request-1", &publics)?.ok_or("no job")?;
    assert_eq!(found.id(), job.id());
    key.job(&job.id().ok_or("no ID")?, &publics)?.wait()?;
    Ok(())
}

/// Follows the references of weaknesses and of a key's errors.
fn handle_errors() -> Outcome {
    let prover = Prover::local()?.accept_weakness(Weakness::ShortSalt);
    let key = prover.setup(config(), [STEPPED], &[LOG_ROWS])?;
    let proof = key.prove(&[trace()], &[START.to_vec()])?;
    let verdict = key.verify(&proof, &[vec![F::ONE]]);
    assert!(matches!(verdict, Err(rpp_p3::Error::InvalidProof { .. })));

    let saved = key.to_bytes();
    let stale = prover.load(config(), [PLAIN], &saved).err();
    assert!(matches!(stale, Some(rpp_p3::Error::StaleKey { .. })));
    let damaged = prover
        .load(config(), [STEPPED], &saved[..saved.len() - 1])
        .err();
    assert!(matches!(damaged, Some(rpp_p3::Error::DamagedKey { .. })));

    let demanding = prover.with_security_floor(500);
    match demanding.setup(config(), [STEPPED], &[LOG_ROWS]) {
        Err(rpp_p3::Error::Weak { weakness, .. }) => assert_eq!(weakness.name(), "low-security"),
        _ => return Err("the floor was not applied".into()),
    }
    Ok(())
}

/// Follows "Check a circuit for mistakes".
fn check_circuits() -> Outcome {
    check(&config(), &[PLAIN], &[])?;
    check_strict(&config(), &[STEPPED], &[])?;
    let airs = [Counter {
        public_values: 2,
        ..PLAIN
    }];
    let Err(CheckError::Findings { findings, .. }) = check(&config(), &airs, &[]) else {
        return Err("the unread public value was not found".into());
    };
    let finding: &Finding = &findings[0];
    assert_eq!(finding.code, "unread-public");
    assert_eq!((finding.table, &finding.indexes[..]), (0, &[1][..]));
    Ok(check(&config(), &airs, &[&finding.rule])?)
}

/// Runs the whole program. The identity belongs to a running cluster with the default settings.
pub fn run(identity: &Path) -> Outcome {
    change_the_import()?;
    prove_with_keys()?;
    submit_jobs(identity)?;
    check_circuits()?;
    let calls: Statistics = rpp_p3::statistics();
    assert_eq!((calls.cluster, calls.fallbacks, calls.disabled), (2, 0, 0));
    serve_requests(identity)?;
    handle_errors()?;
    rpp_p3::stop_engine();
    Ok(())
}
