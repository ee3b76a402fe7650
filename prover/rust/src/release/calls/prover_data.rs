//! The function and the type that replace upstream's set-up.

use std::ops::{Deref, DerefMut};

use p3::air::Air;
use p3::air::symbolic::SymbolicExpressionExt;
use p3::batch_stark::{ProverData as Upstream, StarkInstance};
use p3::field::Algebra;
use p3::lookup::InteractionSymbolicBuilder;
use p3::matrix::Matrix;
use p3::uni_stark::{PreprocessedProverData, PreprocessedVerifierKey, StarkGenericConfig, Val};

use super::facts::{error_docs, map, output, success};
use super::p3;
use super::set_up::whole;
use super::symbolic::{QuotientAir, since_07};
use crate::Error;
use crate::base::panics::refuse;
use crate::base::tolerant::call_tolerantly;

type Preprocessed<SC> = Option<(PreprocessedProverData<SC>, PreprocessedVerifierKey<SC>)>;

/// Returns the output of upstream's function, or panics if a later release has changed its signature.
#[track_caller]
fn unchanged<T>(output: Result<T, Error>) -> T {
    match output {
        Ok(output) => output,
        Err(error) => refuse(false, &format!("{error}. {}", error.remedy())),
    }
}

/// Commits to the preprocessed columns of an AIR, in place of `p3_uni_stark::setup_preprocessed`.
///
/// The result equals upstream's. If the engine [makes it](crate#preprocessed-columns), the
/// first proof does not extend the columns again.
#[doc = error_docs!()]
///
/// # Panics
///
/// Panics where upstream's function does. With `RPP_FALLBACK=off`, it also panics if the engine fails.
#[track_caller]
#[allow(clippy::type_complexity)]
pub fn setup_preprocessed<SC, A>(
    config: &SC,
    air: &A,
    degree_bits: usize,
) -> output!(Option<(PreprocessedProverData<SC>, PreprocessedVerifierKey<SC>)>)
where
    SC: StarkGenericConfig,
    A: QuotientAir<SC>,
{
    match whole::uni(config, air, degree_bits) {
        Some(keys) => success(Some(keys)),
        None => {
            let upstream = p3::uni_stark::setup_preprocessed::<SC, A>;
            unchanged(
                call_tolerantly!(upstream, (config, air, degree_bits) => output!(Preprocessed<SC>)),
            )
        }
    }
}

/// The prover's data of a batch, in place of `p3_batch_stark::ProverData`.
///
/// Its constructors give the same data as upstream's. If the engine
/// [commits to the preprocessed columns](crate#preprocessed-columns), the first proof does not
/// extend them again. The type dereferences to upstream's type, so all provers accept a
/// reference to it, and the verifier takes its field `common`.
pub struct ProverData<SC: StarkGenericConfig>(Upstream<SC>);

impl<SC: StarkGenericConfig> ProverData<SC> {
    /// Returns the data of tables that have neither preprocessed columns nor lookups.
    pub fn empty(num_instances: usize) -> Self {
        Self(Upstream::empty(num_instances))
    }

    /// Returns upstream's type, whose fields can be moved.
    pub fn into_inner(self) -> Upstream<SC> {
        self.0
    }

    /// Sets up the AIRs of these instances, for the heights of their traces.
    #[doc = error_docs!()]
    ///
    /// # Panics
    ///
    /// Panics where upstream's function does. With `RPP_FALLBACK=off`, it also panics if the engine fails.
    #[track_caller]
    pub fn from_instances<A>(config: &SC, instances: &[StarkInstance<'_, SC, A>]) -> output!(Self)
    where
        SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
        A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>> + Clone,
    {
        let degree_bits = |instance: &StarkInstance<'_, SC, A>| {
            let rows = instance.trace.height();
            rows.is_power_of_two()
                .then(|| rows.ilog2() as usize + config.is_zk())
        };
        match instances
            .iter()
            .map(degree_bits)
            .collect::<Option<Vec<_>>>()
        {
            Some(degree_bits) => {
                let airs = Vec::from_iter(instances.iter().map(|instance| instance.air.clone()));
                Self::from_airs_and_degrees(config, &airs, &degree_bits)
            }
            None => {
                let upstream = Upstream::<SC>::from_instances::<A>;
                let data = call_tolerantly!(upstream, (config, instances) => output!(Upstream<SC>));
                map(unchanged(data), Self)
            }
        }
    }

    /// Sets up these AIRs. The logarithms of their heights include the doubling by a hiding configuration.
    #[doc = error_docs!()]
    ///
    /// # Panics
    ///
    /// Panics where upstream's function does. With `RPP_FALLBACK=off`, it also panics if the engine fails.
    #[track_caller]
    pub fn from_airs_and_degrees<A>(
        config: &SC,
        airs: &[A],
        trace_ext_degree_bits: &[usize],
    ) -> output!(Self)
    where
        SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
        A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
    {
        let bits = trace_ext_degree_bits;
        if let Some(data) = whole::batch(config, airs, bits, None) {
            return success(Self(data));
        }
        let upstream = Upstream::<SC>::from_airs_and_degrees::<A>;
        let data = call_tolerantly!(upstream, (config, airs, bits) => output!(Upstream<SC>));
        map(unchanged(data), Self)
    }

    since_07! {
        /// Is like [`from_airs_and_degrees`](Self::from_airs_and_degrees), but takes the least degree
        /// up to which each table packs its lookups.
        #[doc = error_docs!()]
        ///
        /// # Panics
        ///
        /// Panics where upstream's function does. With `RPP_FALLBACK=off`, it also panics if the engine fails.
        #[track_caller]
        pub fn from_airs_and_degrees_with_lookup_budgets<A>(
            config: &SC,
            airs: &[A],
            trace_ext_degree_bits: &[usize],
            lookup_budget_overrides: &[usize],
            log_blowup: usize,
        ) -> output!(Self)
        where
            SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
            A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
        {
            let (bits, budgets) = (trace_ext_degree_bits, lookup_budget_overrides);
            if let Some(data) = whole::batch(config, airs, bits, Some(&(budgets.to_vec(), log_blowup))) {
                return success(Self(data));
            }
            let upstream = Upstream::<SC>::from_airs_and_degrees_with_lookup_budgets::<A>;
            let data = call_tolerantly!(upstream, (config, airs, bits, budgets, log_blowup) => output!(Upstream<SC>));
            map(unchanged(data), Self)
        }
    }
}

impl<SC: StarkGenericConfig> Deref for ProverData<SC> {
    type Target = Upstream<SC>;

    fn deref(&self) -> &Upstream<SC> {
        &self.0
    }
}

impl<SC: StarkGenericConfig> DerefMut for ProverData<SC> {
    fn deref_mut(&mut self) -> &mut Upstream<SC> {
        &mut self.0
    }
}

impl<SC: StarkGenericConfig> From<Upstream<SC>> for ProverData<SC> {
    fn from(data: Upstream<SC>) -> Self {
        Self(data)
    }
}
