//! The rules under which the masks and the salts of a hiding proof suffice.

use super::flaw::Flaw;
use crate::Weakness;
use crate::format::definition::Outline;
use crate::format::scheme::Parameters;

/// An attacker could search a salt with fewer bits.
const MIN_SALT_BITS: u32 = 124;

/// Salts of so many elements are long enough in every field, and the crate reads them without the feature `any-salt`.
const USUAL_SALT: u32 = 4;

/// Returns the height at which a table's random rows outnumber the values that a proof reveals of a column.
pub(crate) fn least_hiding_rows(parameters: &Parameters, opens_next: bool) -> u64 {
    let points = 1 + u64::from(opens_next);
    2 * (u64::from(parameters.queries) + u64::from(parameters.degree) * points)
}

/// Returns the flaws that can leak the witness of a hiding proof.
pub(crate) fn leaks(outline: &Outline<'_>) -> Vec<Flaw> {
    let (parameters, mut flaws) = (&outline.parameters, Vec::new());
    let Some(hiding) = parameters.hiding else {
        return flaws;
    };

    let obstacle = (parameters.format > 7).then_some("Plonky3's verifier rejects such a proof");
    let (codewords, degree) = (hiding.random_codewords, parameters.degree);
    if codewords < degree {
        flaws.push(Flaw {
            weakness: Weakness::FewCodewords,
            problem: format!(
                "hiding FRI has {codewords} random codewords, \
                 but an extension of degree {degree} needs at least {degree}"
            ),
            remedy: format!("Give HidingFriPcs {degree} random codewords."),
            obstacle: obstacle.or((codewords == 0).then_some("the prover needs at least one")),
        });
    }

    let queries = parameters.queries;
    for (table, shape) in outline.shapes.iter().enumerate() {
        let rows = 1u64 << shape.log_height;
        let least = least_hiding_rows(parameters, shape.opens_next);
        if rows < least {
            flaws.push(Flaw {
                weakness: Weakness::ShortTable,
                problem: format!(
                    "table {table} has {rows} rows, but {queries} queries need at least {least} to hide it"
                ),
                remedy: format!("Pad the table to {} rows.", least.next_power_of_two()),
                obstacle,
            });
        }
    }

    let element_bits = (parameters.prime as u64).ilog2() + 1;
    let (salt, least) = (hiding.salt, MIN_SALT_BITS.div_ceil(element_bits));
    if salt < least {
        flaws.push(Flaw {
            weakness: Weakness::ShortSalt,
            problem: format!(
                "the Merkle trees have salts of {salt} elements, \
                 so an attacker can test guesses against the hashes of unopened rows"
            ),
            remedy: format!("Use MerkleTreeHidingMmcs with salts of {USUAL_SALT} elements."),
            obstacle: None,
        });
    }
    flaws
}
