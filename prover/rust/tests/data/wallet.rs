//! A hiding program for several systems, with the guide's condition. `.ci/rust targets` also compiles it without.
#![allow(unexpected_cfgs)]

use p3_air_08::{Air, AirBuilder, BaseAir, WindowAccess};
use p3_challenger_08::{HashChallenger, SerializingChallenger32};
use p3_commit_08::ExtensionMmcs;
use p3_dft_08::Radix2Bowers;
use p3_field_08::extension::BinomialExtensionField;
use p3_fri_08::HidingFriPcs;
use p3_keccak_08::Keccak256Hash as Hash;
use p3_koala_bear_08::KoalaBear as F;
use p3_matrix_08::dense::RowMajorMatrix;
use p3_merkle_tree_08::MerkleTreeHidingMmcs;
use p3_symmetric_08::{CompressionFunctionFromHasher, SerializingHasher};
#[cfg(not(any(target_os = "linux", target_os = "macos", unconditional)))]
use p3_uni_stark_08::prove;
use p3_uni_stark_08::{Proof, StarkConfig};
use rand::rngs::StdRng;
use rpp_p3::v08::Prover;
#[cfg(any(target_os = "linux", target_os = "macos", unconditional))]
use rpp_p3::v08::prove;

type Challenge = BinomialExtensionField<F, 4>;
type Nodes = CompressionFunctionFromHasher<Hash, 2, 32>;
type Trees = MerkleTreeHidingMmcs<F, u8, SerializingHasher<Hash>, Nodes, StdRng, 2, 32, 4>;
type Pcs = HidingFriPcs<F, Radix2Bowers, Trees, ExtensionMmcs<F, Challenge, Trees>, StdRng>;
type Config = StarkConfig<Pcs, Challenge, SerializingChallenger32<F, HashChallenger<u8, Hash, 32>>>;

struct Bit;

impl BaseAir<F> for Bit {
    fn width(&self) -> usize {
        1
    }
}

impl<AB: AirBuilder<F = F>> Air<AB> for Bit {
    fn eval(&self, builder: &mut AB) {
        let cell = builder.main().current_slice()[0];
        builder.assert_bool(cell);
    }
}

pub fn pay(config: &Config, trace: RowMajorMatrix<F>) -> Option<Proof<Config>> {
    prove(config, &Bit, trace, &[]).ok()
}

/// A key verifies on every system.
pub fn accepts(config: Config, proof: &Proof<Config>) -> bool {
    let key = Prover::without_engine().setup_uni(config, Bit, 8);
    key.and_then(|key| key.verify(proof, &[])).is_ok()
}
