//! Builds upstream's Merkle tree from its matrices and its levels.
//!
//! The tree's fields are private, and only its `Deserialize` sets them without hashing. That would decode every cell on
//! one thread. The tree is therefore decoded as its twin, whose matrices are moved in. `bowers` states the assumption about twins.

use std::any::Any;
use std::cell::RefCell;
use std::mem::ManuallyDrop;

use p3::merkle_tree::MerkleTree;
use serde::de::value::Error as Malformed;
use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer};

use super::export::bowers;
use super::p3;
use crate::base::erased::same_size;
use crate::format::parts::Value;

type Twin<F, W, M, const DIGEST: usize> = MerkleTree<F, W, Moved<M>, 2, DIGEST>;

thread_local! {
    /// The matrices of the tree that this thread decodes, with the next matrix at the end.
    static WAITING: RefCell<Vec<Box<dyn Any>>> = const { RefCell::new(Vec::new()) };
}

/// Has the layout of a `T`, and is decoded by taking a waiting value.
#[repr(transparent)]
struct Moved<T>(T);

impl<'de, T: 'static> Deserialize<'de> for Moved<T> {
    fn deserialize<D: Deserializer<'de>>(source: D) -> Result<Self, D::Error> {
        <()>::deserialize(source)?;
        let value = WAITING
            .with_borrow_mut(Vec::pop)
            .and_then(|value| value.downcast().ok());
        Ok(Self(
            *value.ok_or_else(|| D::Error::custom("a matrix is missing"))?,
        ))
    }
}

/// Returns the tree whose levels, from the leaves to the root, have these bytes.
pub(crate) fn assemble<F, W, M: 'static, const DIGEST: usize>(
    matrices: Vec<M>,
    levels: Vec<Vec<u8>>,
) -> Result<MerkleTree<F, W, M, 2, DIGEST>, Malformed>
where
    [W; DIGEST]: DeserializeOwned,
{
    if !bowers::READABLE || !same_size::<MerkleTree<F, W, M, 2, DIGEST>, Twin<F, W, M, DIGEST>>() {
        return Err(Malformed::custom("this build reorders struct fields"));
    }
    let places = Value::List(matrices.iter().map(|_| Value::Unit).collect());
    let arities = Value::List((1..levels.len()).map(|_| Value::Size(2)).collect());
    let levels = Value::List(levels.into_iter().map(Value::Digests).collect());
    WAITING.set(
        matrices
            .into_iter()
            .rev()
            .map(|matrix| Box::new(matrix) as _)
            .collect(),
    );
    let twin = Twin::<F, W, M, DIGEST>::deserialize(Value::List(vec![
        places,
        levels,
        arities,
        Value::Unit,
    ]));
    WAITING.take();
    // SAFETY: The two types differ only in a transparent wrapper, and the checks above have passed.
    // The twin is not dropped.
    Ok(unsafe { std::mem::transmute_copy(&ManuallyDrop::new(twin?)) })
}
