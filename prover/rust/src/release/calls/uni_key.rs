//! The key of a uni-stark circuit.

use std::fmt;
use std::sync::Arc;

use p3::air::Air;
use p3::air::symbolic::SymbolicAirBuilder;
use p3::challenger::GrindingChallenger;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{
    PreprocessedVerifierKey, Proof, StarkGenericConfig, Val, VerifierConstraintFolder,
    verify_with_preprocessed,
};

use super::export::uni::{self, Uni};
use super::owned::{Owned, heights, reporting, verdict};
use super::p3;
use super::prover::Prover;
use super::set_up::light::{self, Origin};
use crate::calls::route::Route;
use crate::export::call::Call;
use crate::{Error, Job};

/// The [key](crate#keys) of a uni-stark circuit, which [`Prover::setup_uni`] or [`Prover::load_uni`] returns.
///
/// The key owns its configuration and its AIR, and its clones share them. It is `Send` and `Sync` if they
/// are. It never calls upstream's prover, and never draws from the configuration's generators.
pub struct UniKey<SC: StarkGenericConfig, A> {
    owned: Arc<Owned<SC, A, Option<PreprocessedVerifierKey<SC>>>>,
    route: Route,
}

impl Prover {
    /// Returns the key of one AIR whose trace has `2^log_rows` rows, as [`setup`](Self::setup) does for a batch.
    ///
    /// # Errors
    ///
    /// Returns the reason if the arguments do not fit together, if the configuration or an AIR is not
    /// supported, if the circuit has a [weakness](crate#weaknesses), or if the engine makes no correct commitment.
    pub fn setup_uni<SC, A>(
        &self,
        config: SC,
        air: A,
        log_rows: usize,
    ) -> Result<UniKey<SC, A>, Error>
    where
        SC: StarkGenericConfig<Challenger: GrindingChallenger<Witness = Val<SC>>>,
        A: Air<SymbolicAirBuilder<Val<SC>>>,
    {
        let origin = heights(&config, &[log_rows])?;
        self.open_uni(config, air, &origin)
    }

    /// Restores a key from the result of [`UniKey::to_bytes`], without committing again.
    ///
    /// It computes the preprocessed values once, to compare them with the key. **It trusts the saved
    /// commitment**, so a [verifier](crate#verifying) must derive or pin its key.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Invalid`] if the bytes are damaged, or if the key is stale: the configuration, an
    /// AIR, the salts or the preprocessed values have changed. Returns [`Error::Weak`] as the set-up does.
    pub fn load_uni<SC, A>(&self, config: SC, air: A, bytes: &[u8]) -> Result<UniKey<SC, A>, Error>
    where
        SC: StarkGenericConfig<Challenger: GrindingChallenger<Witness = Val<SC>>>,
        A: Air<SymbolicAirBuilder<Val<SC>>>,
    {
        self.open_uni(config, air, &Origin::saved(bytes)?)
    }

    fn open_uni<SC, A>(&self, config: SC, air: A, origin: &Origin) -> Result<UniKey<SC, A>, Error>
    where
        SC: StarkGenericConfig<Challenger: GrindingChallenger<Witness = Val<SC>>>,
        A: Air<SymbolicAirBuilder<Val<SC>>>,
    {
        let owned = Owned::open(self, config, vec![air], |config, airs, request| {
            let state = light::uni(config, &airs[0], origin, request)?;
            let verifier_key = uni::verifier_key(&state);
            Ok((state, verifier_key))
        })?;
        let route = self.route.clone();
        Ok(UniKey { owned, route })
    }
}

impl<SC, A> UniKey<SC, A>
where
    SC: StarkGenericConfig<Challenger: GrindingChallenger<Witness = Val<SC>>>,
    A: Air<SymbolicAirBuilder<Val<SC>>> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
{
    /// Proves one trace.
    ///
    /// # Errors
    ///
    /// Returns the reason if there is no proof that upstream's verifier accepts. An invalid trace gives
    /// [`Error::Unsatisfied`], and a trace of another size gives [`Error::Invalid`].
    pub fn prove(
        &self,
        trace: &RowMajorMatrix<Val<SC>>,
        public_values: &[Val<SC>],
    ) -> Result<Proof<SC>, Error> {
        let verify = |proof: &_| self.run_verifier(proof, public_values);
        self.with_call(trace, public_values, |call| self.route.prove(call, &verify))
    }

    /// Requests a proof, and returns as soon as the cluster has accepted the job.
    ///
    /// A local key makes the proof before it returns.
    ///
    /// # Errors
    ///
    /// Returns the reason if the cluster does not accept the job, or the engine makes no proof.
    pub fn submit(
        &self,
        trace: &RowMajorMatrix<Val<SC>>,
        public_values: &[Val<SC>],
    ) -> Result<Job<Proof<SC>>, Error>
    where
        Self: Send + Sync + 'static,
    {
        let ticket = self.with_call(trace, public_values, |call| self.route.submit(call))?;
        let (key, public_values) = (self.clone(), public_values.to_vec());
        let verify = move |proof: &_| key.run_verifier(proof, &public_values);
        Ok(Job::new(ticket, Box::new(verify)))
    }

    /// Runs upstream's verifier with this key, in this process.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Invalid`] if the verifier refuses the proof, or if its table has another height than the key's.
    pub fn verify(&self, proof: &Proof<SC>, public_values: &[Val<SC>]) -> Result<(), Error> {
        verdict(|| self.run_verifier(proof, public_values))
    }

    fn run_verifier(&self, proof: &Proof<SC>, public_values: &[Val<SC>]) -> Result<(), String> {
        self.owned.check_heights(&[proof.degree_bits])?;
        verify_with_preprocessed(
            self.config(),
            self.air(),
            proof,
            public_values,
            self.verifier_key(),
        )
        .map_err(|error| format!("{error:?}"))
    }

    fn with_call<T>(
        &self,
        trace: &RowMajorMatrix<Val<SC>>,
        public_values: &[Val<SC>],
        send: impl FnOnce(&dyn Call) -> Result<T, Error>,
    ) -> Result<T, Error> {
        reporting(|| {
            send(&Uni {
                config: self.config(),
                air: self.air(),
                trace,
                public_values,
                preprocessed: None,
                reading: self.owned.begin(&self.route, &[trace])?,
            })
        })
    }
}

impl<SC: StarkGenericConfig, A> UniKey<SC, A> {
    /// Returns the key for upstream's `verify_with_preprocessed`, unless the AIR has no preprocessed columns.
    ///
    /// Without such columns, that function accepts a proof of any height, unlike [`verify`](Self::verify).
    pub fn verifier_key(&self) -> Option<&PreprocessedVerifierKey<SC>> {
        self.owned.verifying.as_ref()
    }

    /// Returns the AIR.
    pub fn air(&self) -> &A {
        &self.owned.airs[0]
    }

    /// Returns the base-2 logarithm of the trace's height.
    pub fn log_rows(&self) -> usize {
        self.owned.log_rows[0]
    }

    /// Returns the configuration.
    pub fn config(&self) -> &SC {
        &self.owned.config
    }

    /// Returns the bytes that [`Prover::load_uni`] takes. They contain the verifier's key and no secret.
    pub fn to_bytes(&self) -> Vec<u8> {
        self.owned.to_bytes()
    }

    /// Returns a clone that proves at the place and with the limits of another prover.
    ///
    /// The key keeps its salts, its stand-in and its accepted weaknesses.
    #[must_use]
    pub fn with_prover(&self, prover: &Prover) -> Self {
        Self {
            owned: self.owned.clone(),
            route: self.route.moved_to(&prover.route),
        }
    }
}

impl<SC: StarkGenericConfig, A> Clone for UniKey<SC, A> {
    fn clone(&self) -> Self {
        Self {
            owned: self.owned.clone(),
            route: self.route.clone(),
        }
    }
}

impl<SC: StarkGenericConfig, A> fmt::Debug for UniKey<SC, A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.owned.describe("UniKey", &self.route, f)
    }
}
