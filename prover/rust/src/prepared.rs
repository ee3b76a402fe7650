//! Circuits whose AIRs are exported once for many proofs.
//!
//! An AIR can hold constants of one instance, so the crate never remembers an export under the type
//! or the address of an AIR. A prepared circuit borrows its AIRs, which therefore cannot change.

use std::fmt;
use std::panic::AssertUnwindSafe;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};

use crate::Error;
use crate::format::definition::{Outline, Table};
use crate::handle::Handle;

/// A circuit remembers its export for this many combinations of heights.
const MAX_ENTRIES: usize = 8;

/// What the evaluation of a call's AIRs gives.
pub(crate) struct Export {
    pub tables: Vec<Table>,
    /// The checksum of the preprocessed values.
    pub values_checksum: u64,
}

/// The logarithms of the heights, on which the size of a quotient can depend, and their export.
type Entry = (Vec<u32>, Arc<Export>);

/// The exported tables of one prepared circuit.
#[derive(Default)]
pub(crate) struct Exports {
    entries: Mutex<Vec<Entry>>,
    /// Whether the cluster is expected to have the right preprocessed values, so that a job is first submitted without them.
    registered: AtomicBool,
    /// A handle never changes, and the user's generator starts anew for each use.
    handle: Option<AssertUnwindSafe<Handle>>,
}

impl fmt::Debug for Exports {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Exports")
    }
}

fn heights(outline: &Outline<'_>) -> Vec<u32> {
    Vec::from_iter(outline.shapes.iter().map(|shape| shape.log_height))
}

impl Exports {
    /// Returns the exports of a circuit with a light set-up, beginning with the export of that set-up.
    pub(crate) fn of(handle: Handle, outline: &Outline<'_>, tables: Vec<Table>) -> Self {
        let values_checksum = handle.record.values;
        let export = Arc::new(Export {
            tables,
            values_checksum,
        });
        Self {
            entries: Mutex::new(vec![(heights(outline), export)]),
            registered: AtomicBool::new(true),
            handle: Some(AssertUnwindSafe(handle)),
        }
    }

    pub(crate) fn handle(&self) -> Option<&Handle> {
        self.handle.as_deref()
    }

    /// Returns the saved form of the handle, or nothing if there is no handle.
    pub(crate) fn saved(&self) -> Vec<u8> {
        (self.handle()).map_or(Vec::new(), |handle| handle.record.encode())
    }

    #[allow(dead_code, reason = "not every platform has an engine")]
    pub(crate) fn is_registered(&self) -> bool {
        self.registered.load(Relaxed)
    }

    #[allow(dead_code, reason = "not every platform has an engine")]
    pub(crate) fn set_registered(&self, registered: bool) {
        self.registered.store(registered, Relaxed);
    }

    /// Returns the export for the heights of a call. The lock is not held while an AIR runs.
    pub(crate) fn get(
        &self,
        outline: &Outline<'_>,
        evaluate: impl FnOnce() -> Result<Export, Error>,
    ) -> Result<Arc<Export>, Error> {
        let entries = || self.entries.lock().unwrap_or_else(PoisonError::into_inner);
        let heights = heights(outline);
        if let Some((_, export)) = entries().iter().find(|entry| entry.0 == heights) {
            return Ok(export.clone());
        }
        let export = Arc::new(evaluate()?);
        let mut entries = entries();
        entries.retain(|entry| entry.0 != heights);
        entries.truncate(MAX_ENTRIES - 1);
        entries.insert(0, (heights, export.clone()));
        Ok(export)
    }
}

/// Declares the prepared circuits of one release, inside the macro `api::declare`.
macro_rules! declare {
    ($field:path $(, $challenger:path)?) => {
        /// One AIR that is exported at its first proof, and again only for another height.
        ///
        /// [`Prover::prepare`] returns it, and it has that prover's settings. Threads can share it.
        pub struct PreparedCircuit<'a, SC: StarkGenericConfig, A> {
            prover: Prover,
            config: &'a SC,
            air: &'a A,
            preprocessed: Option<&'a PreprocessedProverData<SC>>,
        }

        /// The AIRs of a batch, which are exported at the first proof, and again only for other heights.
        ///
        /// [`Prover::prepare_batch`] returns it, and it has that prover's settings. Threads can share it.
        pub struct PreparedBatch<'a, SC: StarkGenericConfig, A> {
            prover: Prover,
            config: &'a SC,
            airs: &'a [A],
            prover_data: &'a ProverData<SC>,
        }

        impl Prover {
            /// Returns a circuit for [many proofs](crate#many-proofs-of-one-circuit) of one AIR.
            ///
            /// The AIR must assert the same constraints whenever it is evaluated.
            pub fn prepare<'a, SC: StarkGenericConfig, A>(
                &self,
                config: &'a SC,
                air: &'a A,
                preprocessed: Option<&'a PreprocessedProverData<SC>>,
            ) -> PreparedCircuit<'a, SC, A> {
                PreparedCircuit { prover: self.with_new_exports(), config, air, preprocessed }
            }

            /// Returns a circuit for many proofs of one batch, as [`prepare`](Self::prepare) does.
            pub fn prepare_batch<'a, SC: StarkGenericConfig, A>(
                &self,
                config: &'a SC,
                airs: &'a [A],
                prover_data: &'a ProverData<SC>,
            ) -> PreparedBatch<'a, SC, A> {
                PreparedBatch { prover: self.with_new_exports(), config, airs, prover_data }
            }

            fn with_new_exports(&self) -> Self {
                Self { prepared: Some(Arc::default()), ..self.clone() }
            }
        }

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
                self.prover.prove_borrowed(self.config, self.air, trace, public_values, self.preprocessed)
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
                self.prover.submit_borrowed(self.config, self.air, trace, public_values, self.preprocessed)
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
                let Self { prover, config, prover_data, .. } = self;
                let instances = &self.instances(traces, public_values)?;
                let call = Batch { config: *config, instances, prover_data, reading: prover.reading(*config)? };
                driver::demand(&call, prover.cluster.as_deref(), prover.replay.as_deref(), &prover.limits.begin())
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
                self.prover.submit_batch(self.config, &self.instances(traces, public_values)?, self.prover_data)
            }

            fn instances<'b>(
                &'b self,
                traces: &'b [&'b RowMajorMatrix<Val<SC>>],
                public_values: &[Vec<Val<SC>>],
            ) -> Result<Vec<StarkInstance<'b, SC, A>>, Error> {
                let (airs, given, lists) = (self.airs.len(), traces.len(), public_values.len());
                if given != airs || lists != airs {
                    return Err(Error::invalid(format!(
                        "the batch has {airs} AIRs, but {given} traces and {lists} lists of public values"
                    )));
                }
                Ok(StarkInstance::new_multiple(self.airs, traces, public_values))
            }
        }
    };
}

pub(crate) use declare;
