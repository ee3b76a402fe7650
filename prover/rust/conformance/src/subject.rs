//! A case that is set up for proving and verifying, without Plonky3's types in its interface.

use std::cell::Cell;
use std::panic::{self, AssertUnwindSafe};
use std::sync::Once;

use crate::case::{Case, Kind, Types};
use crate::replay::Draws;
use crate::{v06, v07, v08, v09};

pub(crate) enum Request<'a> {
    UpstreamProof(Option<&'a Draws>),
    EngineProof(Option<[u8; 32]>),
    Verify(&'a [u8]),
}

/// Answers a request with an encoded proof, or with no bytes if it verified one.
pub(crate) type Handler<'a> = Box<dyn Fn(Request<'_>) -> Result<Vec<u8>, String> + 'a>;

/// The set-up function for one combination of types.
pub(crate) struct Entry {
    pub types: Types,
    pub kind: Kind,
    pub set_up: fn(&Case) -> Result<Handler<'_>, String>,
}

fn provers() -> impl Iterator<Item = &'static Entry> {
    [
        v07::ENTRIES,
        v08::ENTRIES,
        #[cfg(feature = "exhaustive")]
        v07::EXHAUSTIVE_ENTRIES,
        #[cfg(feature = "exhaustive")]
        v08::EXHAUSTIVE_ENTRIES,
        v06::ENTRIES,
        v06::HIDING_ENTRIES,
        v07::HIDING_ENTRIES,
        v08::HIDING_ENTRIES,
        v06::GOLDILOCKS_ENTRIES,
        v07::GOLDILOCKS_ENTRIES,
        v08::GOLDILOCKS_ENTRIES,
        #[cfg(feature = "exhaustive")]
        v09::GOLDILOCKS_ENTRIES,
    ]
    .into_iter()
    .flatten()
}

/// Returns the combinations of types for which this build contains Plonky3's prover.
pub fn compiled_types() -> Vec<(Types, Kind)> {
    provers().map(|entry| (entry.types, entry.kind)).collect()
}

/// Returns the number of threads on which Plonky3 proves.
pub fn upstream_threads() -> usize {
    v06::threads()
        .max(v07::threads())
        .max(v08::threads())
        .max(v09::threads())
}

/// A case and Plonky3's preprocessed data for it. Its methods return a panic as an error.
pub struct Subject<'a>(Handler<'a>);

impl<'a> Subject<'a> {
    pub fn new(case: &'a Case) -> Result<Self, String> {
        let entry = provers()
            .chain(v09::VERIFIERS)
            .find(|entry| entry.types == case.types && entry.kind == case.kind)
            .ok_or_else(|| format!("this build does not contain {:?}", case.types))?;
        caught(|| (entry.set_up)(case)).map(Self)
    }

    pub fn upstream_proof(&self) -> Result<Vec<u8>, String> {
        caught(|| self.0(Request::UpstreamProof(None)))
    }

    /// Has Plonky3 prove a hiding case with these masks. It must draw all of them and no more.
    pub fn replayed_proof(&self, draws: &Draws) -> Result<Vec<u8>, String> {
        caught(|| self.0(Request::UpstreamProof(Some(draws))))
    }

    /// Proves with `Prover::local`, which never falls back. Without a seed, it draws its own.
    pub fn engine_proof(&self, seed: Option<[u8; 32]>) -> Result<Vec<u8>, String> {
        caught(|| self.0(Request::EngineProof(seed)))
    }

    /// Decodes a proof and runs Plonky3's verifier on it.
    pub fn verify(&self, proof: &[u8]) -> Result<(), String> {
        caught(|| self.0(Request::Verify(proof))).map(drop)
    }
}

thread_local! {
    static CATCHING: Cell<bool> = const { Cell::new(false) };
}

/// Turns a panic into an error without printing it. Panics elsewhere are printed as usual.
fn caught<T>(call: impl FnOnce() -> Result<T, String>) -> Result<T, String> {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let print = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            if !CATCHING.get() {
                print(info);
            }
        }));
    });
    CATCHING.set(true);
    let result = panic::catch_unwind(AssertUnwindSafe(call));
    CATCHING.set(false);
    result.unwrap_or_else(|payload| {
        let owned = payload.downcast_ref::<String>().map(String::as_str);
        let text = owned.or(payload.downcast_ref::<&str>().copied());
        Err(format!("panic: {}", text.unwrap_or("no message")))
    })
}
