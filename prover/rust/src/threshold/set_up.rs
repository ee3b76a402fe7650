//! Estimates whether the engine should commit to the preprocessed columns of a circuit.

use super::{Build, EXPORT_COLUMN, EXTENDED_CELL, Estimate, LEAST_WORK, START, Work};
use crate::format::definition::Outline;
use crate::kernels::{Arithmetic, Hash};
use crate::parts::DIGEST_BYTES;

/// Receiving, decoding and checking one byte of a commitment, most of which takes one thread.
const COMMITMENT_BYTE: f64 = 1.75;

/// Reports whether a set-up through the engine saves time, together with the first proof.
/// `proof` is the estimate of that proof, unless a cluster will make it.
pub(crate) fn set_up_pays(outline: &Outline<'_>, build: &Build, proof: Option<&Estimate>) -> bool {
    let (parameters, work) = (&outline.parameters, Work::of(outline));
    let (prime, cells) = (parameters.prime, work.preprocessed_cells);
    let tallest = outline
        .preprocessed_shapes()
        .map(|(_, shape)| shape.log_height);
    let log_rows = f64::from(tallest.max().unwrap_or(0)) + f64::from(parameters.log_blowup);
    let (rows, (leaves, nodes)) = (log_rows.exp2(), Hash::of_tree(parameters.suite));
    // A commitment is large enough to use all threads.
    let commitment = |arithmetic: Arithmetic, hash: &dyn Fn(Hash) -> f64, threads: usize| {
        let cell = EXTENDED_CELL * arithmetic.cells + hash(leaves) / leaves.rate(prime);
        (cells * cell + rows * hash(nodes)) / threads.max(1) as f64
    };
    let upstream = commitment(
        Arithmetic::upstream(build.upstream, prime),
        &|hash| build.upstream_hash(parameters, hash),
        build.upstream_threads,
    );
    let engine = commitment(
        Arithmetic::engine(build.engine, prime),
        &|hash| hash.engine(build.engine),
        build.engine_threads,
    );
    let bytes =
        cells * (prime.words() * size_of::<u32>()) as f64 + rows * 2.0 * DIGEST_BYTES as f64;
    let saved =
        (upstream - COMMITMENT_BYTE * bytes - EXPORT_COLUMN * work.columns) * build.rust_slowdown();
    let further_cost = match proof {
        // The engine would commit for its proof anyway.
        Some(proof) if !proof.upstream_is_faster() => 0.0,
        // Once the engine has the key, it also gets the proof, unless that saves nothing.
        Some(proof) => (START + engine - proof.saving as f64).max(0.0),
        None => START + engine,
    };
    saved > LEAST_WORK + further_cost
}

#[cfg(test)]
mod tests {
    use super::super::tests::{build, parameters};
    use super::*;
    use crate::format::definition::Shape;
    use crate::format::scheme::Suite;
    use crate::kernels::Set::{Avx2, Avx512};

    /// Decides for the largest table of a recursion circuit.
    fn pays(build: &Build, log_height: u32, proves_here: bool) -> bool {
        let shapes = vec![Shape {
            log_height,
            width: 80,
            preprocessed_width: 60,
            messages: 0,
            rows: &[],
            public_values: Vec::new(),
        }];
        let parameters = parameters(Suite::Poseidon2Width16, 3);
        let outline = Outline { parameters, shapes };
        let proof = proves_here.then(|| Estimate::new(&outline, build));
        set_up_pays(&outline, build, proof.as_ref())
    }

    #[test]
    fn a_set_up_pays_for_large_columns_unless_upstream_has_many_threads() {
        // With a memory limit, the engine makes every large proof.
        let with = |threads| Build {
            upstream_threads: threads,
            engine_threads: threads,
            limited: true,
            ..build(Avx2, Avx2)
        };
        assert!(pays(&with(1), 17, true) && pays(&with(2), 17, true));
        assert!(!pays(&with(64), 17, true) && !pays(&with(1), 6, true));
    }

    #[test]
    fn the_saving_of_the_first_proof_counts_only_if_this_machine_makes_it() {
        assert!(pays(&build(Avx512, Avx512), 17, true));
        assert!(!pays(&build(Avx512, Avx512), 17, false));
    }
}
