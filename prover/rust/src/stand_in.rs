//! The scheme of a supported configuration that stands in for one with the caller's own types.

use std::fmt;

use crate::erased::Type;
use crate::format::scheme::{Hashing, Kind, Parameters};
use crate::{Error, type_names};

/// Everything that was read from a stand-in.
pub(crate) struct StandIn {
    /// The parameters for a batch.
    pub parameters: Parameters,
    pub hashing: Hashing,
    /// The type of the prover's data of a commitment, which shows whether the trees have salts.
    pub data: Type,
}

impl StandIn {
    pub(crate) fn parameters(&self, kind: Kind) -> Parameters {
        let mut parameters = self.parameters.clone();
        parameters.kind = kind;
        if kind == Kind::Uni {
            parameters.grinding.lookup = 0;
        }
        parameters
    }
}

impl fmt::Debug for StandIn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = f.debug_struct("StandIn");
        text.field("parameters", &self.parameters)
            .finish_non_exhaustive()
    }
}

/// Says how a stand-in differs from the caller's configuration.
pub(crate) fn mismatch(difference: impl fmt::Display) -> Error {
    Error::Invalid {
        reason: format!("the stand-in does not match the configuration: {difference}"),
        remedy: "Build the stand-in with the parameters of your configuration.".into(),
    }
}

/// Says that an error is about the stand-in itself.
pub(crate) fn blame(mut error: Error) -> Error {
    if let Error::Unsupported { reason, .. } | Error::Invalid { reason, .. } = &mut error {
        *reason = format!("in the stand-in, {reason}");
    }
    error
}

/// Returns the longest salt among upstream's hiding trees that the name of a type mentions.
///
/// A name can omit trees, so the result may only be a reason to refuse a stand-in.
pub(crate) fn longest_named_salt(name: &str) -> u32 {
    let (head, arguments) = type_names::split(name);
    let own = arguments
        .last()
        .filter(|_| head.starts_with("p3_") && head.ends_with("::MerkleTreeHidingMmcs"));
    let own = own.and_then(|salt| salt.parse().ok()).unwrap_or(0);
    arguments
        .into_iter()
        .map(longest_named_salt)
        .fold(own, u32::max)
}
