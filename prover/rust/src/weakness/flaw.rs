//! One occurrence of a weakness.

use crate::base::weakness::Accepted;
use crate::{Error, Weakness};

/// One occurrence of a weakness.
#[derive(Clone, Debug)]
pub(crate) struct Flaw {
    pub weakness: Weakness,
    /// The place and the cause.
    pub problem: String,
    /// A sentence that says how to remove the flaw.
    pub remedy: String,
}

impl From<Flaw> for Error {
    fn from(flaw: Flaw) -> Self {
        Self::weak(flaw.weakness, &flaw.problem, &flaw.remedy)
    }
}

/// Returns the error of the first flaw that the user has not accepted.
pub(crate) fn refuse(flaws: Vec<Flaw>, accepted: Accepted) -> Result<(), Error> {
    let mut flaws = flaws.into_iter();
    let refused = flaws.find(|flaw| !accepted.contains(flaw.weakness));
    refused.map_or(Ok(()), |flaw| Err(flaw.into()))
}
