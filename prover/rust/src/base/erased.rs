//! Downcasts a reference whose type has no `'static` bound, which `std::any::Any` would need.

use std::alloc::Layout;
use std::any::{Any, TypeId, type_name};
use std::fmt::Debug;
use std::marker::PhantomData;

/// A type that the caller chose.
#[derive(Clone, Copy)]
pub(crate) struct Type {
    /// The identity ignores lifetimes, so only types without lifetimes may be compared with it.
    id: TypeId,
    pub name: &'static str,
}

impl Type {
    pub(crate) fn of<T>() -> Self {
        Self {
            id: typeid::of::<T>(),
            name: type_name::<T>(),
        }
    }

    /// Compares two types, apart from their lifetimes.
    pub(crate) fn equals(self, other: Self) -> bool {
        self.id == other.id
    }

    pub(crate) fn is<T: 'static>(self) -> bool {
        self.id == TypeId::of::<T>()
    }
}

/// A shared reference and the type of its value.
#[derive(Clone, Copy)]
pub(crate) struct Erased<'a> {
    of: Type,
    layout: Layout,
    pointer: *const (),
    borrow: PhantomData<&'a ()>,
}

/// Gives access to the `Debug` text of a value if the value has one particular type.
pub(crate) type Show = for<'a> fn(&Erased<'a>) -> Option<&'a dyn Debug>;

impl<'a> Erased<'a> {
    pub(crate) fn new<T>(value: &'a T) -> Self {
        Self {
            of: Type::of::<T>(),
            layout: Layout::new::<T>(),
            pointer: std::ptr::from_ref(value).cast(),
            borrow: PhantomData,
        }
    }

    pub(crate) fn type_name(&self) -> &'static str {
        self.of.name
    }

    /// Returns the position of the value's type in a list of types without lifetimes, and its address.
    pub(crate) fn among(&self, types: &[TypeId]) -> Option<(usize, *const ())> {
        let index = types.iter().position(|&id| id == self.of.id)?;
        Some((index, self.pointer))
    }

    /// Reports whether the value has the size and the alignment of a `T`.
    pub(crate) fn has_layout_of<T>(&self) -> bool {
        self.layout == Layout::new::<T>()
    }

    /// Returns the reference if its value has the type `T`, which must have no lifetime argument.
    pub(crate) fn downcast<T: 'static>(&self) -> Option<&'a T> {
        if self.of.id != TypeId::of::<T>() {
            return None;
        }
        // SAFETY: The pointer was made from a `&'a T`. The comparison ignores lifetimes, but no
        // type that this crate recognises has a lifetime argument.
        Some(unsafe { &*(self.pointer as *const T) })
    }
}

/// The [`Show`] function of the type `T`.
pub(crate) fn show<'a, T: Debug + 'static>(value: &Erased<'a>) -> Option<&'a dyn Debug> {
    // `map` or `?` would compile more generic functions for each of many types.
    match value.downcast::<T>() {
        Some(value) => Some(value),
        None => None,
    }
}

/// Returns the value as a `U` if it has that type. `T` must have no lifetime argument.
pub(crate) fn cast<T: 'static, U>(value: T) -> Option<U> {
    Type::of::<U>().is::<T>().then(|| {
        // SAFETY: Both types are the same, because no type that this crate casts has a lifetime
        // argument. The original is not dropped.
        unsafe { std::mem::transmute_copy(&std::mem::ManuallyDrop::new(value)) }
    })
}

/// Is like `cast` for a value in a box.
pub(crate) fn unbox<U>(value: Box<dyn Any>) -> Option<U> {
    (Type::of::<U>().id == (*value).type_id()).then(|| {
        // SAFETY: The value is a `U`, because no type that this crate casts has a lifetime argument.
        *unsafe { Box::from_raw(Box::into_raw(value).cast::<U>()) }
    })
}

/// Reports whether two types have the same size and alignment.
pub(crate) const fn same_size<A, B>() -> bool {
    size_of::<A>() == size_of::<B>() && align_of::<A>() == align_of::<B>()
}
