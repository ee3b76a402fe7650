//! A program that knows only Plonky3. `scripts/consumer_test.sh` changes its import of `prove`.

use p3_blake3_air::Blake3Air;
use p3_challenger::DuplexChallenger;
use p3_commit::ExtensionMmcs;
use p3_dft::Radix2DitParallel;
use p3_field::Field;
use p3_field::extension::BinomialExtensionField;
use p3_fri::{FriParameters, TwoAdicFriPcs};
use p3_keccak_air::KeccakAir;
use p3_koala_bear::{
    GenericPoseidon2LinearLayersKoalaBear, KoalaBear, default_koalabear_poseidon2_16,
    default_koalabear_poseidon2_24,
};
use p3_merkle_tree::MerkleTreeMmcs;
use p3_poseidon2_air::{Poseidon2Air, RoundConstants};
use p3_symmetric::{PaddingFreeSponge, TruncatedPermutation};
use p3_uni_stark::prove;
use p3_uni_stark::{StarkConfig, verify};
use rand::SeedableRng;
use rand::rngs::SmallRng;

type F = KoalaBear;
type E = BinomialExtensionField<F, 4>;
type Packed = <F as Field>::Packing;

fn main() {
    let wide = default_koalabear_poseidon2_24();
    let leaves = PaddingFreeSponge::<_, 24, 16, 8>::new(wide.clone());
    let nodes = TruncatedPermutation::<_, 2, 8, 16>::new(default_koalabear_poseidon2_16());
    let tree = MerkleTreeMmcs::<Packed, Packed, _, _, 2, 8>::new(leaves, nodes, 3);
    let fri = FriParameters::new_benchmark_high_arity(ExtensionMmcs::<F, E, _>::new(tree.clone()));
    let pcs = TwoAdicFriPcs::new(Radix2DitParallel::<F>::default(), tree, fri);
    let config = StarkConfig::<_, E, _>::new(pcs, DuplexChallenger::<F, _, 24, 16>::new(wide));

    macro_rules! prove_and_verify {
        ($name:literal, $air:expr, $hashes:literal) => {
            let air = $air;
            let trace = air.generate_random_trace_rows($hashes, 1);
            let proof = prove(&config, &air, trace, &[]).expect("proving failed");
            verify(&config, &air, &proof, &[]).expect("the proof was refused");
            println!("Plonky3 accepted the proof of {} {} calls.", $hashes, $name);
        };
    }

    let constants = RoundConstants::from_rng(&mut SmallRng::seed_from_u64(1));
    let poseidon2 =
        Poseidon2Air::<F, GenericPoseidon2LinearLayersKoalaBear, 16, 3, 0, 4, 20>::new(constants);
    prove_and_verify!("Keccak", KeccakAir {}, 40);
    prove_and_verify!("Poseidon2", poseidon2, 4096);
    prove_and_verify!("BLAKE3", Blake3Air {}, 256);
}
