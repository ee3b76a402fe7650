//! Collects the commitment that the engine sends in pieces, and feeds it to upstream's types.
//!
//! The fields of upstream's Merkle tree are private, and only its `Deserialize` sets them without hashing.

use std::marker::PhantomData;

use serde::de::value::{Error as Malformed, SeqDeserializer};
use serde::de::{self, DeserializeSeed, Deserializer, IntoDeserializer, SeqAccess, Visitor};
use serde::{Deserialize, forward_to_deserialize_any};

/// The size of a digest in every supported tree.
pub(crate) const DIGEST_BYTES: usize = 32;

/// A part is freed block by block while its items are built, so it is never in memory twice. Allocators
/// return blocks of this size to the system. It is a multiple of the size of every item.
const BLOCK_BYTES: usize = if cfg!(test) { 64 } else { 32 << 20 };

/// A list of field elements or of digests, as little-endian bytes.
pub(crate) struct Part {
    /// A block is empty until its first piece arrives.
    blocks: Vec<Vec<u8>>,
    len: usize,
    item_bytes: usize,
    missing: usize,
}

impl Part {
    /// Returns a part that has received nothing yet, unless its size overflows.
    pub(crate) fn new(items: usize, item_bytes: usize) -> Option<Self> {
        let len = items.checked_mul(item_bytes)?;
        Some(Self {
            blocks: Vec::new(),
            len,
            item_bytes,
            missing: len,
        })
    }

    /// Stores a piece, unless it lies outside the part or exceeds what is missing.
    pub(crate) fn write(&mut self, mut offset: usize, mut piece: &[u8]) -> Option<()> {
        (piece.len() <= self.len.checked_sub(offset)?).then_some(())?;
        self.missing = self.missing.checked_sub(piece.len())?;
        (self.blocks).resize_with(self.len.div_ceil(BLOCK_BYTES), Vec::new);
        while !piece.is_empty() {
            let (index, start) = (offset / BLOCK_BYTES, offset % BLOCK_BYTES);
            let block = &mut self.blocks[index];
            if block.is_empty() {
                *block = vec![0; BLOCK_BYTES.min(self.len - index * BLOCK_BYTES)];
            }
            let (head, rest) = piece.split_at(piece.len().min(block.len() - start));
            block[start..start + head.len()].copy_from_slice(head);
            (offset, piece) = (offset + head.len(), rest);
        }
        Some(())
    }
}

/// A value in serde's data model. A struct is the list of its fields.
pub(crate) enum Value {
    List(Vec<Value>),
    Part(Part),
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
            Self::Part(part) if part.missing > 0 || part.blocks.iter().any(Vec::is_empty) => {
                Err(de::Error::custom("a piece is missing"))
            }
            Self::Part(part) => visitor.visit_seq(Items {
                blocks: part.blocks.into_iter(),
                block: Vec::new(),
                position: 0,
                item_bytes: part.item_bytes,
            }),
            Self::Size(size) => visitor.visit_u64(size as u64),
            Self::Unit => visitor.visit_unit(),
        }
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit
        unit_struct newtype_struct seq tuple tuple_struct map struct enum identifier ignored_any
    }
}

/// The unread items of a part.
struct Items {
    blocks: std::vec::IntoIter<Vec<u8>>,
    block: Vec<u8>,
    position: usize,
    item_bytes: usize,
}

impl Items {
    /// Frees the current block and takes the next block. Returns whether there is a next block.
    #[cold]
    #[inline(never)]
    fn advance(&mut self) -> bool {
        self.block = self.blocks.next().unwrap_or_default();
        self.position = 0;
        !self.block.is_empty()
    }
}

impl<'de> SeqAccess<'de> for Items {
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
        if self.position == self.block.len() && !self.advance() {
            return Ok(None);
        }
        let mut item = Item(&self.block[self.position..][..self.item_bytes]);
        self.position += self.item_bytes;
        let value = seed.deserialize(&mut item)?;
        match item.0 {
            [] => Ok(Some(value)),
            _ => Err(unknown_item()),
        }
    }
}

/// The unread bytes of one item. Depending on the release, an element asks for an integer or for its bytes.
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
    de::Error::custom("an element or a digest has an unknown encoding")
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

    fn part(pieces: &[std::ops::Range<usize>]) -> Value {
        let bytes = Vec::from_iter((0..50u32).flat_map(u32::to_le_bytes));
        let mut part = Part::new(50, 4).unwrap();
        for piece in pieces {
            part.write(piece.start, &bytes[piece.clone()]).unwrap();
        }
        Value::Part(part)
    }

    #[test]
    fn pieces_may_arrive_in_any_order_and_span_blocks() {
        let whole = || part(&[131..200, 0..7, 7..131]);
        assert_eq!(Vec::<u32>::deserialize(whole()), Ok(Vec::from_iter(0..50)));
        let bytes = Vec::<[u8; 4]>::deserialize(whole()).unwrap();
        assert_eq!(bytes[49], [49, 0, 0, 0]);
        assert!(Vec::<u8>::deserialize(whole()).is_err());
        assert!(Vec::<u64>::deserialize(whole()).is_err());
    }

    #[test]
    fn missing_and_surplus_pieces_are_refused() {
        assert!(Vec::<u32>::deserialize(part(&[0..100, 101..200])).is_err());
        assert!(Vec::<u32>::deserialize(part(&[0..100, 0..100])).is_err());
        let mut part = Part::new(2, 4).unwrap();
        assert_eq!(part.write(5, &[0; 4]), None);
        assert_eq!(part.write(usize::MAX, &[]), None);
        assert_eq!(part.write(0, &[0; 8]), Some(()));
        assert_eq!(part.write(0, &[0]), None);
        assert!(Part::new(usize::MAX, 4).is_none());
    }
}
