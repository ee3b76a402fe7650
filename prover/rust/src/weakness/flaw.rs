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
    /// The reason for which the flaw cannot be accepted, if there is one.
    pub obstacle: Option<&'static str>,
}

impl Flaw {
    fn into_error(self, in_cluster: bool) -> Error {
        let obstacle = self.obstacle(in_cluster);
        Error::weak(self.weakness, &self.problem, &self.remedy, obstacle)
    }

    fn obstacle(&self, in_cluster: bool) -> Option<&'static str> {
        use Weakness::{FewCodewords, ShortTable, TableBelowCap};
        let cluster_refuses = matches!(self.weakness, ShortTable | FewCodewords | TableBelowCap);
        let of_cluster = (in_cluster && cluster_refuses).then_some("a cluster makes no such proof");
        self.obstacle.or(of_cluster)
    }
}

/// Returns the error of the first flaw that the user has not accepted, or that cannot be accepted.
pub(crate) fn refuse(flaws: Vec<Flaw>, accepted: Accepted, in_cluster: bool) -> Result<(), Error> {
    let is_refused =
        |flaw: &Flaw| !accepted.contains(flaw.weakness) || flaw.obstacle(in_cluster).is_some();
    let refused = flaws.into_iter().find(is_refused);
    refused.map_or(Ok(()), |flaw| Err(flaw.into_error(in_cluster)))
}
