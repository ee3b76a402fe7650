//! The saved form of a key, as `docs/formats/handle.md` of rpp-node specifies it.

use std::hash::Hasher;

use super::{Cursor, Put};
use crate::Error;

const MAGIC: &[u8] = b"RPPHNDL";
/// Version 2 adds the checksum of the periodic values. A key without such values has version 1.
const MAX_VERSION: u8 = 2;

/// What a light set-up keeps. The last five fields are checksums of its inputs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Record {
    /// 6, 7 or 8, for the encoding of the commitment. Plonky3 0.9 has that of 0.8.
    pub release: u32,
    /// The logarithm of each table's height, including the doubling by a hiding configuration.
    pub degree_bits: Vec<usize>,
    /// Upstream's encoding of the commitment, or nothing if no table has preprocessed columns.
    pub commitment: Vec<u8>,
    pub scheme: u64,
    pub circuit: u64,
    pub salts: u64,
    pub values: u64,
    /// This is `None` if the circuit has no periodic columns, or if version 1 has not recorded them.
    pub periodic: Option<u64>,
}

/// Returns a number that tells lists of byte strings apart in every process, unless an adversary chose them.
pub(crate) fn lasting_checksum(parts: impl IntoIterator<Item = impl AsRef<[u8]>>) -> u64 {
    let mut hasher = twox_hash::XxHash64::with_seed(0);
    for part in parts {
        hasher.write(&(part.as_ref().len() as u64).to_le_bytes());
        hasher.write(part.as_ref());
    }
    hasher.finish()
}

impl Record {
    pub(crate) fn encode(&self) -> Vec<u8> {
        let version = if self.periodic.is_some() { 2 } else { 1 };
        let mut out = [MAGIC, &[version]].concat();
        out.word(self.release);
        out.list(&self.degree_bits, |out, &bits| out.size(bits));
        out.bytes(&self.commitment);
        let checksums = [self.scheme, self.circuit, self.salts, self.values];
        let checksums = checksums.into_iter().chain(self.periodic);
        out.extend(checksums.flat_map(u64::to_le_bytes));
        out.extend(lasting_checksum([&out]).to_le_bytes());
        out
    }

    pub(crate) fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let refusal = |reason: &str| Error::DamagedKey {
            reason: reason.into(),
        };
        match bytes.strip_prefix(MAGIC) {
            None => Err(refusal("these bytes are not a saved key")),
            Some([version, ..]) if !(1..=MAX_VERSION).contains(version) => Err(refusal(&format!(
                "the saved key has version {version}, but this crate reads versions 1 to {MAX_VERSION}"
            ))),
            Some(_) => Self::read(bytes).ok_or_else(|| refusal("the saved key is damaged")),
        }
    }

    fn read(bytes: &[u8]) -> Option<Self> {
        let (contents, checksum) = bytes.split_last_chunk()?;
        (lasting_checksum([contents]) == u64::from_le_bytes(*checksum)).then_some(())?;
        let (&version, fields) = contents.get(MAGIC.len()..)?.split_first()?;
        let mut cursor = Cursor(fields);
        let (release, tables) = (cursor.word()?, cursor.word()?);
        let degree_bits = (0..tables).map(|_| Some(cursor.word()? as usize));
        let record = Self {
            release,
            degree_bits: degree_bits.collect::<Option<_>>()?,
            commitment: cursor.bytes()?.to_vec(),
            scheme: cursor.long()?,
            circuit: cursor.long()?,
            salts: cursor.long()?,
            values: cursor.long()?,
            periodic: match version {
                1 => None,
                _ => Some(cursor.long()?),
            },
        };
        cursor.0.is_empty().then_some(record)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GOLDEN: &[u8] = include_bytes!("../../tests/data/v1.handle");

    #[test]
    fn a_saved_key_is_read_only_when_it_is_whole() {
        let record = Record::decode(GOLDEN).unwrap();
        assert_eq!((record.release, &record.degree_bits[..]), (8, &[6][..]));
        assert_eq!(record.encode(), GOLDEN);
        for place in 0..GOLDEN.len() {
            let mut changed = GOLDEN.to_vec();
            changed[place] ^= 2;
            let reason = Record::decode(&changed).unwrap_err().to_string();
            let cause = match place {
                0..7 => "not a saved key",
                7 => "has version 3",
                _ => "damaged",
            };
            assert!(reason.contains(cause), "byte {place}: {reason}");
            assert!(Record::decode(&GOLDEN[..place]).is_err());
        }
        assert!(Record::decode(&[GOLDEN, b"\n"].concat()).is_err());
    }
}
