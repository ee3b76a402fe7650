//! Receives the commitment that the engine sends in pieces, and feeds its digests to upstream's `Deserialize`.

use std::io::{self, ErrorKind, Read};
use std::marker::PhantomData;

use serde::de::value::{Error as Malformed, SeqDeserializer};
use serde::de::{self, DeserializeSeed, Deserializer, IntoDeserializer, SeqAccess, Visitor};
use serde::{Deserialize, forward_to_deserialize_any};

/// The size of a digest in every supported tree.
pub(crate) const DIGEST_BYTES: usize = 32;

/// Reads the contents of a piece frame, which have the given length.
pub(crate) type ReadPiece<'a> = dyn Fn(&mut dyn Read, usize) -> io::Result<()> + 'a;

/// What the engine asks during a light set-up.
pub(crate) enum Question {
    /// The weights for the sums of the tallest extensions' rows.
    Weights,
    /// The sampled leaves from the leaf `first` on, apart from those in earlier answers.
    Sample { first: usize },
}

/// Returns the contents of the frame that answers a question, unless the question is invalid.
pub(crate) type Answer<'a> = dyn Fn(Question) -> Option<Vec<u8>> + 'a;

/// Reads the start of a piece frame with `len` bytes, and returns the part, the offset and the length of its data.
pub(crate) fn read_place(stream: &mut dyn Read, len: usize) -> io::Result<(usize, usize, usize)> {
    let mut header = [0; 12];
    let len = len
        .checked_sub(header.len())
        .ok_or(ErrorKind::InvalidData)?;
    stream.read_exact(&mut header)?;
    let [a, b, c, d, offset @ ..] = header;
    let offset = usize::try_from(u64::from_le_bytes(offset)).unwrap_or(usize::MAX);
    Ok((u32::from_le_bytes([a, b, c, d]) as usize, offset, len))
}

/// Returns the place of a piece, unless the piece lies outside its part.
pub(crate) fn place(part: Option<&mut [u8]>, offset: usize, len: usize) -> io::Result<&mut [u8]> {
    let place = part.and_then(|part| part.get_mut(offset..)?.get_mut(..len));
    Ok(place.ok_or(ErrorKind::InvalidData)?)
}

/// Reads the contents of a piece frame, which have `len` bytes, straight into their part.
pub(crate) fn read_piece(
    parts: &mut [&mut [u8]],
    stream: &mut dyn Read,
    len: usize,
) -> io::Result<()> {
    let (part, offset, len) = read_place(stream, len)?;
    stream.read_exact(place(
        parts.get_mut(part).map(|part| &mut **part),
        offset,
        len,
    )?)
}

/// A value in serde's data model. A struct is the list of its fields.
pub(crate) enum Value {
    List(Vec<Value>),
    Digests(Vec<u8>),
    Size(usize),
    Unit,
}

impl IntoDeserializer<'_> for Value {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

impl<'de> Deserializer<'de> for Value {
    type Error = Malformed;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Malformed> {
        match self {
            Self::List(list) => SeqDeserializer::new(list.into_iter()).deserialize_any(visitor),
            Self::Digests(bytes) => visitor.visit_seq(Items(&bytes)),
            Self::Size(size) => visitor.visit_u64(size as u64),
            Self::Unit => visitor.visit_unit(),
        }
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit
        unit_struct newtype_struct seq tuple tuple_struct map struct enum identifier ignored_any
    }
}

/// The unread digests of a level.
struct Items<'a>(&'a [u8]);

impl<'de> SeqAccess<'de> for Items<'_> {
    type Error = Malformed;

    // A call for each element would take longer than the element's decoding.
    #[inline(always)]
    fn next_element<T: Deserialize<'de>>(&mut self) -> Result<Option<T>, Malformed> {
        self.next_element_seed(PhantomData)
    }

    #[inline(always)]
    fn next_element_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, Malformed> {
        let Some(mut item) = self.0.split_off(..DIGEST_BYTES).map(Item) else {
            return Ok(None);
        };
        let value = seed.deserialize(&mut item)?;
        match item.0 {
            [] => Ok(Some(value)),
            _ => Err(unknown_item()),
        }
    }
}

/// The unread bytes of one digest. Depending on the release, an element asks for an integer or for its bytes.
struct Item<'a>(&'a [u8]);

impl Item<'_> {
    #[inline]
    fn take<const N: usize>(&mut self) -> Result<[u8; N], Malformed> {
        let (bytes, rest) = self.0.split_first_chunk().ok_or_else(unknown_item)?;
        self.0 = rest;
        Ok(*bytes)
    }
}

#[cold]
fn unknown_item() -> Malformed {
    de::Error::custom("a digest has an unknown encoding")
}

impl<'de> Deserializer<'de> for &mut Item<'_> {
    type Error = Malformed;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Malformed> {
        Err(unknown_item())
    }

    #[inline]
    fn deserialize_u8<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Malformed> {
        visitor.visit_u8(u8::from_le_bytes(self.take()?))
    }

    #[inline]
    fn deserialize_u32<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Malformed> {
        visitor.visit_u32(u32::from_le_bytes(self.take()?))
    }

    #[inline]
    fn deserialize_u64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Malformed> {
        visitor.visit_u64(u64::from_le_bytes(self.take()?))
    }

    #[inline]
    fn deserialize_tuple<V: Visitor<'de>>(
        self,
        _: usize,
        visitor: V,
    ) -> Result<V::Value, Malformed> {
        visitor.visit_seq(self)
    }

    #[inline]
    fn is_human_readable(&self) -> bool {
        false
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u16 f32 f64 char str string bytes byte_buf option unit
        unit_struct newtype_struct seq tuple_struct map struct enum identifier ignored_any
    }
}

// An array asks for exactly as many elements as it has.
impl<'de> SeqAccess<'de> for Item<'_> {
    type Error = Malformed;

    #[inline]
    fn next_element_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, Malformed> {
        seed.deserialize(self).map(Some)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_digest_must_take_exactly_its_bytes() {
        let level = || Value::Digests((0..16u32).flat_map(u32::to_le_bytes).collect());
        let words = Vec::<[u32; 8]>::deserialize(level()).unwrap();
        assert_eq!(words.as_flattened(), Vec::from_iter(0..16));
        let bytes = Vec::<[[u8; 4]; 8]>::deserialize(level()).unwrap();
        assert_eq!(bytes[1][7], [15, 0, 0, 0]);
        assert!(Vec::<[u32; 7]>::deserialize(level()).is_err());
        assert!(Vec::<[u64; 5]>::deserialize(level()).is_err());
    }

    #[test]
    fn pieces_may_arrive_in_any_order_but_only_inside_their_part() {
        let mut second = [0; 4];
        let mut send = |part: u32, offset: u64, piece: &[u8]| {
            let frame = [&part.to_le_bytes()[..], &offset.to_le_bytes(), piece].concat();
            read_piece(&mut [&mut [], &mut second], &mut &frame[..], frame.len()).is_ok()
        };
        assert!(send(1, 1, &[2, 3, 4]) && send(1, 0, &[1]));
        assert!(!send(1, 3, &[9, 9]) && !send(1, u64::MAX, &[]) && !send(2, 0, &[]));
        assert_eq!(second, [1, 2, 3, 4]);
        assert!(read_piece(&mut [&mut []], &mut &[0; 12][..], 11).is_err());
    }
}
