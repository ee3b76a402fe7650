//! The weaknesses that let a prover prove a false statement, and what a key tolerates of them.

use super::flaw::{Flaw, refuse};
use super::{lookups, repair, security};
use crate::base::weakness::Accepted;
use crate::format::definition::{Outline, Table};
use crate::format::scheme::Hashing;
use crate::{Error, Weakness};

/// The proven bits that `rpp-node verify` demands by default.
const DEFAULT_FLOOR: u32 = 100;

/// Returns the flaws that let a prover prove a false statement. Of the tables, it reads only the lookups and their nodes.
pub(crate) fn unsound(outline: &Outline<'_>, hashing: &Hashing, tables: &[Table]) -> Vec<Flaw> {
    let below_cap = below_cap(outline, hashing).into_iter();
    let weak_hash = hashing.weakness.clone().map(|problem| Flaw {
        weakness: Weakness::WeakHash,
        problem,
        remedy: "Use Plonky3's default rounds and constants.".into(),
        obstacle: None,
    });
    let lookups = lookups::flaws(outline, tables);
    below_cap.chain(weak_hash).chain(lookups).collect()
}

/// Returns a flaw for each table that the Merkle cap does not bind.
pub(crate) fn below_cap(outline: &Outline<'_>, hashing: &Hashing) -> Vec<Flaw> {
    let (cap_height, hides) = (hashing.cap_heights[0], outline.parameters.hiding.is_some());
    if hashing.lowers_cap {
        return Vec::new();
    }
    let flaw = |table: usize| Flaw {
        weakness: Weakness::TableBelowCap,
        problem: format!(
            "table {table} is shorter than the Merkle cap with cap_height {cap_height}, so nothing binds its rows"
        ),
        remedy: outline.cap_remedy(cap_height),
        // The engine's masks depend on preprocessed columns only through their commitment.
        obstacle: (hides && outline.shapes[table].preprocessed_width > 0)
            .then_some("two hiding proofs could then share their masks"),
    };
    let mut flaws = Vec::from_iter(outline.tables_below_cap(cap_height).map(flaw));
    flaws.sort_by_key(|flaw| flaw.obstacle.is_none());
    flaws
}

/// Returns a flaw if the circuit has fewer proven bits than the floor.
fn below_floor(outline: &Outline<'_>, tables: &[Table], floor: u32) -> Option<Flaw> {
    let bits = security::proven_bits(outline, tables);
    let rounded_down = (bits * 100.0).floor() / 100.0;
    (bits < f64::from(floor)).then(|| Flaw {
        weakness: Weakness::LowSecurity,
        problem: format!("{rounded_down:.2} proven bits are below the security floor of {floor}"),
        remedy: repair::remedy(outline, tables, floor.into()),
        obstacle: None,
    })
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
            None,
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
        in_cluster: bool,
    ) -> Result<(), Error> {
        let mut flaws = unsound(outline, hashing, tables);
        let floor = self.floor.unwrap_or(DEFAULT_FLOOR);
        flaws.extend(below_floor(outline, tables, floor));
        refuse(flaws, self.accepted, in_cluster)
    }
}
