//! The hashes that are recognised only with a Cargo feature.
//!
//! A type can be recognised only if its crate is a dependency, and a program that does not use a
//! hash should not compile it. A feature cannot depend on another feature being on, so each release
//! of Plonky3 has its own features.

/// Declares the optional hashes in the module of one release, before its body.
///
/// `optional_hashes!(add)` then expands to `add!(TYPE, SUITE, CHALLENGER)` for each enabled hash.
/// `DISABLED_HASHES` has the crate and the feature of each other hash.
macro_rules! declare_hashes {
    ($sha256:literal: $sha256_crate:ident, $blake3:literal: $blake3_crate:ident) => {
        macro_rules! optional_hashes {
            ($add:ident) => {
                #[cfg(feature = $sha256)]
                $add!($sha256_crate::Sha256, Sha256, Sha256);
                #[cfg(feature = $blake3)]
                $add!($blake3_crate::Blake3, Blake3, Blake3);
            };
        }

        const DISABLED_HASHES: &[(&str, &str)] = &[
            #[cfg(not(feature = $sha256))]
            ("p3_sha256", $sha256),
            #[cfg(not(feature = $blake3))]
            ("p3_blake3", $blake3),
        ];
    };
}
pub(crate) use declare_hashes;

use crate::Error;

/// Names the feature that is missing, if the name of an unrecognised type has a disabled hash.
pub(crate) fn missing_feature(name: &str, disabled: &[(&str, &str)]) -> Option<Error> {
    let mut words = name.split(|c: char| !c.is_alphanumeric() && c != '_');
    let (source, feature) = words.find_map(|word| disabled.iter().find(|hash| hash.0 == word))?;
    let source = source.replace('_', "-");
    Some(Error::Unsupported {
        reason: format!("the hash of {source} is not supported without the feature {feature}"),
        remedy: format!("Add the feature {feature} to your dependency on rpp-p3."),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_feature_of_a_disabled_hash_is_named() {
        let missing = |name| missing_feature(name, &[("p3_blake3", "v08-blake3")]);
        let error = missing("p3_symmetric::SerializingHasher<p3_blake3::Blake3>").unwrap();
        assert!(error.to_string().contains("feature v08-blake3"), "{error}");
        assert_eq!(missing("Hasher<p3_sha256::Sha256>"), None);
        assert_eq!(missing("Hasher<my_p3_blake3::Blake3>"), None);
    }
}
