//! Makes sure that a verifier has accepted a proof that has arrived.
//!
//! Only upstream's verifier can notice a wrong export, because the engine's verifier reads that export. Once upstream's
//! verifier has accepted one proof of an export, the engine's verifier checks the later ones, on all cores.

use std::hash::{BuildHasher, RandomState};
use std::sync::LazyLock;

use serde::de::DeserializeOwned;

use crate::Error;
use crate::base::memo::Memo;
use crate::base::panics::guarded;
use crate::export::call::Call;
use crate::format::definition::Encoded;

/// Upstream's verifier, together with the caller's configuration, AIRs and public values.
pub(crate) type Verifier<'a, P> = dyn Fn(&P) -> Result<(), String> + 'a;

/// The exports of which upstream's verifier has accepted a proof. One that is forgotten only costs another run of that verifier.
static CONFIRMED: Memo<()> = Memo::new();

/// Stands for the types, the configuration, the circuit and the heights of a call.
#[derive(Clone, Copy)]
pub(crate) struct ExportId(u64);

impl ExportId {
    /// Returns `None` if the export does not determine which proofs upstream's verifier accepts.
    pub(crate) fn of(call: &dyn Call, encoded: &Encoded) -> Option<Self> {
        // The hash has a secret key, so nobody can choose a circuit that has the ID of another.
        static HASH: LazyLock<RandomState> = LazyLock::new(RandomState::new);
        let reading = call.reading();
        match reading.key() {
            // The engine verifies a proof before its conversion, and not afterwards.
            _ if call.converts() => None,
            // A key owns its configuration and its AIRs.
            Some(key) => {
                let export = (key.serial, reading.periodic.is_some());
                Some(Self(HASH.hash_one((call.types(), export))))
            }
            // The configuration can change while its stand-in stays the same.
            None if reading.stand_in.is_some() => None,
            None => {
                let export = (&encoded.body, &encoded.setting);
                Some(Self(HASH.hash_one((call.types(), export))))
            }
        }
    }

    pub(crate) fn is_confirmed(self) -> bool {
        CONFIRMED.get(self.0).is_some()
    }
}

/// A proof that has arrived, and what is known about it.
#[derive(Default)]
pub(crate) struct Delivery {
    pub bytes: Vec<u8>,
    /// The GPU of this machine that has made the whole proof.
    pub gpu: Option<String>,
    /// The export that the proof confirms, if upstream's verifier accepts it.
    pub export: Option<ExportId>,
    /// Whether the export was confirmed before, and the engine's verifier has accepted the proof.
    pub is_verified: bool,
}

impl Delivery {
    /// Returns a proof that only upstream's verifier can check.
    pub(crate) fn of(bytes: Vec<u8>) -> Self {
        Self {
            bytes,
            ..Self::default()
        }
    }

    /// Decodes the proof, and returns it if a verifier accepts it.
    pub(crate) fn accept<P: DeserializeOwned>(&self, verify: &Verifier<'_, P>) -> Result<P, Error> {
        let proof = tracing::info_span!("decode")
            .in_scope(|| postcard::from_bytes(&self.bytes))
            .map_err(|error| {
                Error::rejected(format!("the engine's proof cannot be decoded: {error:?}"))
            })?;
        if self.is_verified {
            return Ok(proof);
        }
        let verdict = tracing::info_span!("verify").in_scope(|| guarded(|| verify(&proof)));
        if let Ok(Err(complaint)) | Err(complaint) = verdict {
            return Err(Error::rejected(format!(
                "Plonky3's verifier refused the engine's proof: {complaint}"
            )));
        }
        if let Some(export) = self.export {
            CONFIRMED.insert(export.0, ());
        }
        Ok(proof)
    }
}
