//! Makes and loads handles with the set-up of a key.

use p3::air::Air;
use p3::air::symbolic::SymbolicExpressionExt;
use p3::field::Algebra;
use p3::lookup::InteractionSymbolicBuilder;
use p3::uni_stark::{StarkGenericConfig, Val};

use super::handles::{BatchHandle, CircuitHandle, prover_or_free};
use super::p3;
use super::prover::Prover;
use super::set_up::circuit::LookupBudgets;
use super::set_up::light::{self, Origin, Request};
use super::set_up::salts::{self, Generator};
use super::symbolic::{QuotientAir, since_07};
use crate::Error;
use crate::base::settings::{self, FallbackMode};

/// The settings of a light set-up, which makes a [key](crate#keys) that borrows its configuration and its AIRs.
///
/// New programs should call [`Prover::setup`] instead. Unlike a key, the resulting *handle* can fall back.
///
/// The configuration must be supported, or have a stand-in. A set-up has your PCS commit to a few short
/// columns, which advances the generator of its trees.
#[derive(Clone, Default)]
pub struct LightSetUp {
    generator: Option<Generator>,
    prover: Option<Prover>,
    lookup_budgets: Option<LookupBudgets>,
}

impl LightSetUp {
    /// Returns settings under which the set-up and the proofs behave as the free functions do. They follow
    /// `RPP_AS`, `RPP_ENGINE`, `RPP_FALLBACK` and `set_stand_in`.
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the generator of the salts, which hiding Merkle trees need.
    ///
    /// Each call of the function must return a new generator with the same seed. The key then equals that
    /// of upstream's set-up with a new configuration whose trees over the traces have this generator. The salts
    /// of preprocessed columns are public, so the seed may be public too.
    /// **Never give that seed to your configuration.**
    ///
    /// From Plonky3 0.7 on, cloning hiding trees advances their generator. To get the key of a configuration that
    /// clones its trees for FRI, call `R::from_rng` on your generator once before you return it.
    #[must_use]
    pub fn with_salts<R: rand::Rng + 'static>(
        mut self,
        generator: impl Fn() -> R + Send + Sync + 'static,
    ) -> Self {
        self.generator = Some(salts::generator(generator));
        self
    }

    /// Gives the set-up and the proofs the cluster, the stand-in and the limits of a prover, so they never
    /// fall back. The set-up still runs on this machine.
    #[must_use]
    pub fn with_prover(mut self, prover: &Prover) -> Self {
        self.prover = Some(prover.clone());
        self
    }

    since_07! {
        /// Sets the last two arguments of upstream's `from_airs_and_degrees_with_lookup_budgets` for a batch.
        #[must_use]
        pub fn with_lookup_budgets(mut self, overrides: &[usize], log_blowup: usize) -> Self {
            self.lookup_budgets = Some((overrides.to_vec(), log_blowup));
            self
        }
    }

    /// Sets up one AIR with `2^degree_bits` rows, as [`setup_preprocessed`](super::prover_data::setup_preprocessed) does.
    ///
    /// # Errors
    ///
    /// Returns the reason if the arguments do not fit together, if the configuration is not supported, or if
    /// the engine makes no correct commitment and a fallback is not allowed.
    pub fn circuit<'a, SC: StarkGenericConfig, A: QuotientAir<SC>>(
        &self,
        config: &'a SC,
        air: &'a A,
        degree_bits: usize,
    ) -> Result<CircuitHandle<'a, SC, A>, Error> {
        let bits = vec![degree_bits.saturating_add(config.is_zk())];
        self.open_circuit(config, air, &Origin::DegreeBits(bits))
    }

    /// Restores a handle from the result of [`CircuitHandle::to_bytes`], without committing again.
    ///
    /// It computes the preprocessed values once, to compare them with the handle. **It trusts the saved
    /// commitment**, so a [verifier](crate#verifying) must derive or pin its key.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Invalid`] if the bytes are damaged, or if the handle is stale: the configuration, the
    /// AIR, the salts or the preprocessed values have changed.
    pub fn load_circuit<'a, SC: StarkGenericConfig, A: QuotientAir<SC>>(
        &self,
        config: &'a SC,
        air: &'a A,
        bytes: &[u8],
    ) -> Result<CircuitHandle<'a, SC, A>, Error> {
        self.open_circuit(config, air, &Origin::saved(bytes)?)
    }

    /// Sets up these AIRs, as [`from_airs_and_degrees`](super::prover_data::ProverData::from_airs_and_degrees) does. The
    /// logarithms of their heights include the doubling by a hiding configuration.
    ///
    /// # Errors
    ///
    /// Returns the errors of [`circuit`](Self::circuit).
    pub fn batch<'a, SC, A>(
        &self,
        config: &'a SC,
        airs: &'a [A],
        trace_ext_degree_bits: &[usize],
    ) -> Result<BatchHandle<'a, SC, A>, Error>
    where
        SC: StarkGenericConfig,
        SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
        A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
    {
        self.open_batch(
            config,
            airs,
            &Origin::DegreeBits(trace_ext_degree_bits.to_vec()),
        )
    }

    /// Restores a handle from the result of [`BatchHandle::to_bytes`], without committing again.
    ///
    /// **It trusts the saved commitment**, so a [verifier](crate#verifying) must derive or pin its key.
    ///
    /// # Errors
    ///
    /// Returns the errors of [`load_circuit`](Self::load_circuit).
    pub fn load_batch<'a, SC, A>(
        &self,
        config: &'a SC,
        airs: &'a [A],
        bytes: &[u8],
    ) -> Result<BatchHandle<'a, SC, A>, Error>
    where
        SC: StarkGenericConfig,
        SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
        A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
    {
        self.open_batch(config, airs, &Origin::saved(bytes)?)
    }

    fn open_circuit<'a, SC: StarkGenericConfig, A: QuotientAir<SC>>(
        &self,
        config: &'a SC,
        air: &'a A,
        origin: &Origin,
    ) -> Result<CircuitHandle<'a, SC, A>, Error> {
        let exports = light::uni(config, air, origin, &self.request::<SC>())?;
        Ok(CircuitHandle {
            config,
            air,
            prover: self.prover.clone(),
            exports,
        })
    }

    fn open_batch<'a, SC, A>(
        &self,
        config: &'a SC,
        airs: &'a [A],
        origin: &Origin,
    ) -> Result<BatchHandle<'a, SC, A>, Error>
    where
        SC: StarkGenericConfig,
        SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
        A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
    {
        let (exports, data) = light::batch(config, airs, origin, &self.request::<SC>())?;
        Ok(BatchHandle {
            config,
            airs,
            prover: self.prover.clone(),
            exports,
            data,
        })
    }

    /// Returns the settings of a key's set-up, with those in which a handle differs.
    fn request<SC>(&self) -> Request {
        let mut request = prover_or_free::<SC>(self.prover.as_ref()).request();
        request.generator = self.generator.clone().or(request.generator);
        request.lookup_budgets = self.lookup_budgets.clone().or(request.lookup_budgets);
        request.committer.may_draw = true;
        if self.prover.is_none() {
            request.committer.uses_engine = settings::engine_is_on();
            request.committer.may_fall_back = settings::fallback_mode() != FallbackMode::Off;
        }
        request
    }
}
