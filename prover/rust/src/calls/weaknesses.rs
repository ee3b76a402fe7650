//! Applies the rules about weaknesses to a call that makes a proof.

use crate::Error;
use crate::base::checksum::checksum;
use crate::base::warning;
use crate::base::weakness::Accepted;
use crate::export::call::Call;
use crate::format::definition::Outline;
use crate::weakness::{leaks, refuse, unsound};

/// Warns of each weakness that can prove a false statement. Such a call is proved, because it verifies nobody
/// else's proof. A key has refused these weaknesses in its set-up.
pub(super) fn warn(call: &dyn Call, accepted: Accepted) {
    if call.reading().key().is_some() {
        return;
    }
    let (Ok(outline), Ok(hashing)) = (call.outline(), call.hashing()) else {
        return;
    };
    for flaw in unsound(&outline, &hashing, &call.lookups()) {
        if !accepted.contains(flaw.weakness) {
            let widths = Vec::from_iter(outline.shapes.iter().map(|shape| shape.width));
            let message = format!(
                "a false statement could have a valid proof: {} ({}). {}",
                flaw.problem, flaw.weakness, flaw.remedy
            );
            warning::once_for_circuit(checksum(&widths), &message);
        }
    }
}

/// Returns the outline of a call, unless the call breaks a rule of hiding.
pub(super) fn checked_outline(call: &dyn Call, accepted: Accepted) -> Result<Outline<'_>, Error> {
    let outline = call.outline()?;
    let parameters = &outline.parameters;
    let Some(hiding) = parameters.hiding else {
        return Ok(outline);
    };
    if parameters.log_blowup == 0 {
        return Err(Error::unsupported(
            "hiding with a log_blowup of 0 is not supported",
        ));
    }
    refuse(leaks(&outline), accepted)?;
    if hiding.random_codewords == 0 {
        // A definition without random codewords is that of a circuit that does not hide.
        return Err(Error::unsupported(
            "hiding without random codewords is not supported",
        ));
    }
    check_bound_columns(&outline, call.hashing()?.cap_heights[0])?;
    Ok(outline)
}

/// Refuses preprocessed columns below the Merkle cap. The engine's masks depend on such columns only through their commitment.
fn check_bound_columns(outline: &Outline<'_>, cap_height: u32) -> Result<(), Error> {
    let mut below_cap = outline.tables_below_cap(cap_height);
    match below_cap.find(|&table| outline.shapes[table].preprocessed_width > 0) {
        None => Ok(()),
        Some(table) => Err(Error::Invalid {
            reason: format!(
                "table {table} is shorter than the Merkle cap with cap_height {cap_height}, so nothing binds \
                 its preprocessed columns, and two proofs could share masks"
            ),
            remedy: "Lower the cap height, or pad the table.".into(),
        }),
    }
}
