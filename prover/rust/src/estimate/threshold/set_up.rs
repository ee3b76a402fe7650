//! Estimates whether the engine should commit to the preprocessed columns of a circuit.

use super::{
    Build, EXPORT_COLUMN, Estimate, LEAST_WORK, MARGIN, ROUND_TRIP, START, Work, rehashed_share,
    useful_threads,
};
use crate::estimate::kernels::{Arithmetic, Hash};
use crate::format::definition::Outline;
use crate::format::parts::DIGEST_BYTES;

/// Decoding and copying one byte of the digests, which takes one thread.
const DECODE_BYTE: f64 = 0.9;
/// Sending and receiving one byte of a commitment.
const TRANSFER_BYTE: f64 = 0.3;
/// The transfer of a commitment has one sending thread and one receiving thread.
const TRANSFER_THREADS: usize = 2;
/// Allocating and checking one byte of the extension, which takes all of upstream's threads.
const CHECK_BYTE: f64 = 0.5;

/// Returns the time in which one thread hashes all nodes above the leaves, and the shorter tables.
fn rehash_time(outline: &Outline<'_>, build: &Build, work: &Work) -> f64 {
    let parameters = &outline.parameters;
    let (leaves, nodes) = Hash::of_tree(parameters.suite);
    let cell = build.upstream_hash(parameters, leaves) / leaves.rate(parameters.prime);
    let node = build.upstream_hash(parameters, nodes);
    let shorter = outline.preprocessed_shapes().filter_map(|(_, shape)| {
        let rows = f64::from(shape.log_height.saturating_add(parameters.log_blowup)).exp2();
        (rows < work.preprocessed_rows)
            .then_some(rows * (shape.preprocessed_width as f64 * cell + node))
    });
    work.preprocessed_rows * node + shorter.sum::<f64>()
}

/// Reports whether a set-up through the engine saves time, together with the first proof.
/// `proof` is the estimate of that proof, unless a cluster will make it.
pub(crate) fn set_up_pays(outline: &Outline<'_>, build: &Build, proof: Option<&Estimate>) -> bool {
    let (parameters, work) = (&outline.parameters, Work::of(outline));
    let arithmetic = Arithmetic::upstream(build.upstream, parameters.prime);
    let hash = |hash| build.upstream_hash(parameters, hash);
    // A commitment is large enough to use all threads.
    let upstream_threads = build.upstream_threads.max(1) as f64;
    let upstream = work.commitment_time(parameters, &arithmetic, hash) / upstream_threads;
    let engine = work.key_time(parameters, build, 1.0);
    let tree_bytes = 2.0 * work.preprocessed_rows * DIGEST_BYTES as f64;
    let bytes = work.preprocessed_bytes(parameters.prime) + tree_bytes;
    let transfer_threads = build.engine_threads.clamp(1, TRANSFER_THREADS) as f64;
    let copy = tree_bytes * DECODE_BYTE + bytes * TRANSFER_BYTE / transfer_threads;
    let check = (bytes * CHECK_BYTE + rehash_time(outline, build, &work)) / upstream_threads;
    let saved = (upstream - copy - check - EXPORT_COLUMN * work.columns) * build.rust_slowdown();
    let further_cost = match proof {
        // The engine would extend the columns for its proof anyway.
        Some(proof) if !proof.upstream_is_faster() => {
            engine - work.key_time(parameters, build, rehashed_share(outline))
        }
        // Once the engine has the key, it also gets the proof, unless that saves nothing.
        Some(proof) => (START + engine - proof.saving as f64).max(0.0),
        None => START + engine,
    };
    saved > LEAST_WORK + further_cost
}

/// Reports whether the engine and the check of its work make the commitment of a key sooner than this process alone.
pub(crate) fn light_set_up_pays(outline: &Outline<'_>, build: &Build) -> bool {
    // Code without optimisation is slower by far more than the estimates assume.
    if build.debug {
        return true;
    }
    let (parameters, work) = (&outline.parameters, Work::of(outline));
    let arithmetic = Arithmetic::upstream(build.upstream, parameters.prime);
    let hash = |hash| build.upstream_hash(parameters, hash);
    let threads = useful_threads(build.upstream_threads);
    let here = work.commitment_time(parameters, &arithmetic, hash) / threads;
    let tree_bytes = 2.0 * work.preprocessed_rows * DIGEST_BYTES as f64;
    let copy = tree_bytes * (DECODE_BYTE + TRANSFER_BYTE);
    let check = rehash_time(outline, build, &work) / threads;
    ROUND_TRIP + work.key_time(parameters, build, 1.0) + copy + check < MARGIN * here
}

#[cfg(test)]
mod tests {
    use super::super::tests::{build, recursion, with_threads};
    use super::*;
    use crate::estimate::kernels::Set::{Avx2, Avx512, Scalar};

    /// Decides for a recursion circuit. A set-up decides before it knows the lookups.
    fn pays(build: &Build, log_height: u32, proves_here: bool) -> bool {
        let mut outline = recursion(log_height);
        for shape in &mut outline.shapes {
            shape.messages = 0;
        }
        let proof = proves_here.then(|| Estimate::new(&outline, build));
        set_up_pays(&outline, build, proof.as_ref())
    }

    #[test]
    fn a_set_up_pays_for_large_columns_beside_a_default_build() {
        for threads in [1, 2] {
            let default = with_threads(threads, build(Scalar, Avx2));
            assert!(pays(&default, 17, true) && pays(&default, 17, false));
            assert!(!pays(&default, 4, true));
        }
        assert!(!pays(&with_threads(64, build(Scalar, Avx2)), 17, true));
    }

    // The engine takes the hashes of upstream's set-up, so only faster kernels could pay for the transfer.
    #[test]
    fn a_tuned_build_makes_its_own_set_up() {
        for set in [Avx2, Avx512] {
            for threads in [2, 16] {
                let tuned = with_threads(threads, build(set, set));
                assert!(!pays(&tuned, 17, true) && !pays(&tuned, 17, false));
            }
        }
    }

    #[test]
    fn the_engine_commits_for_a_key_only_with_faster_kernels_or_more_threads() {
        let tuned = || build(Avx512, Avx512);
        let mut outline = recursion(16);
        outline.shapes[0].preprocessed_width = 32;
        let pays = |build| light_set_up_pays(&outline, &build);
        assert!(!pays(tuned()) && !pays(with_threads(2, tuned())));
        assert!(pays(build(Scalar, Avx2)));
        assert!(pays(Build {
            debug: true,
            ..tuned()
        }));
        assert!(pays(Build {
            engine_threads: 8,
            ..build(Avx2, Avx512)
        }));
    }

    #[test]
    fn the_saving_of_the_first_proof_counts_only_if_this_machine_makes_it() {
        let most_threads = |proves_here| {
            let with = |threads| with_threads(threads, build(Scalar, Avx2));
            (1..64).rfind(|&threads| pays(&with(threads), 17, proves_here))
        };
        assert!(most_threads(true) > most_threads(false));
    }
}
