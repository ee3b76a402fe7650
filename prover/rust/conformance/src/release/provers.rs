//! Proves a case with Plonky3 and with the engine.

use super::air::elements;
use super::p3::field::Field;
use super::p3::matrix::dense::RowMajorMatrix;
use crate::case::Table;

pub(super) fn trace<F: Field>(table: &Table) -> RowMajorMatrix<F> {
    RowMajorMatrix::new(elements(&table.trace), table.width)
}

pub(super) fn encoded(proof: Result<impl serde::Serialize, String>) -> Result<Vec<u8>, String> {
    postcard::to_vec(&proof?).map_err(|error| error.to_string())
}

/// Expands to the encoded proof of what `prepare` returned, by Plonky3 or by the given `Prover`.
macro_rules! prove {
    (Uni, $prepared:ident) => {
        provers::encoded(outcome(provers::prove!(@Uni, $prepared, p3::uni_stark::)))
    };
    (Batch, $prepared:ident) => {
        provers::encoded(outcome(provers::prove!(@Batch, $prepared, p3::batch_stark::)))
    };
    ($kind:ident, $prepared:ident, $prover:expr) => {{
        let proof = $prover.and_then(|prover| provers::prove!(@$kind, $prepared, prover.));
        provers::encoded(proof.map_err(|error| format!("{}: {error}", error.code())))
    }};
    (@Uni, $prepared:ident, $($owner:tt)+) => {{
        let (config, air, data, _) = &$prepared;
        $($owner)+ prove_with_preprocessed(config, air, provers::trace(air.table), &air.publics(), data.as_ref())
    }};
    (@Batch, $prepared:ident, $($owner:tt)+) => {{
        let (config, airs, publics, data) = &$prepared;
        let traces: Vec<_> = airs.iter().map(|air| provers::trace(air.table)).collect();
        let traces: Vec<_> = traces.iter().collect();
        let instances = p3::batch_stark::StarkInstance::new_multiple(airs, &traces, publics);
        $($owner)+ prove_batch(config, &instances, data)
    }};
}

/// Expands to the `Entry` of a combination of types that does not hide.
macro_rules! entry {
    ($release:ident, $kind:ident, $field:ident, $suite:ident) => {
        subject::typed_entry!($release, $kind, $field, $suite, None, |case| {
            use $crate::subject::Request;

            type Tree = <Hash as hashes::Hashes<F>>::Tree;
            let tree = |(leaves, nodes), cap_height| Tree::new(leaves, nodes, cap_height);
            let (traces, fri) = subject::trees!(case.scheme, tree, tree);
            let dft = p3::dft::Radix2Dit::<F>::default();
            let pcs = p3::fri::TwoAdicFriPcs::<F, _, _, _>::new(dft, traces, fri);
            let prepared = subject::prepare!($kind, case, pcs);
            move |request: Request<'_>| match request {
                Request::UpstreamProof(_) => provers::prove!($kind, prepared),
                Request::EngineProof(_) => provers::prove!($kind, prepared, Prover::local()),
                Request::Verify(bytes) => subject::verify!($kind, prepared, bytes),
            }
        })
    };
}

/// Expands to the `Entry` of a hiding combination of types.
///
/// The crate recognises only the usual generators, so it has a configuration of its own. Both
/// configurations salt the preprocessed columns alike. With `like`, the usual configuration is only
/// a stand-in for the one whose generators replay.
macro_rules! hiding_entry {
    ($release:ident, $kind:ident, $field:ident, $suite:ident, $salt:tt $(, $like:ident)?) => {
        subject::typed_entry!($release, $kind, $field, $suite, Some($salt), |case| {
            use $crate::replay::{Generators, usual_generators};
            use $crate::subject::Request;

            let generators = Generators::<Generator>::new();
            let pcs = hiding::pcs!(case.scheme, $salt, generators.handles());
            let replayed = subject::prepare!($kind, case, pcs);
            let pcs = hiding::pcs!(case.scheme, $salt, usual_generators::<Generator>());
            let usual = provers::hiding_entry!(@usual $($like)?: $kind, case, pcs);
            move |request: Request<'_>| {
                let (ours, route) = provers::hiding_entry!(@route $($like)?: replayed, usual);
                match request {
                    Request::UpstreamProof(draws) => {
                        generators.replay(draws, &|| provers::prove!($kind, replayed))
                    }
                    Request::EngineProof(seed) => {
                        let prover = Prover::local().map(route).map(|prover| match seed {
                            Some(seed) => prover.with_seed(seed),
                            None => prover,
                        });
                        provers::prove!($kind, ours, prover)
                    }
                    Request::Verify(bytes) => subject::verify!($kind, ours, bytes),
                }
            }
        })
    };
    (@usual: $kind:ident, $case:ident, $pcs:ident) => { subject::prepare!($kind, $case, $pcs) };
    (@usual like: $kind:ident, $case:ident, $pcs:ident) => { subject::config!($case.scheme, $pcs) };
    (@route: $replayed:ident, $usual:ident) => { (&$usual, |prover: Prover| prover) };
    (@route like: $replayed:ident, $usual:ident) => {
        (&$replayed, |prover: Prover| prover.like(&$usual))
    };
}

pub(super) use {entry, hiding_entry, prove};
