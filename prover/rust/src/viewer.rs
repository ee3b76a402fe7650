//! Gives access to the `Debug` text of a value whose type has no `Debug` bound.

use std::any::TypeId;
use std::fmt::Debug;
use std::mem::offset_of;

use crate::Error;
use crate::debug_text::Hidden;

/// Checks that the compiler lays out a struct in the same way when an argument gets a
/// `repr(transparent)` wrapper. The language does not promise that, and every view relies on it.
pub(crate) fn check_layouts() -> Result<(), Error> {
    // A shuffle of this many fields does not keep their order by chance.
    struct Probe<T>(T, T, T, T, T, T, T, T, T, T, T, T, T, T);
    macro_rules! keeps {
        ($($field:tt)*) => {
            $(offset_of!(Probe<u64>, $field) == offset_of!(Probe<Hidden<u64>>, $field))&&*
        };
    }
    if keeps!(0 1 2 3 4 5 6 7 8 9 10 11 12 13) {
        return Ok(());
    }
    Err(Error::Unsupported {
        reason: "the configuration cannot be read in a build that shuffles struct fields".into(),
        remedy: "Build without -Zrandomize-layout.".into(),
    })
}

/// Casts a pointer to one fixed type.
pub(crate) type Widen = fn(*const ()) -> *const dyn Debug;

/// Casts a pointer to `T`.
pub(crate) fn widen<T: Debug + 'static>(pointer: *const ()) -> *const dyn Debug {
    pointer.cast::<T>()
}

/// Shows the values of one known type.
#[derive(Clone, Copy)]
pub(crate) struct Viewer {
    id: TypeId,
    widen: Widen,
}

impl Viewer {
    /// Shows values of the type `T` as they are.
    pub(crate) fn of<T: Debug + 'static>() -> Self {
        Self {
            id: TypeId::of::<T>(),
            widen: widen::<T>,
        }
    }

    /// Shows values of one type as another type.
    ///
    /// # Safety
    ///
    /// The type to which `widen` casts must have the fields and the layout of the type `id`.
    pub(crate) unsafe fn new(id: TypeId, widen: Widen) -> Self {
        Self { id, widen }
    }

    /// Reports whether this viewer shows the given type.
    pub(crate) fn shows(self, id: TypeId) -> bool {
        self.id == id
    }

    /// Returns the view of a value, which must have the known type.
    pub(crate) fn view<T>(self, value: &T) -> &dyn Debug {
        assert!(
            self.shows(typeid::of::<T>()),
            "the value has the recognised type"
        );
        // SAFETY: `T` is the type for which `widen` was made, and the target of its cast is that
        // type or has the same layout.
        unsafe { &*(self.widen)(std::ptr::from_ref(value).cast()) }
    }
}
