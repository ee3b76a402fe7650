//! Sets a case up with Plonky3's types.
//!
//! These are macros because generic functions would need other trait bounds in each release.

/// Expands to an `Entry` whose set-up function returns the given handler.
///
/// The handler's expression sees the case under the given name, and the types `F`, `E` and `Hash`.
macro_rules! typed_entry {
    ($release:ident, $kind:ident, $field:ident, $suite:ident, $salt:expr, |$case:ident| $handler:expr) => {{
        use $crate::case::{Case, Field, Kind, Release, Suite, Types};
        use $crate::subject::{Entry, Handler};

        type E = fields::extension!($field);
        type F = <E as fields::Fields>::Base;
        type Hash = hashes::$suite;

        fn set_up($case: &Case) -> Result<Handler<'_>, String> {
            Ok(Box::new($handler))
        }

        Entry {
            types: Types {
                release: Release::$release,
                field: Field::$field,
                suite: Suite::$suite,
                salt: $salt,
            },
            kind: Kind::$kind,
            set_up,
        }
    }};
}

/// Expands to the configuration with the given PCS, its AIRs and its preprocessed data.
macro_rules! prepare {
    (Uni, $case:ident, $pcs:expr) => {{
        let (config, table) = (subject::config!($case.scheme, $pcs), &$case.tables[0]);
        let air = air::TableAir::<F, false>::new(table);
        let data = p3::uni_stark::setup_preprocessed(&config, &air, table.log_height);
        let (data, key) = outcome(data)?.unzip();
        (config, air, data, key)
    }};
    (Batch, $case:ident, $pcs:expr) => {{
        let (config, tables) = (subject::config!($case.scheme, $pcs), &$case.tables);
        let airs: Vec<_> = tables.iter().map(air::TableAir::<F, true>::new).collect();
        let publics: Vec<_> = airs.iter().map(air::TableAir::publics).collect();
        let masking = $case.types.log_masking();
        let heights: Vec<_> = tables.iter().map(|t| t.log_height + masking).collect();
        let data = lookups::prover_data!(&config, &airs, &heights, $case);
        (config, airs, publics, outcome(data)?)
    }};
}

macro_rules! config {
    ($scheme:expr, $pcs:expr) => {{
        use p3::challenger::{CanObserve, CanSample};
        use $crate::case::Step;

        let mut challenger = <Hash as hashes::Hashes<F>>::challenger(&$scheme);
        for step in &$scheme.start_steps {
            match *step {
                Step::Observe(value) => challenger.observe(air::element::<F>(value)),
                Step::Sample => {
                    let _: F = challenger.sample();
                }
            }
        }
        stark_config::<_, E, _>(&$scheme, $pcs, challenger)
    }};
}

/// Expands to the tree over traces and the parameters of FRI. The last two arguments build a
/// tree from its hash functions and its cap height.
macro_rules! trees {
    ($scheme:expr, $tree:expr, $fold_tree:expr) => {{
        let hashers = <Hash as hashes::Hashes<F>>::hashers;
        let folds = $fold_tree(hashers(&$scheme.permutations[2..]), $scheme.fri_cap_height);
        (
            $tree(hashers(&$scheme.permutations), $scheme.cap_height),
            fri_parameters(&$scheme, p3::commit::ExtensionMmcs::<F, E, _>::new(folds)),
        )
    }};
}

/// Expands to the verdict of Plonky3's verifier on an encoded proof.
macro_rules! verify {
    (Uni, $prepared:ident, $bytes:ident) => {{
        let (config, air, _, key) = &$prepared;
        let proof = postcard::from_bytes($bytes).map_err(|error| format!("{error:?}"))?;
        p3::uni_stark::verify_with_preprocessed(config, air, &proof, &air.publics(), key.as_ref())
            .map(|()| Vec::new())
            .map_err(|error| format!("{error:?}"))
    }};
    (Batch, $prepared:ident, $bytes:ident) => {{
        let (config, airs, publics, data) = &$prepared;
        let proof = postcard::from_bytes($bytes).map_err(|error| format!("{error:?}"))?;
        p3::batch_stark::verify_batch(config, airs, &proof, publics, &data.common)
            .map(|()| Vec::new())
            .map_err(|error| format!("{error:?}"))
    }};
}

pub(super) use {config, prepare, trees, typed_entry, verify};
