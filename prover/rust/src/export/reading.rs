//! Reads the parameters of a PCS at most once for each call.
//!
//! Plonky3 keeps these parameters private, so they are parsed from the `Debug` output of the PCS,
//! which this module calls its text.

use std::cell::{OnceCell, RefCell};
use std::fmt::Debug;
use std::sync::Arc;

use crate::Error;
use crate::base::debug_text::Fields;
use crate::export::key::KeyState;
use crate::export::quotient::Quotient;
use crate::export::stand_in::StandIn;
use crate::format::definition::PeriodicWords;

/// What one call has learned about its configuration and its circuit: the fields of the PCS, or the
/// stand-in or key that replaces them, and the quotient of each table.
#[derive(Default)]
pub(crate) struct Reading {
    fields: OnceCell<Fields>,
    /// If there is a stand-in, the call's own configuration is not read. The error says why the
    /// stand-in cannot serve the call.
    pub stand_in: Option<Result<Arc<StandIn>, Error>>,
    /// Why the stand-in may serve the call only on this machine.
    pub not_for_cluster: Option<Error>,
    /// The call of a key takes its parameters and its tables from here.
    key: Option<Arc<KeyState>>,
    /// The values that replace those of the key's periodic columns.
    pub periodic: Option<Arc<PeriodicWords>>,
    /// The quotient of each table, once the export or upstream's prover has found it. A key keeps its own.
    pub quotients: RefCell<Vec<Quotient>>,
}

impl Reading {
    pub(crate) fn like(stand_in: Result<Arc<StandIn>, Error>) -> Self {
        Self {
            stand_in: Some(stand_in),
            ..Self::default()
        }
    }

    /// Returns the reading for a call of a key.
    pub(crate) fn of(key: &Arc<KeyState>, periodic: Option<Arc<PeriodicWords>>) -> Self {
        Self {
            periodic,
            key: Some(key.clone()),
            ..Self::default()
        }
    }

    /// Returns the key that makes the call, if there is one.
    pub(crate) fn key(&self) -> Option<&KeyState> {
        self.key.as_deref()
    }

    /// Returns the wanted fields of the call's PCS, which has this text.
    pub(crate) fn fields(&self, text: &dyn Debug, wanted: &[&'static str]) -> &Fields {
        self.fields.get_or_init(|| Fields::read(text, wanted))
    }
}
