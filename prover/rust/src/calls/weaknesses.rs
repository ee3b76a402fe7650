//! Applies the rules about weaknesses to a call that makes a proof.

use crate::Error;
use crate::base::checksum::checksum;
use crate::base::warning;
use crate::base::weakness::Accepted;
use crate::export::call::Call;
use crate::format::definition::Outline;
use crate::weakness::{below_cap, leaks, refuse, unsound};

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

/// Returns the outline of a call, unless the engine lacks its format, or the call breaks a rule of hiding.
pub(super) fn checked_outline(
    call: &dyn Call,
    accepted: Accepted,
    in_cluster: bool,
) -> Result<Outline<'_>, Error> {
    let outline = call.outline()?;
    // A single table is never below the cap, so its call need not read the hashing here.
    let hashing = (outline.shapes.len() > 1)
        .then(|| call.hashing())
        .transpose()?;
    if let Some(hashing) = &hashing {
        outline.check_format(hashing)?;
    }
    if outline.parameters.hiding.is_none() {
        return Ok(outline);
    }
    if outline.parameters.log_blowup == 0 {
        return Err(Error::unsupported(
            "hiding with a log_blowup of 0 is not supported",
        ));
    }
    let mut flaws = leaks(&outline);
    let unbound = hashing
        .iter()
        .flat_map(|hashing| below_cap(&outline, hashing));
    flaws.extend(unbound.filter(|flaw| flaw.obstacle.is_some()));
    refuse(flaws, accepted, in_cluster)?;
    Ok(outline)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::calls::check::placeholder;
    use crate::format::definition::Shape;
    use crate::format::prime::Prime;

    #[test]
    fn a_lowered_cap_is_another_format_instead_of_a_weakness() {
        let cause = Error::unsupported("");
        let (parameters, mut hashing) =
            placeholder(Prime::KoalaBear, false, &["not-checked"], cause).unwrap();
        let shape = |log_height| Shape {
            log_height,
            width: 1,
            preprocessed_width: 0,
            messages: 0,
            opens_next: false,
            rows: &[],
            public_values: Vec::new(),
        };
        let shapes = vec![shape(5), shape(1)];
        let outline = Outline { parameters, shapes };
        for (cap_height, lowers_cap) in [(2, false), (2, true), (3, false), (3, true)] {
            (hashing.cap_heights[0], hashing.lowers_cap) = (cap_height, lowers_cap);
            let is_weak = !below_cap(&outline, &hashing).is_empty();
            assert_eq!(is_weak, cap_height == 3 && !lowers_cap);
            assert_eq!(
                outline.check_format(&hashing).is_err(),
                cap_height == 3 && lowers_cap
            );
        }
    }
}
