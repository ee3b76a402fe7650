//! The scheme of a supported configuration that stands in for one with the caller's own types.

use std::fmt;
use std::sync::{Arc, PoisonError, RwLock};

use crate::Error;
use crate::base::erased::Type;
use crate::base::list_lengths::Lengths;
use crate::base::type_names;
use crate::format::saturate;
use crate::format::scheme::{Hashing, Kind, Parameters};

/// Everything that was read from a stand-in.
pub(crate) struct StandIn {
    /// The parameters for a batch.
    pub parameters: Parameters,
    pub hashing: Hashing,
    /// The type of the prover's data of a commitment, which shows whether the trees have salts.
    pub data: Type,
    /// Returns the length of the salts of FRI's trees in an encoded opening, if that has the stand-in's format.
    pub fri_salt: fn(&[u8]) -> Option<u32>,
}

impl StandIn {
    pub(crate) fn parameters(&self, kind: Kind) -> Parameters {
        let mut parameters = self.parameters.clone();
        parameters.kind = kind;
        if kind == Kind::Uni {
            parameters.grinding.lookup = 0;
        }
        parameters
    }
}

impl fmt::Debug for StandIn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = f.debug_struct("StandIn");
        text.field("parameters", &self.parameters)
            .finish_non_exhaustive()
    }
}

/// A type of configuration, and its stand-in or the reason why that could not be read.
type Registration = (Type, Result<Arc<StandIn>, Error>);

/// The stand-ins of the free functions.
static REGISTERED: RwLock<Vec<Registration>> = RwLock::new(Vec::new());

/// Sets the stand-in for a type of configuration.
pub(crate) fn register(config: Type, stand_in: Result<Arc<StandIn>, Error>) {
    let mut registered = REGISTERED.write().unwrap_or_else(PoisonError::into_inner);
    registered.retain(|(other, _)| !other.equals(config));
    registered.push((config, stand_in));
}

/// Returns the stand-in for a type of configuration.
pub(crate) fn registered(config: Type) -> Option<Result<Arc<StandIn>, Error>> {
    let registered = REGISTERED.read().unwrap_or_else(PoisonError::into_inner);
    let (_, stand_in) = registered.iter().find(|(other, _)| other.equals(config))?;
    Some(stand_in.clone())
}

/// Says how a stand-in differs from the caller's configuration.
pub(crate) fn mismatch(difference: impl fmt::Display) -> Error {
    Error::Invalid {
        reason: format!("the stand-in does not match the configuration: {difference}"),
        remedy: "Build the stand-in with the parameters of your configuration.".into(),
    }
}

/// Says that an error is about the stand-in itself.
pub(crate) fn blame(mut error: Error) -> Error {
    if let Error::Unsupported { reason, .. } | Error::Invalid { reason, .. } = &mut error {
        *reason = format!("in the stand-in, {reason}");
    }
    error
}

/// Says why a call that this machine's engine may serve does not go to a cluster.
pub(crate) fn concealed_salts() -> Error {
    Error::Unsupported {
        reason:
            "the configuration's type conceals the salts of FRI's trees, and a trial opening does \
                 not show them, so a cluster might store a proof that hides less"
                .into(),
        remedy: "Let your PCS open a single commitment as the stand-in does, \
                 or use Plonky3's own type for FRI's trees, or prove locally."
            .into(),
    }
}

/// Returns the length of the salts of FRI's trees, from the lists in an opening of upstream's hiding PCS.
///
/// Returns `None` if FRI has not folded, and so has opened no tree.
pub(crate) fn fri_salt(opening: &Lengths) -> Option<u32> {
    const FOLDS: &str = ".commit_phase_openings";
    let (folds, &count) = opening.iter().find(|(path, _)| path.ends_with(FOLDS))?;
    // The salts come first in a proof of hiding trees. They are listed by query and by matrix.
    let salts = format!("{folds}[].opening_proof.0");
    // Plonky3 0.6 has a proof for each query.
    let one_query = folds.contains(".query_proofs");
    let salt = opening.get(&(salts + if one_query { "[]" } else { "[][]" }));
    (count > 0).then(|| saturate(salt.copied().unwrap_or(0)))
}

/// Returns a name that has the name of a PCS and the parts of the name of its proof as arguments.
pub(crate) fn joined_names(pcs: &str, proof: &str) -> String {
    let parts = proof.strip_prefix('(').and_then(|p| p.strip_suffix(')'));
    format!("Names<{pcs}, {}>", parts.unwrap_or(proof))
}

const HIDING_TREE: &str = "::MerkleTreeHidingMmcs";

/// Reports whether a name is that of one of upstream's types, whose path has the given end.
fn is_upstream(name: &str, suffix: &str) -> bool {
    let path = type_names::split(name).0;
    path.starts_with("p3_") && path.ends_with(suffix)
}

/// Returns the longest salt among upstream's hiding trees that the name of a type mentions.
///
/// A name can omit trees, so the result may only be a reason to refuse a stand-in.
pub(crate) fn longest_named_salt(name: &str) -> u32 {
    let arguments = type_names::split(name).1;
    let own = arguments.last().filter(|_| is_upstream(name, HIDING_TREE));
    let own = own.and_then(|salt| salt.parse().ok()).unwrap_or(0);
    arguments
        .into_iter()
        .map(longest_named_salt)
        .fold(own, u32::max)
}

/// Reports whether the name of a PCS's type shows FRI's trees, and with them the length of their salts.
pub(crate) fn names_fri_trees(name: &str) -> bool {
    let arguments = type_names::split(name).1;
    let is_tree =
        |tree: &&str| is_upstream(tree, HIDING_TREE) || is_upstream(tree, "::MerkleTreeMmcs");
    (is_upstream(name, "::ExtensionMmcs") && arguments.last().is_some_and(is_tree))
        || arguments.into_iter().any(names_fri_trees)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn own_types_can_conceal_the_trees_of_fri() {
        let tree = "p3_merkle_tree::MerkleTreeHidingMmcs<F, u8, H, C, own::Rng, 2, 32, 8>";
        let pcs = |fri: &str| {
            format!("p3_fri::HidingFriPcs<F, D, {tree}, p3_commit::ExtensionMmcs<F, E, {fri}>, R>")
        };
        assert!(names_fri_trees(&pcs(tree)));
        assert!(names_fri_trees(&format!("own::Wrapper<{}>", pcs(tree))));
        assert!(!names_fri_trees(&pcs("own::Tree")));
        assert!(!names_fri_trees("own::Pcs"));

        let proof =
            format!("(Vec<E>, p3_fri::FriProof<E, p3_commit::ExtensionMmcs<F, E, {tree}>, F>)");
        let names = joined_names("own::Pcs", &proof);
        assert!(names_fri_trees(&names));
        assert_eq!(longest_named_salt(&names), 8);
    }
}
