//! A key has upstream's verifying data and proofs, and leaves the configuration's generators alone.

use std::convert::Infallible;
use std::fmt::Debug;

use rand::{SeedableRng, TryCryptoRng, TryRng};
use rand_chacha::ChaCha12Rng;
use rpp_p3::Weakness;

use super::circuits::{self, Counter, Done, F, PLAIN, PORTS, PREPROCESSED, Port, ROWS, local, verifier};
use super::goldilocks::{self, bytes};
use super::p3::batch_stark::{BatchProof, ProverData, StarkInstance, prove_batch, verify_batch};
use super::p3::field::PrimeCharacteristicRing;
use super::p3::goldilocks::Goldilocks;
use super::p3::uni_stark::{self, PreprocessedVerifierKey, Proof, StarkGenericConfig};
use super::power::{COMPUTED, Power, power};
use super::rpp::Prover;
use super::salted::{Config, PUBLIC_SEED, config, config_with, describe, fixed, rng};
use crate::isolation::{Isolated, assert_outcomes, children};
use crate::wrong_leaf::OneWrongLeaf;

const LOG_ROWS: usize = ROWS.ilog2() as usize;

fn salted(prover: Prover) -> Prover {
    prover.with_salts(|| rng(PUBLIC_SEED))
}

fn describe_uni<SC: StarkGenericConfig>(key: Option<&PreprocessedVerifierKey<SC>>) -> Vec<u8> {
    bytes(key.map(|key| (key.width, key.degree_bits, &key.commitment)))
}

fn shareable<T: Clone + Send + Sync + Debug + 'static>(key: T) -> T {
    key.clone()
}

#[test]
fn a_hiding_batch_has_upstreams_key() {
    let prover = salted(local()).accept_weakness(Weakness::RevealedBus);
    let five = vec![fixed(32, 0), power(32), fixed(64, 1), fixed(32, 2), fixed(64, 3)];
    for (cap, airs) in [(1, five.clone()), (4, five), (1, vec![power(32)])] {
        let log_rows = Vec::from_iter(airs.iter().map(|air| air.rows.ilog2() as usize));
        let bits = Vec::from_iter(log_rows.iter().map(|log| log + 1));
        let theirs: ProverData<Config> = ProverData::from_airs_and_degrees(&config(cap, PUBLIC_SEED), &airs, &bits).done();
        let saved = prover.setup(config(cap, 99), airs.clone(), &log_rows).unwrap().to_bytes();
        let key = shareable(prover.load(config(cap, 99), airs.clone(), &saved).unwrap());
        assert!(describe(key.common()) == describe(&theirs.common));
        assert_eq!(salted(verifier()).setup(config(cap, 5), airs.clone(), &log_rows).unwrap().to_bytes(), saved);
        assert_eq!(key.log_rows(), log_rows);

        let (traces, publics) = (Vec::from_iter(airs.iter().map(Power::trace)), vec![Vec::new(); airs.len()]);
        let first = key.prove(&traces, &publics).unwrap();
        COMPUTED.take();
        let job = key.submit(&Vec::from_iter(&traces), &publics).unwrap();
        assert_eq!(COMPUTED.take(), 0);
        let second = std::thread::spawn(move || job.wait()).join().unwrap().unwrap();
        assert!(bytes(&first) != bytes(&second));
        for proof in [first, second] {
            verify_batch(&config(cap, 5), &airs, &proof, &publics, &theirs.common).unwrap();
        }
    }
}

#[test]
fn a_hiding_table_has_upstreams_key() {
    let theirs: Option<_> = uni_stark::setup_preprocessed(&config(1, PUBLIC_SEED), &PREPROCESSED, LOG_ROWS).done();
    let prover = salted(local());
    for (air, theirs) in [(PREPROCESSED, theirs.map(|(_, key)| key)), (PLAIN, None)] {
        let key = shareable(prover.setup_uni(config(1, 99), air, LOG_ROWS).unwrap());
        assert!(describe_uni(key.verifier_key()) == describe_uni(theirs.as_ref()));
        let proof = key.prove(&Counter::trace(), &[F::ZERO]).unwrap();
        uni_stark::verify_with_preprocessed(&config(1, 5), key.air(), &proof, &[F::ZERO], theirs.as_ref()).unwrap();
        assert_eq!(key.verify(&proof, &[F::ONE]).unwrap_err().code(), "invalid-proof");
    }
}

#[test]
fn a_plain_table_has_upstreams_key_and_proof() {
    let (prover, config) = (local(), || goldilocks::config(2, Goldilocks::ONE));
    for air in [PREPROCESSED, PLAIN] {
        let theirs: Option<_> = uni_stark::setup_preprocessed(&config(), &air, LOG_ROWS).done();
        let (data, their_key) = theirs.unzip();
        let key = prover.setup_uni(config(), air, LOG_ROWS).unwrap();
        assert!(describe_uni(key.verifier_key()) == describe_uni(their_key.as_ref()));

        let (trace, publics) = (goldilocks::trace(ROWS, std::convert::identity), [Goldilocks::ZERO]);
        let proof = key.prove(&trace, &publics).unwrap();
        let upstream: Proof<goldilocks::Config> =
            uni_stark::prove_with_preprocessed(&config(), key.air(), trace, &publics, data.as_ref()).done();
        assert!(bytes(proof) == bytes(upstream));
    }
}

#[test]
fn a_plain_batch_has_upstreams_key_and_proof() {
    let (prover, config, publics) = (local(), circuits::config(), [Vec::new(), Vec::new()]);
    let traces = [Port::trace(0..ROWS), Port::trace((0..ROWS).rev())];
    let (instances, data) = Port::batch(&config, &traces);
    let key = prover.setup(circuits::config(), PORTS, &[LOG_ROWS; 2]).unwrap();
    let upstream: BatchProof<circuits::Config> = prove_batch(&config, &instances, &data).done();
    assert!(describe(key.common()) == describe(&data.common));
    assert!(bytes(key.prove(&traces, &publics).unwrap()) == bytes(upstream));

    let airs = [fixed(32, 0), fixed(8, 1)];
    let traces = airs.each_ref().map(Power::trace);
    let traces = traces.each_ref();
    let instances = StarkInstance::new_multiple(&airs, &traces, &publics);
    let data: ProverData<_> = ProverData::from_instances(&config, &instances).done();
    let key = prover.setup(circuits::config(), airs.clone(), &[5, 3]).unwrap();
    let upstream: BatchProof<circuits::Config> = prove_batch(&config, &instances, &data).done();
    assert!(describe(key.common()) == describe(&data.common));
    assert!(bytes(key.prove(&traces, &publics).unwrap()) == bytes(upstream));
}

#[test]
fn a_proof_of_another_height_is_refused() {
    let (prover, verifier) = (local(), verifier());
    let taller = prover.setup_uni(circuits::config(), PLAIN, LOG_ROWS + 1).unwrap();
    let proof = taller.prove(&Counter::trace_with(2 * ROWS), &[F::ZERO]).unwrap();
    let key = verifier.setup_uni(circuits::config(), PLAIN, LOG_ROWS).unwrap();
    uni_stark::verify(key.config(), key.air(), &proof, &[F::ZERO]).unwrap();
    assert!(key.verify(&proof, &[F::ZERO]).unwrap_err().to_string().contains("heights"));

    let (airs, publics) = ([fixed(32, 0), power(32)], [Vec::new(), Vec::new()]);
    let taller = prover.setup(config(1, 99), airs.clone(), &[5, 6]).unwrap();
    let proof = taller.prove(&[airs[0].trace(), power::<true>(64).trace()], &publics).unwrap();
    let key = verifier.setup(config(1, 5), airs, &[5, 5]).unwrap();
    verify_batch(key.config(), key.airs(), &proof, &publics, key.common()).unwrap();
    assert!(key.verify(&proof, &publics).unwrap_err().to_string().contains("heights"));
}

#[test]
fn extreme_circuits_give_a_proof_or_an_error() {
    let prover = local();
    for air in [power(1), fixed(1, 0)] {
        let key = prover.setup(circuits::config(), [air.clone()], &[0]).unwrap();
        key.prove(&[air.trace()], &[Vec::new()]).unwrap();
        let hiding = prover.setup(config(1, 99), [air.clone()], &[0]);
        assert!(hiding.and_then(|key| key.prove(&[air.trace()], &[Vec::new()])).is_err());
    }
    assert_eq!(prover.setup(config(1, 99), Vec::<Power<true>>::new(), &[]).unwrap_err().code(), "invalid");
    for log_rows in [22, 30, 31, 64, usize::MAX] {
        for air in [PLAIN, PREPROCESSED] {
            assert!(prover.setup_uni(config(1, 99), air, log_rows).is_err(), "2^{log_rows} rows");
        }
        for air in [power(32), fixed(32, 0)] {
            assert!(prover.setup(config(1, 99), [air], &[log_rows]).is_err(), "2^{log_rows} rows");
        }
    }
    let saved = prover.setup_uni(circuits::config(), power::<false>(32), 5).unwrap().to_bytes();
    let error = prover.load(circuits::config(), [power::<true>(32)], &saved).unwrap_err();
    assert!(error.to_string().starts_with("the key is stale"), "{error}");
}

#[test]
fn a_verifier_derives_the_key_without_an_engine() {
    Isolated::new().warns(&[], || {
        let (airs, publics) = ([fixed(32, 0)], [Vec::new()]);
        let derived = verifier().setup(config(1, 5), airs.clone(), &[5]).unwrap();
        let refusal = derived.prove(&[airs[0].trace()], &publics).err().unwrap();
        assert_eq!((refusal.code(), children()), ("unavailable", Vec::new()));

        let key = Prover::from_env().unwrap().with_security_floor(0).setup(config(1, 99), airs.clone(), &[5]).unwrap();
        assert_eq!(key.to_bytes(), derived.to_bytes());
        derived.verify(&key.prove(&[airs[0].trace()], &publics).unwrap(), &publics).unwrap();

        let documented = config_with([rpp_p3::DEFAULT_SALT_SEED, [1; 32], [2; 32]].map(ChaCha12Rng::from_seed), 1, 4);
        let theirs: ProverData<Config<ChaCha12Rng>> = ProverData::from_airs_and_degrees(&documented, &airs, &[6]).done();
        assert!(describe(key.common()) == describe(&theirs.common));
        assert_outcomes([1, 0, 0]);
    });
}

#[test]
fn the_generators_of_a_supported_configuration_do_not_advance() {
    let (airs, publics) = ([fixed(32, 0)], [Vec::new()]);
    let traces = [&airs[0].trace()];
    let key = local().setup(config(1, 99), airs.clone(), &[5]).unwrap();
    key.prove(&traces, &publics).unwrap();
    let [used, fresh] = [key.config(), &config(1, 99)].map(|config| {
        let instances = StarkInstance::new_multiple(&airs, &traces, &publics);
        let data: ProverData<Config> = ProverData::from_instances(config, &instances).done();
        let proof: BatchProof<Config> = prove_batch(config, &instances, &data).done();
        bytes(proof)
    });
    assert!(used == fresh);
}

#[test]
fn one_wrong_leaf_makes_a_key_stale() {
    let airs = [fixed(128, 0)];
    let faulty = verifier().with_salts(|| OneWrongLeaf(rng(PUBLIC_SEED), 0));
    let saved = faulty.setup(config(0, 99), airs.clone(), &[7]).unwrap().to_bytes();
    let key = salted(local()).load(config(0, 99), airs.clone(), &saved).unwrap();
    let error = key.prove(&[airs[0].trace()], &[Vec::new()]).err().unwrap();
    assert!(error.to_string().starts_with("the key is stale"), "{error}");
}

/// A generator that must not be used.
#[derive(Clone)]
struct Forbidden;

impl TryRng for Forbidden {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        std::process::abort()
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        std::process::abort()
    }

    fn try_fill_bytes(&mut self, _: &mut [u8]) -> Result<(), Infallible> {
        std::process::abort()
    }
}

impl TryCryptoRng for Forbidden {}

impl SeedableRng for Forbidden {
    type Seed = [u8; 32];

    fn from_seed(_: [u8; 32]) -> Self {
        Self
    }
}

#[test]
fn a_stand_in_is_checked_without_the_generators() {
    Isolated::new().warns(&[], || {
        let own = |codewords| config_with([Forbidden, Forbidden, Forbidden], 1, codewords);
        let (local, stand_in) = (local(), config(1, 99));
        let set_up = |prover: &Prover, codewords| prover.setup_uni(own(codewords), PREPROCESSED, LOG_ROWS);
        assert_eq!(set_up(&local, 4).unwrap_err().code(), "unsupported");

        let like = local.clone().like(&stand_in);
        let key = set_up(&like, 4).unwrap();
        key.prove(&Counter::trace(), &[F::ZERO]).unwrap();
        assert_eq!(key.to_bytes(), local.setup_uni(config(1, 99), PREPROCESSED, LOG_ROWS).unwrap().to_bytes());

        // The trial of a verifier's key comes before its first proof.
        let unchecked = set_up(&verifier().like(&stand_in), 5).unwrap().with_prover(&local);
        let refusals = [
            set_up(&like, 5).err(),
            like.load_uni(own(5), PREPROCESSED, &key.to_bytes()).err(),
            unchecked.prove(&Counter::trace(), &[F::ZERO]).err(),
            set_up(&local.clone().like(&circuits::config()), 4).err(),
        ];
        for refusal in refusals {
            assert!(refusal.unwrap().to_string().contains("the stand-in does not match"));
        }

        super::rpp::set_stand_in(&own(4), &stand_in);
        set_up(&local, 4).unwrap();
        assert_outcomes([1, 0, 0]);
    });
}
