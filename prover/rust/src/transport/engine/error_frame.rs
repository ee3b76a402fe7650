//! Decodes the engine's errors.

use crate::format::Cursor;
use crate::{Error, Weakness};

/// The fields of the engine's frames.
impl Cursor<'_> {
    fn position(&mut self) -> Option<Option<usize>> {
        self.word()
            .map(|word| (word != u32::MAX).then_some(word as usize))
    }

    pub(super) fn string(&mut self) -> Option<String> {
        Some(String::from_utf8_lossy(self.bytes()?).into_owned())
    }
}

pub(super) fn decode_error(frame: &[u8]) -> Option<Error> {
    let mut cursor = Cursor(frame);
    let class = cursor.word()?;
    let (code, message, remedy) = (cursor.string()?, cursor.string()?, cursor.string()?);
    let (table, row, constraint) = (cursor.position()?, cursor.position()?, cursor.position()?);
    let (has_bus, bus) = (cursor.word()? == 1, cursor.string()?);

    let reason = format!("{} ({code})", message.trim_end_matches('.'));
    Some(match class {
        1 => Error::Unsupported { reason, remedy },
        2 => Error::Unsatisfied {
            table,
            row,
            constraint,
            bus: has_bus.then_some(bus),
            reason,
            remedy,
        },
        3 => Error::TooLarge { reason, remedy },
        4 => Error::Invalid { reason, remedy },
        6 => Error::Unavailable { reason, remedy },
        7 if code == "C425-deadline" => Error::TimedOut { reason },
        7 => Error::Refused { reason, remedy },
        8 => match Weakness::named(&cursor.string()?) {
            Some(weakness) => Error::Weak {
                weakness,
                reason,
                remedy,
            },
            None => Error::Refused { reason, remedy },
        },
        9 => Error::Identity { reason, remedy },
        10 => Error::NoJob { reason },
        11 => Error::Cancelled { reason },
        12 => Error::TracesLost { reason },
        _ => Error::engine(reason),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::Put;

    #[test]
    fn an_error_frame_is_decoded_only_when_it_is_whole() {
        let mut frame = Vec::new();
        frame.word(2);
        for text in ["E101-constraint", "row 7 fails", "Correct it."] {
            frame.bytes(text.as_bytes());
        }
        for word in [1, 7, u32::MAX, 0, 0] {
            frame.word(word);
        }
        let reason = "row 7 fails (E101-constraint)".into();
        assert_eq!(
            decode_error(&frame),
            Some(Error::Unsatisfied {
                table: Some(1),
                row: Some(7),
                constraint: None,
                bus: None,
                reason,
                remedy: "Correct it.".into()
            })
        );
        assert!((0..frame.len()).all(|len| decode_error(&frame[..len]).is_none()));
    }
}
