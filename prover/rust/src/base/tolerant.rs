//! Calls a function of Plonky3 that only `check` or a set-up needs, whatever its signature has become.
//!
//! The compiler checks all of the crate for every user, so a changed signature would also break the
//! programs that only prove. Method resolution therefore selects among the known signatures,
//! and an unknown one becomes an error at run time. The impl for the most references is tried first.

#![allow(dead_code, reason = "the release of Plonky3 selects one trait")]

use std::fmt::Debug;
use std::marker::PhantomData;

use crate::Error;

/// A function that takes the elements of the tuple `A`.
pub(crate) trait Function<A> {
    type Output;

    fn apply(&self, arguments: A) -> Self::Output;
}

macro_rules! function {
    ($($argument:ident: $type:ident),+) => {
        impl<G: Fn($($type),+) -> T, T, $($type),+> Function<($($type,)+)> for G {
            type Output = T;

            fn apply(&self, ($($argument,)+): ($($type,)+)) -> T {
                self($($argument),+)
            }
        }
    };
}

function!(a: A);
function!(a: A, b: B);
function!(a: A, b: B, c: C);
function!(a: A, b: B, c: C, d: D, e: E);

/// A function, its arguments, and the type that it should return.
pub(crate) struct Attempt<G, A, T>(pub G, pub A, pub PhantomData<T>);

/// The function returns the value.
pub(crate) trait Infallible<T> {
    fn run(&self) -> Result<T, Error>;
}

impl<G: Function<A, Output = T>, A: Copy, T> Infallible<T> for &&Attempt<G, A, T> {
    fn run(&self) -> Result<T, Error> {
        Ok(self.0.apply(self.1))
    }
}

/// The function returns a `Result`.
pub(crate) trait Fallible<T> {
    fn run(&self) -> Result<T, Error>;
}

impl<G: Function<A, Output = Result<T, E>>, A: Copy, T, E: Debug> Fallible<T>
    for &Attempt<G, A, T>
{
    fn run(&self) -> Result<T, Error> {
        self.0
            .apply(self.1)
            .map_err(|error| Error::invalid(format!("Plonky3 refuses the circuit: {error:?}")))
    }
}

/// The function has another signature.
pub(crate) trait Unknown<T> {
    fn run(&self) -> Result<T, Error>;
}

impl<G, A, T> Unknown<T> for Attempt<G, A, T> {
    fn run(&self) -> Result<T, Error> {
        Err(Error::Unsupported {
            reason: "this release of Plonky3 has changed a function that the call needs".into(),
            remedy: "Update rpp-p3, or return to the previous release of Plonky3.".into(),
        })
    }
}

/// Calls a function, and returns a `Result` with a value of the given type. The arguments are not coerced.
macro_rules! call_tolerantly {
    ($function:expr, ($($argument:expr),+) => $output:ty) => {{
        #[allow(unused_imports, reason = "the signature selects one trait")]
        use $crate::base::tolerant::{Attempt, Fallible, Infallible, Unknown};
        (&&&Attempt($function, ($($argument,)+), std::marker::PhantomData::<$output>)).run()
    }};
}
pub(crate) use call_tolerantly;

#[cfg(test)]
mod tests {
    type Text = Box<str>;

    fn plain(text: &Text) -> usize {
        text.len()
    }

    fn fallible(text: &Text) -> Result<usize, std::num::ParseIntError> {
        text.parse()
    }

    fn with_more_arguments(_: &Text, number: usize) -> usize {
        number
    }

    fn with_another_output(text: &Text) -> (usize, bool) {
        (text.len(), true)
    }

    #[test]
    fn every_signature_compiles() {
        let (number, word) = (&Text::from("42"), &Text::from("word"));
        assert_eq!(call_tolerantly!(plain, (word) => usize), Ok(4));
        assert_eq!(call_tolerantly!(fallible, (number) => usize), Ok(42));
        assert_eq!(
            call_tolerantly!(with_more_arguments, (word, 7) => usize),
            Ok(7)
        );
        let errors = [
            call_tolerantly!(fallible, (word) => usize),
            call_tolerantly!(with_more_arguments, (word) => usize),
            call_tolerantly!(with_another_output, (word) => usize),
        ];
        let codes = errors.map(|result| result.unwrap_err().code());
        assert_eq!(codes, ["invalid", "unsupported", "unsupported"]);
    }
}
