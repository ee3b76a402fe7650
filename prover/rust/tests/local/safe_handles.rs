//! A handle returns no invalid proof, and its fallback does not repeat the key's salts.

use std::collections::HashSet;

use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha20Rng;
use rpp_p3::Error;

use super::circuits::F;
use super::goldilocks::bytes;
use super::p3::batch_stark::BatchProof;
use super::p3::field::PrimeCharacteristicRing;
use super::rpp::{LightSetUp, Prover};
use super::salted::{Config, PUBLIC_SEED, config, config_with, fixed, rng};
use crate::isolation::{Isolated, assert_outcomes};
use crate::wrong_leaf::OneWrongLeaf;

const ROWS: usize = 128;
const BITS: [usize; 1] = [8];
const LEAVES: usize = 8 * ROWS;
const QUERIES: usize = 2;

fn set_up() -> LightSetUp {
    LightSetUp::new().with_salts(|| rng(PUBLIC_SEED))
}

fn load_and_prove(config: &Config, saved: &[u8]) -> Result<BatchProof<Config>, Error> {
    let airs = [fixed(ROWS, 0)];
    set_up().load_batch(config, &airs, saved)?.prove(&[&airs[0].trace()], &[Vec::new()])
}

/// Counts the places at which a proof has two consecutive salts of the key.
fn public_pairs(proof: &BatchProof<Config>) -> usize {
    let mut public = rng(PUBLIC_SEED);
    let salts = Vec::from_iter((0..4 * LEAVES).map(|_| bytes(public.random::<F>())));
    let pairs = HashSet::<_>::from_iter(salts.windows(2).map(|pair| pair.concat()[..7].to_vec()));
    bytes(proof).windows(7).filter(|&window| pairs.contains(window)).count()
}

#[test]
fn a_fallback_never_repeats_the_salts_of_the_key() {
    Isolated::new().env("RPP_ENGINE", "off").warns(&[], || {
        let saved = set_up().batch(&config(0, 99), &[fixed(ROWS, 0)], &BITS).unwrap().to_bytes();
        let prove = |generators| load_and_prove(&config_with(generators, 0, 4), &saved);
        let public = || rng(PUBLIC_SEED);
        let advanced = || {
            let mut rng = public();
            ChaCha20Rng::from_rng(&mut rng);
            rng
        };

        let used = || {
            let mut rng = public();
            rng.set_word_pos(1001);
            rng
        };

        // Each query opens one leaf of the key, whose salt has three pairs.
        for trees in [rng(99), public(), advanced(), used()] {
            let pairs = public_pairs(&prove([trees, rng(1), rng(2)]).unwrap());
            assert!((1..=3 * QUERIES).contains(&pairs), "{pairs} pairs");
        }
        for (generators, numbers) in [
            ([rng(99), rng(1), public()], "masks"),
            ([rng(99), rng(1), advanced()], "masks"),
            ([rng(99), rng(1), used()], "masks"),
            ([public(), rng(1), ChaCha20Rng::from_rng(&mut advanced())], "masks"),
            ([rng(99), public(), rng(2)], "salts"),
            ([public(), public(), rng(2)], "salts"),
        ] {
            let error = prove(generators).err().unwrap();
            assert!(error.to_string().contains(&format!("configuration's {numbers} come from")), "{error}");
            assert_eq!(error.code(), "invalid");
        }

        // Repeated trials would advance the generator beyond the part that is compared.
        let (config, airs) = (config_with([rng(99), rng(1), public()], 0, 4), [fixed(ROWS, 0)]);
        let handle = set_up().load_batch(&config, &airs, &saved).unwrap();
        assert!((0..40).all(|_| handle.prove(&[&airs[0].trace()], &[Vec::new()]).is_err()));
    });
}

#[test]
fn threads_that_fall_back_twice_do_not_repeat_the_salts() {
    Isolated::new().env("RPP_ENGINE", "off").warns(&[], || {
        let airs = [fixed(ROWS, 0)];
        let saved = set_up().batch(&config(0, 99), &airs, &BITS).unwrap().to_bytes();
        let config = config(0, PUBLIC_SEED);
        let handle = set_up().load_batch(&config, &airs, &saved).unwrap();
        let prove = || public_pairs(&handle.prove(&[&airs[0].trace()], &[Vec::new()]).unwrap());
        std::thread::scope(|scope| {
            for _ in 0..3 {
                scope.spawn(|| assert!(prove().max(prove()) <= 3 * QUERIES));
            }
        });
    });
}

#[test]
fn one_wrong_leaf_is_an_error() {
    for engine in ["on", "off"] {
        Isolated::new().env("RPP_ENGINE", engine).warns(&[], || {
            let airs = [fixed(ROWS, 0)];
            let faulty = Prover::without_engine().with_salts(|| OneWrongLeaf(rng(PUBLIC_SEED), 0));
            let saved = faulty.setup(config(0, 99), airs.clone(), &[7]).unwrap().to_bytes();
            let error = load_and_prove(&config(0, 99), &saved).err().unwrap();
            assert!(error.to_string().starts_with("the handle is stale"), "{error}");

            let prover = Prover::local().unwrap().with_salts(|| rng(PUBLIC_SEED));
            let key = prover.load(config(0, 99), airs.clone(), &saved).unwrap();
            let error = key.prove(&[airs[0].trace()], &[Vec::new()]).err().unwrap();
            assert!(error.to_string().starts_with("the key is stale"), "{error}");
            assert_outcomes([0, 0, 0]);
        });
    }
}

#[test]
fn an_invalid_trace_is_an_error() {
    Isolated::new().warns(&[], || {
        let (config, airs) = (config(0, 99), [fixed(ROWS, 0)]);
        let mut trace = airs[0].trace();
        trace.row_mut(5)[1] = F::ONE;
        let error = set_up().batch(&config, &airs, &BITS).unwrap().prove(&[&trace], &[Vec::new()]).err();
        assert!(matches!(error, Some(Error::Unsatisfied { row: Some(5), .. })), "{error:?}");
        assert_outcomes([0, 0, 0]);
    });
}
