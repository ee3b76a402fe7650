//! Circuits that borrow upstream's prover data, and export their AIRs once for many proofs.

use std::sync::Arc;

use p3::air::Air;
use p3::air::symbolic::SymbolicExpressionExt;
use p3::batch_stark::{BatchProof, ProverData, StarkInstance, verify_batch};
use p3::field::Algebra;
use p3::lookup::InteractionSymbolicBuilder;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{
    PreprocessedProverData, Proof, StarkGenericConfig, Val, VerifierConstraintFolder,
    verify_with_preprocessed,
};

use super::export::batch::{self, Batch};
use super::export::like;
use super::export::uni::Uni;
use super::facts::{VerifierConstraintFolderWithLookups, with_bounds};
use super::p3;
use super::prover::Prover;
use super::symbolic::QuotientAir;
use crate::calls::driver::Verified;
use crate::export::exports::Exports;
use crate::export::reading::Reading;
use crate::{Error, Pending};

/// One AIR that is exported at its first proof, and again only for another height.
///
/// [`Prover::prepare`] returns it, and it has that prover's settings. Threads can share it.
pub struct PreparedCircuit<'a, SC: StarkGenericConfig, A> {
    prover: Prover,
    exports: Option<Arc<Exports>>,
    config: &'a SC,
    air: &'a A,
    preprocessed: Option<&'a PreprocessedProverData<SC>>,
}

/// The AIRs of a batch, which are exported at the first proof, and again only for other heights.
///
/// [`Prover::prepare_batch`] returns it, and it has that prover's settings. Threads can share it.
pub struct PreparedBatch<'a, SC: StarkGenericConfig, A> {
    prover: Prover,
    exports: Arc<Exports>,
    config: &'a SC,
    airs: &'a [A],
    prover_data: &'a ProverData<SC>,
}

impl Prover {
    /// Returns a circuit for many proofs of one AIR with upstream's prover data.
    ///
    /// The AIR must assert the same constraints whenever it is evaluated.
    pub fn prepare<'a, SC: StarkGenericConfig, A>(
        &self,
        config: &'a SC,
        air: &'a A,
        preprocessed: Option<&'a PreprocessedProverData<SC>>,
    ) -> PreparedCircuit<'a, SC, A> {
        self.circuit(config, air, preprocessed, Some(Arc::default()))
    }

    /// Returns a circuit for many proofs of one batch, as [`prepare`](Self::prepare) does.
    pub fn prepare_batch<'a, SC: StarkGenericConfig, A>(
        &self,
        config: &'a SC,
        airs: &'a [A],
        prover_data: &'a ProverData<SC>,
    ) -> PreparedBatch<'a, SC, A> {
        self.batch(config, airs, prover_data, Arc::default())
    }

    /// Returns a circuit with the given exports. Without them, each call exports the AIR.
    pub(super) fn circuit<'a, SC: StarkGenericConfig, A>(
        &self,
        config: &'a SC,
        air: &'a A,
        preprocessed: Option<&'a PreprocessedProverData<SC>>,
        exports: Option<Arc<Exports>>,
    ) -> PreparedCircuit<'a, SC, A> {
        PreparedCircuit {
            prover: self.clone(),
            exports,
            config,
            air,
            preprocessed,
        }
    }

    /// Returns a batch with the given exports.
    pub(super) fn batch<'a, SC: StarkGenericConfig, A>(
        &self,
        config: &'a SC,
        airs: &'a [A],
        prover_data: &'a ProverData<SC>,
        exports: Arc<Exports>,
    ) -> PreparedBatch<'a, SC, A> {
        PreparedBatch {
            prover: self.clone(),
            exports,
            config,
            airs,
            prover_data,
        }
    }

    /// Returns the reading for one call with a borrowed configuration, which each call compares with the stand-in.
    pub(super) fn reading<SC: StarkGenericConfig>(
        &self,
        config: &SC,
        exports: Option<&Arc<Exports>>,
    ) -> Result<Reading, Error> {
        let mut reading = match self.stand_in.clone().transpose()? {
            None => Reading::default(),
            Some(stand_in) => like::admit(config, &stand_in, self.route.identity().is_some())?,
        };
        reading.prepared = exports.cloned();
        Ok(reading)
    }
}

impl<SC: StarkGenericConfig, A> PreparedCircuit<'_, SC, A> {
    fn call<'b>(
        &'b self,
        trace: &'b RowMajorMatrix<Val<SC>>,
        public_values: &'b [Val<SC>],
    ) -> Result<Uni<'b, SC, A>, Error> {
        let Self {
            config,
            air,
            preprocessed,
            ..
        } = *self;
        let reading = self.prover.reading(config, self.exports.as_ref())?;
        Ok(Uni {
            config,
            air,
            trace,
            public_values,
            preprocessed,
            reading,
        })
    }
}

impl<SC: StarkGenericConfig, A> PreparedBatch<'_, SC, A> {
    fn call<'b>(
        &'b self,
        instances: &'b [StarkInstance<'b, SC, A>],
    ) -> Result<Batch<'b, SC, A>, Error> {
        let reading = self.prover.reading(self.config, Some(&self.exports))?;
        Ok(Batch::new(
            self.config,
            instances,
            self.prover_data,
            reading,
        ))
    }
}

/// Declares the items whose bounds are those of one release of Plonky3.
macro_rules! declare {
    ($field:path $(, $challenger:path, $pcs_error:ty)?) => {
        impl<'a, SC, A> PreparedCircuit<'a, SC, A>
        where
            SC: StarkGenericConfig,
            $(SC::Challenger: $challenger,)?
            A: QuotientAir<SC> + for<'b> Air<VerifierConstraintFolder<'b, SC>>,
        {
            /// Proves one trace, as [`Prover::prove_borrowed`] does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the engine makes no proof that upstream's verifier accepts.
            pub fn prove(
                &self,
                trace: &RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
            ) -> Result<Proof<SC>, Error> {
                let call = self.call(trace, public_values)?;
                self.prover.route.prove(&call, &|proof| call.verify(proof))
            }

            /// Requests the proof of one trace, as [`Prover::submit_borrowed`] does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the cluster does not accept the job, or the engine makes no proof.
            pub fn submit(
                &self,
                trace: &RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
            ) -> Result<Pending<'a, Proof<SC>>, Error> {
                self.submit_with(trace, public_values, self.preprocessed)
            }

            /// Is like `submit`, but the result does not borrow the preprocessed data.
            pub(super) fn submit_with(
                &self,
                trace: &RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
                preprocessed: Option<&PreprocessedProverData<SC>>,
            ) -> Result<Pending<'a, Proof<SC>>, Error> {
                let call = Uni { preprocessed, ..self.call(trace, public_values)? };
                let (config, air) = (self.config, self.air);
                let (key, public_values) = (call.verifier_key(), public_values.to_vec());
                let verify = move |proof: &Proof<SC>| {
                    verify_with_preprocessed(config, air, proof, &public_values, key.as_ref())
                        .map_err(|error| format!("{error:?}"))
                };
                Ok(Pending::new(self.prover.route.submit(&call)?, Box::new(verify)))
            }
        }

        impl<'a, SC, A> PreparedBatch<'a, SC, A>
        where
            SC: StarkGenericConfig,
            $(SC::Challenger: $challenger,)?
            Val<SC>: $field,
            SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
            A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>
                + for<'b> Air<VerifierConstraintFolderWithLookups<'b, SC>>
                + Clone,
        {
            /// Proves one trace for each AIR, as [`Prover::prove_batch`] does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the engine makes no proof that upstream's verifier accepts.
            pub fn prove(
                &self,
                traces: &[&RowMajorMatrix<Val<SC>>],
                public_values: &[Vec<Val<SC>>],
            ) -> Result<BatchProof<SC>, Error> {
                let instances = batch::instances(self.airs, traces, public_values)?;
                let call = self.call(&instances)?;
                self.prover.route.prove(&call, &|proof| call.verify(proof))
            }

            /// Requests the proof of one trace for each AIR, as [`Prover::submit_batch`] does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the cluster does not accept the job, or the engine makes no proof.
            pub fn submit(
                &self,
                traces: &[&RowMajorMatrix<Val<SC>>],
                public_values: &[Vec<Val<SC>>],
            ) -> Result<Pending<'a, BatchProof<SC>>, Error> {
                let instances = batch::instances(self.airs, traces, public_values)?;
                let ticket = self.prover.route.submit(&self.call(&instances)?)?;
                let (config, airs, common) = (self.config, self.airs, &self.prover_data.common);
                let public_values = public_values.to_vec();
                let verify = move |proof: &BatchProof<SC>| {
                    verify_batch(config, airs, proof, &public_values, common).map_err(|error| format!("{error:?}"))
                };
                Ok(Pending::new(ticket, Box::new(verify)))
            }
        }
    };
}

with_bounds!(declare);
