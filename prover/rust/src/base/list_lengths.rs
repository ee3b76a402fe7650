//! Finds the lengths of the lists in a value whose type the crate does not know.

use std::collections::BTreeMap;
use std::fmt::{Display, Error, Result};

use serde::ser::{Impossible, SerializeSeq, SerializeStruct, SerializeTuple};
use serde::{Serialize, Serializer};

/// The length of each list under its path, such as `.field.0[]` for the first element of the list
/// in the first part of a tuple. Only the first element of each list is visited.
pub(crate) type Lengths = BTreeMap<String, usize>;

/// Returns the lengths of the lists in a value. Lists within maps and enums are left out.
pub(crate) fn of(value: &impl Serialize) -> Lengths {
    let mut lengths = Lengths::new();
    visit(value, String::new(), &mut lengths);
    lengths
}

fn visit<T: Serialize + ?Sized>(value: &T, path: String, lengths: &mut Lengths) {
    // An error only ends the visit of a part that is left out.
    let _ = value.serialize(Visitor {
        path,
        lengths,
        parts: 0,
    });
}

struct Visitor<'a> {
    path: String,
    lengths: &'a mut Lengths,
    /// The number of elements that this list or tuple has had so far.
    parts: usize,
}

/// Implements the methods for values that are left out.
macro_rules! leave_out {
    ($($method:ident($($argument:ty),*) -> $output:ty;)*) => {
        $(fn $method(self, $(_: $argument),*) -> std::result::Result<$output, Error> {
            Err(Error)
        })*
    };
}

type Name = &'static str;
type LeftOut = Impossible<(), Error>;

impl Serializer for Visitor<'_> {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeStruct = Self;
    type SerializeTupleStruct = LeftOut;
    type SerializeTupleVariant = LeftOut;
    type SerializeStructVariant = LeftOut;
    type SerializeMap = LeftOut;

    leave_out! {
        serialize_bool(bool) -> ();
        serialize_i8(i8) -> ();
        serialize_i16(i16) -> ();
        serialize_i32(i32) -> ();
        serialize_i64(i64) -> ();
        serialize_u8(u8) -> ();
        serialize_u16(u16) -> ();
        serialize_u32(u32) -> ();
        serialize_u64(u64) -> ();
        serialize_f32(f32) -> ();
        serialize_f64(f64) -> ();
        serialize_char(char) -> ();
        serialize_str(&str) -> ();
        serialize_bytes(&[u8]) -> ();
        serialize_none() -> ();
        serialize_unit() -> ();
        serialize_unit_struct(Name) -> ();
        serialize_unit_variant(Name, u32, Name) -> ();
        serialize_tuple_struct(Name, usize) -> LeftOut;
        serialize_tuple_variant(Name, u32, Name, usize) -> LeftOut;
        serialize_struct_variant(Name, u32, Name, usize) -> LeftOut;
        serialize_map(Option<usize>) -> LeftOut;
    }

    fn collect_str<T: Display + ?Sized>(self, _: &T) -> Result {
        Err(Error)
    }

    fn serialize_newtype_variant<T>(self, _: Name, _: u32, _: Name, _: &T) -> Result
    where
        T: Serialize + ?Sized,
    {
        Err(Error)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result {
        value.serialize(self)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: Name, value: &T) -> Result {
        value.serialize(self)
    }

    fn serialize_seq(self, _: Option<usize>) -> std::result::Result<Self, Error> {
        Ok(self)
    }

    fn serialize_tuple(self, _: usize) -> std::result::Result<Self, Error> {
        Ok(self)
    }

    fn serialize_struct(self, _: Name, _: usize) -> std::result::Result<Self, Error> {
        Ok(self)
    }
}

impl SerializeSeq for Visitor<'_> {
    type Ok = ();
    type Error = Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result {
        if self.parts == 0 {
            visit(value, format!("{}[]", self.path), self.lengths);
        }
        self.parts += 1;
        Ok(())
    }

    fn end(self) -> Result {
        self.lengths.insert(self.path, self.parts);
        Ok(())
    }
}

impl SerializeTuple for Visitor<'_> {
    type Ok = ();
    type Error = Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result {
        visit(value, format!("{}.{}", self.path, self.parts), self.lengths);
        self.parts += 1;
        Ok(())
    }

    fn end(self) -> Result {
        Ok(())
    }
}

impl SerializeStruct for Visitor<'_> {
    type Ok = ();
    type Error = Error;

    fn serialize_field<T: Serialize + ?Sized>(&mut self, name: Name, value: &T) -> Result {
        visit(value, format!("{}.{name}", self.path), self.lengths);
        Ok(())
    }

    fn end(self) -> Result {
        Ok(())
    }
}
