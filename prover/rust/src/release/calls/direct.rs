//! The methods of `Prover` that take upstream's arguments at each call.

// A `where` clause cannot be conditional, so the bounds of debug builds stand in the parameters.
#![allow(clippy::multiple_bound_locations)]

use p3::air::Air;
#[cfg(debug_assertions)]
use p3::air::DebugConstraintBuilder;
use p3::air::symbolic::SymbolicExpressionExt;
use p3::batch_stark::{BatchProof, ProverData, StarkInstance, verify_batch};
use p3::commit::Pcs;
use p3::field::Algebra;
use p3::lookup::InteractionSymbolicBuilder;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{
    Domain, PreprocessedProverData, Proof, StarkGenericConfig, Val, VerifierConstraintFolder,
};

use super::export::batch::Batch;
use super::facts::{
    ProverConstraintFolderWithLookups, VerifierConstraintFolderWithLookups, with_bounds,
};
use super::p3;
use super::prover::Prover;
use super::symbolic::QuotientAir;
use crate::base::freeing::release;
use crate::calls::driver::Verified;
use crate::{Error, Pending};

/// Declares the items whose bounds are those of one release of Plonky3.
macro_rules! declare {
    ($field:path $(, $challenger:path, $pcs_error:ty)?) => {
        impl Prover {
            /// Proves one trace, as [`prove`](super::free::prove) does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the engine makes no proof that upstream's verifier accepts.
            pub fn prove<
                SC,
                #[cfg(debug_assertions)] A: for<'a> Air<DebugConstraintBuilder<'a, Val<SC>>>,
                #[cfg(not(debug_assertions))] A,
            >(
                &self,
                config: &SC,
                air: &A,
                trace: RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
            ) -> Result<Proof<SC>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
            {
                self.prove_with_preprocessed(config, air, trace, public_values, None)
            }

            /// Proves one trace with preprocessed columns, as
            /// [`prove_with_preprocessed`](super::free::prove_with_preprocessed) does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the engine makes no proof that upstream's verifier accepts.
            pub fn prove_with_preprocessed<
                SC,
                #[cfg(debug_assertions)] A: for<'a> Air<DebugConstraintBuilder<'a, Val<SC>>>,
                #[cfg(not(debug_assertions))] A,
            >(
                &self,
                config: &SC,
                air: &A,
                trace: RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
                preprocessed: Option<&PreprocessedProverData<SC>>,
            ) -> Result<Proof<SC>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
            {
                let proof = self.prove_borrowed(config, air, &trace, public_values, preprocessed)?;
                release(trace.values);
                Ok(proof)
            }

            /// Proves a trace that the caller keeps, so that a retry after an error needs no clone.
            ///
            /// # Errors
            ///
            /// Returns the reason if the engine makes no proof that upstream's verifier accepts.
            pub fn prove_borrowed<SC, A>(
                &self,
                config: &SC,
                air: &A,
                trace: &RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
                preprocessed: Option<&PreprocessedProverData<SC>>,
            ) -> Result<Proof<SC>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
            {
                self.circuit(config, air, preprocessed, None).prove(trace, public_values)
            }

            /// Proves several tables and their lookups, as [`prove_batch`](super::free::prove_batch) does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the engine makes no proof that upstream's verifier accepts.
            pub fn prove_batch<
                SC,
                #[cfg(debug_assertions)] A: for<'a> Air<DebugConstraintBuilder<'a, Val<SC>, SC::Challenge>>,
                #[cfg(not(debug_assertions))] A,
            >(
                &self,
                config: &SC,
                instances: &[StarkInstance<'_, SC, A>],
                prover_data: &ProverData<SC>,
            ) -> Result<BatchProof<SC>, Error>
            where
                SC: StarkGenericConfig,
                A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>
                    + for<'a> Air<ProverConstraintFolderWithLookups<'a, SC>>
                    + for<'a> Air<VerifierConstraintFolderWithLookups<'a, SC>>
                    + Clone,
                Val<SC>: $field,
                SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
                Domain<SC>: Send + Sync,
                SC::Pcs: Sync,
                $($pcs_error: Send,)?
                $(SC::Challenger: $challenger,)?
                <SC::Pcs as Pcs<SC::Challenge, SC::Challenger>>::ProverData: Sync,
                <SC::Pcs as Pcs<SC::Challenge, SC::Challenger>>::Commitment: Sync,
            {
                let call = Batch::new(config, instances, prover_data, self.reading(config, None)?);
                self.route.prove(&call, &|proof| call.verify(proof))
            }

            /// Requests the proof of one trace, and returns as soon as the cluster has accepted the job.
            ///
            /// A local prover makes the proof before it returns.
            ///
            /// # Errors
            ///
            /// Returns the reason if the cluster does not accept the job, or the engine makes no proof.
            pub fn submit<'a, SC, A>(
                &self,
                config: &'a SC,
                air: &'a A,
                trace: RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
            ) -> Result<Pending<'a, Proof<SC>>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                A: QuotientAir<SC> + for<'b> Air<VerifierConstraintFolder<'b, SC>>,
            {
                self.submit_with_preprocessed(config, air, trace, public_values, None)
            }

            /// Requests the proof of one trace with preprocessed columns, as [`submit`](Self::submit) does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the cluster does not accept the job, or the engine makes no proof.
            pub fn submit_with_preprocessed<'a, SC, A>(
                &self,
                config: &'a SC,
                air: &'a A,
                trace: RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
                preprocessed: Option<&PreprocessedProverData<SC>>,
            ) -> Result<Pending<'a, Proof<SC>>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                A: QuotientAir<SC> + for<'b> Air<VerifierConstraintFolder<'b, SC>>,
            {
                let pending = self.submit_borrowed(config, air, &trace, public_values, preprocessed)?;
                release(trace.values);
                Ok(pending)
            }

            /// Requests the proof of a trace that the caller keeps, as [`submit`](Self::submit) does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the cluster does not accept the job, or the engine makes no proof.
            pub fn submit_borrowed<'a, SC, A>(
                &self,
                config: &'a SC,
                air: &'a A,
                trace: &RowMajorMatrix<Val<SC>>,
                public_values: &[Val<SC>],
                preprocessed: Option<&PreprocessedProverData<SC>>,
            ) -> Result<Pending<'a, Proof<SC>>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                A: QuotientAir<SC> + for<'b> Air<VerifierConstraintFolder<'b, SC>>,
            {
                self.circuit(config, air, None, None).submit_with(trace, public_values, preprocessed)
            }

            /// Requests the proof of several tables and their lookups, as [`submit`](Self::submit) does.
            ///
            /// # Errors
            ///
            /// Returns the reason if the cluster does not accept the job, or the engine makes no proof.
            pub fn submit_batch<'a, SC, A>(
                &self,
                config: &'a SC,
                instances: &[StarkInstance<'_, SC, A>],
                prover_data: &'a ProverData<SC>,
            ) -> Result<Pending<'a, BatchProof<SC>>, Error>
            where
                SC: StarkGenericConfig,
                $(SC::Challenger: $challenger,)?
                Val<SC>: $field,
                SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
                A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>
                    + for<'b> Air<VerifierConstraintFolderWithLookups<'b, SC>>
                    + Clone
                    + 'a,
            {
                let call = Batch::new(config, instances, prover_data, self.reading(config, None)?);
                let (airs, public_values) = call.verifier_inputs();
                let verify = move |proof: &BatchProof<SC>| {
                    verify_batch(config, &airs, proof, &public_values, &prover_data.common)
                        .map_err(|error| format!("{error:?}"))
                };
                Ok(Pending::new(self.route.submit(&call)?, Box::new(verify)))
            }
        }
    };
}

with_bounds!(declare);
