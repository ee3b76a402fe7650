//! Generators that hand prepared masks to Plonky3.

use std::convert::Infallible;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use rand::{Rng, SeedableRng, TryCryptoRng, TryRng};

/// The Montgomery words that Plonky3 must draw from each of its generators, in order.
#[derive(Default)]
pub struct Draws {
    pub masks: Vec<u32>,
    pub salts: Vec<u32>,
    pub fold_salts: Vec<u32>,
}

const NAMES: [&str; 3] = ["masks", "salts", "salts of FRI's trees"];

/// Returns the generators of the PCS, the input trees and FRI's trees.
///
/// Their seeds are fixed, so that every configuration of a case has the same preprocessed salts.
pub(crate) fn usual_generators<R: SeedableRng>() -> [R; 3] {
    [1, 2, 3].map(R::seed_from_u64)
}

struct State<R> {
    usual: R,
    /// The words that are being replayed, and the number that were asked for.
    script: Option<(Vec<u32>, usize)>,
}

/// A usual generator that replays a script while it has one. It is only fit for tests.
pub(crate) struct Replay<R>(Arc<Mutex<State<R>>>);

/// Plonky3 0.6 requires this. A clone shares the state, so it draws from the same script.
impl<R> Clone for Replay<R> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<R> Replay<R> {
    fn state(&self) -> MutexGuard<'_, State<R>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<R: Rng> TryRng for Replay<R> {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        let State { usual, script } = &mut *self.state();
        let Some((words, drawn)) = script else {
            return Ok(usual.next_u32());
        };
        *drawn += 1;
        // Plonky3 drops the lowest bit. Draws past the end are counted and reported afterwards.
        Ok(words.get(*drawn - 1).map_or(0, |word| word << 1))
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        panic!("Plonky3 drew something other than a field element");
    }

    fn try_fill_bytes(&mut self, _: &mut [u8]) -> Result<(), Infallible> {
        panic!("Plonky3 drew something other than a field element");
    }
}

impl<R: Rng> TryCryptoRng for Replay<R> {}

impl<R> SeedableRng for Replay<R> {
    type Seed = [u8; 0];

    /// Cloning a PCS or a tree forks its generator, and the fork would not replay anything.
    fn from_seed(_: Self::Seed) -> Self {
        panic!("Plonky3 forked a generator");
    }
}

/// The three generators of one configuration.
pub(crate) struct Generators<R>([Replay<R>; 3]);

impl<R: SeedableRng> Generators<R> {
    pub fn new() -> Self {
        let state = |usual| State {
            usual,
            script: None,
        };
        Self(usual_generators().map(|usual| Replay(Arc::new(Mutex::new(state(usual))))))
    }

    /// Returns generators that share their state with these.
    pub fn handles(&self) -> [Replay<R>; 3] {
        self.0.clone()
    }

    /// Runs a prover. If there are draws, it must take each of them and nothing else.
    pub fn replay(
        &self,
        draws: Option<&Draws>,
        prove: &dyn Fn() -> Result<Vec<u8>, String>,
    ) -> Result<Vec<u8>, String> {
        let scripts = draws.map(|draws| [&draws.masks, &draws.salts, &draws.fold_salts]);
        for (index, generator) in self.0.iter().enumerate() {
            generator.state().script = scripts.map(|scripts| (scripts[index].clone(), 0));
        }
        let proof = prove()?;
        for (generator, name) in self.0.iter().zip(NAMES) {
            if let Some((words, drawn)) = generator.state().script.take()
                && drawn != words.len()
            {
                let held = words.len();
                return Err(format!(
                    "Plonky3 drew {drawn} {name}, but the streams hold {held}"
                ));
            }
        }
        Ok(proof)
    }
}
