//! A configuration is read anew in each call, also if its DFT has a large cache.

use p3_commit_08::ExtensionMmcs;
use p3_dft_08::Radix2DFTSmallBatch;
use p3_field_08::PrimeCharacteristicRing;
use p3_fri_08::{FriParameters, TwoAdicFriPcs};
use p3_keccak_08::Keccak256Hash;
use p3_symmetric_08::{CompressionFunctionFromHasher, SerializingHasher};
use p3_uni_stark_08::StarkConfig;
use rpp_p3::v08::Prover;

use crate::v08::circuits::{Challenge, Challenger, Counter, F, PLAIN, Trees};

type FriTrees = ExtensionMmcs<F, Challenge, Trees<F>>;
type Pcs = TwoAdicFriPcs<F, Radix2DFTSmallBatch<F>, Trees<F>, FriTrees>;
type Config = StarkConfig<Pcs, Challenge, Challenger>;

/// Returns a configuration in which one number is raised, and whose DFT has a cache for so many rows.
fn config(raised: Option<usize>, cached_rows: usize) -> Config {
    let raise = |number| usize::from(raised == Some(number));
    let trees = |cap_height| {
        let nodes = CompressionFunctionFromHasher::new(Keccak256Hash);
        Trees::new(SerializingHasher::new(Keccak256Hash), nodes, cap_height)
    };
    let fri = FriParameters {
        log_blowup: 1 + raise(0),
        log_final_poly_len: raise(1),
        max_log_arity: 1 + raise(2),
        num_queries: 4 + raise(3),
        batch_proof_of_work_bits: 1 + raise(4),
        commit_proof_of_work_bits: 1 + raise(5),
        query_proof_of_work_bits: 1 + raise(6),
        mmcs: FriTrees::new(trees(raise(7))),
    };
    let pcs = Pcs::new(Radix2DFTSmallBatch::new(cached_rows), trees(raise(8)), fri);
    Config::new(pcs, Challenger::from_hasher(Vec::new(), Keccak256Hash))
}

#[test]
fn a_replaced_configuration_gets_its_own_proof() {
    const COLD: usize = 2;
    const WARM: usize = 1 << 13;
    let (prover, mut place) = (Prover::local().unwrap(), Box::new(config(None, COLD)));
    let mut prove = |raised, cached_rows| {
        *place = config(raised, cached_rows);
        let proof = prover.prove(&*place, &PLAIN, Counter::trace(), &[F::ZERO]);
        postcard::to_vec(&proof.unwrap()).unwrap()
    };
    for number in 0..9 {
        for (old, new) in [(None, Some(number)), (Some(number), None)] {
            let expected = prove(new, COLD);
            assert!(prove(old, WARM) != expected, "{old:?} to {new:?}");
            assert!(prove(new, WARM) == expected, "{old:?} to {new:?}");
        }
    }
}
