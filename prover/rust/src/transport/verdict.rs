//! Has upstream's verifier check a proof that has arrived.

use serde::de::DeserializeOwned;

use crate::Error;
use crate::base::panics::guarded;

/// Upstream's verifier, together with the caller's configuration, AIRs and public values.
pub(crate) type Verifier<'a, P> = dyn Fn(&P) -> Result<(), String> + 'a;

/// Decodes the engine's proof, and returns it if upstream's verifier accepts it.
pub(crate) fn accept<P: DeserializeOwned>(
    bytes: &[u8],
    verify: &Verifier<'_, P>,
) -> Result<P, Error> {
    let proof = tracing::info_span!("decode")
        .in_scope(|| postcard::from_bytes(bytes))
        .map_err(|error| {
            Error::rejected(format!("the engine's proof cannot be decoded: {error:?}"))
        })?;
    let verdict = tracing::info_span!("verify").in_scope(|| guarded(|| verify(&proof)));
    match verdict {
        Ok(Ok(())) => Ok(proof),
        Ok(Err(complaint)) | Err(complaint) => Err(Error::rejected(format!(
            "Plonky3's verifier refused the engine's proof: {complaint}"
        ))),
    }
}
