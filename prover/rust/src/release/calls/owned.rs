//! What the keys of both provers own and share.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use p3::air::BaseAir;
use p3::challenger::GrindingChallenger;
use p3::field::PrimeCharacteristicRing;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{StarkGenericConfig, Val};

use super::export::{config, like};
use super::p3;
use super::periodic::GivenColumns;
use super::platform::refuse_hiding_without_engine;
use super::prover::Prover;
use super::set_up::light::{Origin, Request};
use super::set_up::trial;
use crate::Error;
use crate::base::panics::guarded;
use crate::calls::route::{Place, Route};
use crate::export::key::KeyState;
use crate::export::quotient::Quotient;
use crate::export::reading::Reading;
use crate::export::stand_in::StandIn;
use crate::format::definition::Table;

/// The engine proves no taller table.
const MAX_LOG_ROWS: usize = 30;

/// The part of a key that its clones share. `V` is upstream's verifying data.
pub(super) struct Owned<SC, A, V> {
    pub config: SC,
    pub airs: Vec<A>,
    pub verifying: V,
    pub log_rows: Vec<usize>,
    state: Arc<KeyState>,
    stand_in: Option<Arc<StandIn>>,
    /// Whether the stand-in has passed its trial, which needs an engine.
    is_admitted: AtomicBool,
}

/// Runs a call of a key, so that even a panic of the caller's AIR or configuration becomes an error.
pub(super) fn reporting<T>(call: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
    let panicked =
        |panic| Error::invalid(format!("the AIR or the configuration panicked: {panic}"));
    guarded(call).map_err(panicked)?
}

/// Runs upstream's verifier for the `verify` method of a key.
pub(super) fn verdict(verify: impl FnOnce() -> Result<(), String>) -> Result<(), Error> {
    guarded(verify)
        .and_then(|verdict| verdict)
        .map_err(|complaint| Error::InvalidProof {
            reason: format!("the verifier refuses the proof: {complaint}"),
            remedy: "Do not accept the proof. It must belong to this key and these public values."
                .into(),
        })
}

/// Returns the origin of a new key whose traces have these heights.
pub(super) fn heights<SC: StarkGenericConfig>(
    config: &SC,
    log_rows: &[usize],
) -> Result<Origin, Error> {
    if let Some(log) = log_rows.iter().find(|&&log| log > MAX_LOG_ROWS) {
        return Err(Error::Invalid {
            reason: format!("no table can have 2^{log} rows"),
            remedy: "Pass the base-2 logarithm of each trace's height.".into(),
        });
    }
    Ok(Origin::DegreeBits(
        log_rows.iter().map(|log| log + config.is_zk()).collect(),
    ))
}

impl<SC, A, V> Owned<SC, A, V>
where
    SC: StarkGenericConfig<Challenger: GrindingChallenger<Witness = Val<SC>>>,
    A: BaseAir<Val<SC>>,
{
    /// Makes or loads a key. `set_up` is the set-up of uni-stark or of batch-stark.
    pub(super) fn open(
        prover: &Prover,
        config: SC,
        airs: Vec<A>,
        set_up: impl FnOnce(&SC, &[A], &Request) -> Result<(Arc<KeyState>, V), Error>,
    ) -> Result<Arc<Self>, Error> {
        reporting(|| {
            let mut request = prover.clone().or_registered::<SC>().request();
            // The configuration verifies, so a key judges the configuration itself wherever it can.
            request.stand_in.take_if(|_| config::is_supported(&config));
            let stand_in = request.stand_in.clone().transpose()?;
            let has_engine = request.committer.uses_engine;
            if let Some(stand_in) = &stand_in {
                like::compare_types(&config, stand_in)?;
                if has_engine {
                    trial::admit(&config, stand_in, &request.committer.deadline)?;
                } else {
                    request.tolerance.allow_untried_stand_in()?;
                }
            }
            let (state, verifying) = set_up(&config, &airs, &request)?;
            let degree_bits = state.record.degree_bits.iter();
            Ok(Arc::new(Self {
                log_rows: degree_bits.map(|bits| bits - config.is_zk()).collect(),
                config,
                airs,
                verifying,
                state,
                stand_in,
                is_admitted: has_engine.into(),
            }))
        })
    }

    /// Checks the sizes of a call's traces, and returns its reading, which has the key's parameters.
    ///
    /// There must be one trace for each AIR.
    pub(super) fn begin(
        &self,
        route: &Route,
        periodic: Option<&GivenColumns<Val<SC>>>,
        traces: &[&RowMajorMatrix<Val<SC>>],
    ) -> Result<Reading, Error> {
        const { refuse_hiding_without_engine::<SC>() };
        for (table, trace) in traces.iter().enumerate() {
            self.check_size(table, trace)?;
        }
        if let Some(stand_in) = &self.stand_in
            && route.place != Place::Nowhere
            && !self.is_admitted.load(Relaxed)
        {
            trial::admit(&self.config, stand_in, &route.limits.begin())?;
            self.is_admitted.store(true, Relaxed);
        }
        Ok(Reading::of(
            &self.state,
            periodic.map(|given| given.words.clone()),
        ))
    }

    /// Returns traces of the key's sizes. Nothing reads their cells, so the system need not provide the memory.
    pub(super) fn blank_traces(&self) -> Vec<RowMajorMatrix<Val<SC>>> {
        let blank = |(air, log_rows): (&A, &usize)| {
            RowMajorMatrix::new(Val::<SC>::zero_vec(air.width() << log_rows), air.width())
        };
        self.airs.iter().zip(&self.log_rows).map(blank).collect()
    }

    /// Refuses a proof of other heights. Upstream's verifier fixes only the heights of preprocessed columns,
    /// and a trace of another height proves another statement.
    pub(super) fn check_heights(&self, degree_bits: &[usize]) -> Result<(), String> {
        let own = Vec::from_iter(self.log_rows.iter().map(|log| log + self.config.is_zk()));
        if degree_bits != own {
            return Err("the heights of its tables differ from those of the key".into());
        }
        Ok(())
    }

    fn check_size(&self, table: usize, trace: &RowMajorMatrix<Val<SC>>) -> Result<(), Error> {
        let (rows, width) = (1usize << self.log_rows[table], self.airs[table].width());
        if trace.width == width && trace.values.len() == rows * width {
            return Ok(());
        }
        let given_rows = trace.values.len().checked_div(trace.width).unwrap_or(0);
        Err(Error::Invalid {
            reason: format!(
                "the trace of table {table} has {given_rows} rows and {} columns, \
                 but the key has {rows} rows and {width} columns",
                trace.width
            ),
            remedy: "Pad the trace, or set up a key for its height.".into(),
        })
    }
}

impl<SC, A, V> Owned<SC, A, V> {
    pub(super) fn quotients(&self) -> &[Quotient] {
        &self.state.quotients
    }

    pub(super) fn tables(&self) -> &[Table] {
        &self.state.tables
    }

    pub(super) fn to_bytes(&self) -> Vec<u8> {
        self.state.record.encode()
    }

    /// Prints a key without its configuration, whose text would show the state of its generators.
    pub(super) fn describe(
        &self,
        name: &str,
        route: &Route,
        f: &mut fmt::Formatter<'_>,
    ) -> fmt::Result {
        let mut text = f.debug_struct(name);
        text.field("air", &std::any::type_name::<A>());
        text.field("log_rows", &self.log_rows)
            .field("place", &route.place);
        text.finish_non_exhaustive()
    }
}
