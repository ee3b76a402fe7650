//! Generators that hand prepared masks to Plonky3.

use std::convert::Infallible;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use rand::{Rng, SeedableRng, TryCryptoRng, TryRng};

/// The elements that Plonky3 must draw from each of its generators, in order and as it stores them.
#[derive(Default)]
pub struct Draws {
    pub masks: Vec<u64>,
    pub salts: Vec<u64>,
    pub fold_salts: Vec<u64>,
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
    script: Option<(Vec<u64>, usize)>,
}

impl<R> State<R> {
    /// Returns the next word of the script. Draws past its end are counted and reported afterwards.
    fn scripted(&mut self) -> Option<u64> {
        let (words, drawn) = self.script.as_mut()?;
        *drawn += 1;
        Some(words.get(*drawn - 1).copied().unwrap_or(0))
    }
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

    /// Plonky3 draws an element of a 31-bit field in this way, and drops the lowest bit.
    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        let mut state = self.state();
        let scripted = state.scripted().map(|word| (word as u32) << 1);
        Ok(scripted.unwrap_or_else(|| state.usual.next_u32()))
    }

    /// Plonky3 draws an element of Goldilocks in this way.
    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        let mut state = self.state();
        Ok(state.scripted().unwrap_or_else(|| state.usual.next_u64()))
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
