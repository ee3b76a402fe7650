//! The weaknesses that let a prover prove a false statement, and what a key tolerates of them.

use super::flaw::{Flaw, refuse};
use super::{lookups, security};
use crate::base::weakness::Accepted;
use crate::format::definition::{Outline, Table};
use crate::format::scheme::Hashing;
use crate::{Error, Weakness};

/// The proven bits that `rpp-node verify` demands by default.
const DEFAULT_FLOOR: u32 = 100;

/// Returns the flaws that let a prover prove a false statement. Of the tables, it reads only the lookups and their nodes.
pub(crate) fn unsound(outline: &Outline<'_>, hashing: &Hashing, tables: &[Table]) -> Vec<Flaw> {
    let cap_height = hashing.cap_heights[0];
    let below_cap = outline.tables_below_cap(cap_height).map(|table| Flaw {
        weakness: Weakness::TableBelowCap,
        problem: format!(
            "table {table} is shorter than the Merkle cap with cap_height {cap_height}, so nothing binds its rows"
        ),
        remedy: "Lower the cap height, or pad the table.".into(),
    });
    let weak_hash = hashing.weakness.clone().map(|problem| Flaw {
        weakness: Weakness::WeakHash,
        problem,
        remedy: "Use Plonky3's default rounds and constants.".into(),
    });
    let lookups = lookups::flaws(outline, tables);
    below_cap.chain(weak_hash).chain(lookups).collect()
}

/// What the user tolerates in the circuit of a key.
pub(crate) struct Tolerance {
    pub accepted: Accepted,
    /// The least number of proven bits, unless it is the default.
    pub floor: Option<u32>,
}

impl Tolerance {
    /// Refuses a configuration that is known only from a stand-in that has had no trial, unless there is no floor.
    pub(crate) fn allow_untried_stand_in(&self) -> Result<(), Error> {
        if self.floor == Some(0) || self.accepted.contains(Weakness::LowSecurity) {
            return Ok(());
        }
        Err(Error::weak(
            Weakness::LowSecurity,
            "without an engine, nothing confirms that the configuration is as strong as its stand-in",
            "Use Prover::local, which tries the stand-in. Only a floor of 0 needs no trial.",
        ))
    }

    /// Refuses a circuit whose verifier could accept a false statement.
    ///
    /// The bits are those of the circuit without its named flaws, so accepting a flaw does not lower the floor.
    pub(crate) fn check(
        &self,
        outline: &Outline<'_>,
        hashing: &Hashing,
        tables: &[Table],
    ) -> Result<(), Error> {
        let mut flaws = unsound(outline, hashing, tables);
        let floor = self.floor.unwrap_or(DEFAULT_FLOOR);
        flaws.extend(security::below_floor(outline, tables, floor));
        refuse(flaws, self.accepted)
    }
}
