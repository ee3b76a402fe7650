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
use super::export::verified_air::VerifiedAir;
use super::owned::{Owned, heights, reporting, verdict};
use super::p3;
use super::periodic::GivenColumns;
use super::prover::Prover;
use super::set_up::light::{self, Origin};
use super::symbolic::IS_06;
use crate::calls::route::Route;
use crate::calls::ticket::{OwnedVerifier, parse_id};
use crate::export::call::{Call, export};
use crate::transport::JobId;
use crate::{Error, Job};

/// The [key](crate#keys) of a uni-stark circuit, which [`Prover::setup_uni`] or [`Prover::load_uni`] returns.
///
/// The key owns its configuration and its AIR, and its clones share them. It is `Send` and `Sync` if they
/// are. It never calls upstream's prover, and never draws from the configuration's generators.
/// Neither may change while the key lives, because upstream's verifier checks only its first proof.
pub struct UniKey<SC: StarkGenericConfig, A> {
    owned: Arc<Owned<SC, A, Option<PreprocessedVerifierKey<SC>>>>,
    route: Route,
    periodic: Option<GivenColumns<Val<SC>>>,
}

impl Prover {
    /// Returns the key of one AIR whose trace has `2^log_rows` rows, as [`setup`](Self::setup) does for a batch.
    ///
    /// # Errors
    ///
    /// Returns the reason if the arguments do not fit together, if the configuration or an AIR is not
    /// supported, if a table cannot be proved at its height, if the circuit has a [weakness](crate#weaknesses), or if the engine makes no correct commitment.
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
    /// Returns [`Error::DamagedKey`] if the bytes are damaged, and [`Error::StaleKey`] if the configuration, an AIR,
    /// the salts, or the preprocessed or periodic values have changed. Returns [`Error::Weak`] as the set-up does.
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
        Ok(UniKey {
            owned,
            route,
            periodic: None,
        })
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
        let verify = self.owned_verifier(public_values);
        self.with_call(trace, public_values, |call| {
            self.route.submit(call, None, verify)
        })
    }

    /// Is like [`submit`](Self::submit), and gives the job an idempotency key, by which [`find_job`](Self::find_job) returns it.
    ///
    /// The idempotency key has 1 to 128 bytes, and names one job of the tenant. A local key ignores it.
    /// A repeated submission returns the earlier job, even if the circuit hides. If that job has no proof and cannot
    /// get one any more, a new job replaces it.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Refused`] if a job of another statement has the idempotency key.
    pub fn submit_as(
        &self,
        idempotency_key: &str,
        trace: &RowMajorMatrix<Val<SC>>,
        public_values: &[Val<SC>],
    ) -> Result<Job<Proof<SC>>, Error>
    where
        Self: Send + Sync + 'static,
    {
        let verify = self.owned_verifier(public_values);
        self.with_call(trace, public_values, |call| {
            self.route.submit(call, Some(idempotency_key), verify)
        })
    }

    /// Returns the cluster's job with this [ID](Job::id), which another process may have submitted.
    ///
    /// This does not call the cluster. The job's proof is verified with this key and these public values.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Invalid`] if the text is not an ID, or if the key has no cluster.
    pub fn job(&self, id: &str, public_values: &[Val<SC>]) -> Result<Job<Proof<SC>>, Error>
    where
        Self: Send + Sync + 'static,
    {
        self.resume(parse_id(id)?, "", public_values)
    }

    /// Returns the job that [`submit_as`](Self::submit_as) has given this idempotency key, if the cluster has it.
    ///
    /// A local key finds no job.
    ///
    /// # Errors
    ///
    /// Returns the reason if the cluster does not answer.
    pub fn find_job(
        &self,
        idempotency_key: &str,
        public_values: &[Val<SC>],
    ) -> Result<Option<Job<Proof<SC>>>, Error>
    where
        Self: Send + Sync + 'static,
    {
        let id = self.route.find(idempotency_key)?;
        id.map(|id| self.resume(id, idempotency_key, public_values))
            .transpose()
    }

    fn resume(
        &self,
        id: JobId,
        idempotency_key: &str,
        public_values: &[Val<SC>],
    ) -> Result<Job<Proof<SC>>, Error>
    where
        Self: Send + Sync + 'static,
    {
        let export = |call: &dyn Call| export(call, &call.outline()?);
        let conversion =
            IS_06.then(|| self.with_call(&self.owned.blank_traces()[0], public_values, export));
        let verify = self.owned_verifier(public_values);
        self.route
            .resume(id, idempotency_key, conversion.transpose()?, verify)
    }

    fn owned_verifier(&self, public_values: &[Val<SC>]) -> OwnedVerifier<Proof<SC>>
    where
        Self: Send + Sync + 'static,
    {
        let (key, public_values) = (self.clone(), public_values.to_vec());
        Box::new(move |proof| key.run_verifier(proof, &public_values))
    }

    /// Runs upstream's verifier with this key, in this process.
    ///
    /// # Errors
    ///
    /// Returns [`Error::InvalidProof`] if the verifier refuses the proof, or if its table has another height than the key's.
    pub fn verify(&self, proof: &Proof<SC>, public_values: &[Val<SC>]) -> Result<(), Error> {
        verdict(|| self.run_verifier(proof, public_values))
    }

    fn run_verifier(&self, proof: &Proof<SC>, public_values: &[Val<SC>]) -> Result<(), String> {
        self.owned.check_heights(&[proof.degree_bits])?;
        let mut air = VerifiedAir::new(
            self.air(),
            self.owned.quotients().first(),
            proof.degree_bits,
        );
        air.periodic = self.periodic.as_ref().map(|given| &given.values[0][..]);
        verify_with_preprocessed(
            self.config(),
            &air,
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
                reading: self
                    .owned
                    .begin(&self.route, self.periodic.as_ref(), &[trace])?,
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
            route: self.route.moved_to(&prover.route),
            ..self.clone()
        }
    }

    /// Returns a clone that proves and verifies with these periodic columns in place of those of its AIR.
    ///
    /// The list must have as many periodic columns as the AIR, with the same periods. The clone shares the set-up, the engine's key and the
    /// cluster's circuit with every other such clone. [`to_bytes`](Self::to_bytes) does not save the columns.
    /// The AIRs keep their own columns, so verify with the clone, and do not pass them to upstream's verifier.
    ///
    /// **A verifier must choose the values itself**, or derive them from the public values. The transcript does not bind
    /// them, so a prover that supplied them could prove a false statement.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Invalid`] if the number or the periods of the columns differ.
    pub fn with_periodic_columns(&self, columns: Vec<Vec<Val<SC>>>) -> Result<Self, Error> {
        Ok(Self {
            periodic: Some(GivenColumns::new(vec![columns], self.owned.tables())?),
            ..self.clone()
        })
    }
}

impl<SC: StarkGenericConfig, A> Clone for UniKey<SC, A> {
    fn clone(&self) -> Self {
        Self {
            owned: self.owned.clone(),
            route: self.route.clone(),
            periodic: self.periodic.clone(),
        }
    }
}

impl<SC: StarkGenericConfig, A> fmt::Debug for UniKey<SC, A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.owned.describe("UniKey", &self.route, f)
    }
}
