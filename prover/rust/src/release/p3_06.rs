//! The crates of Plonky3 0.6, under the names that the code for all releases uses.

pub(super) use p3_air_06 as air;
pub(super) use p3_baby_bear_06 as baby_bear;
pub(super) use p3_batch_stark_06 as batch_stark;
pub(super) use p3_challenger_06 as challenger;
pub(super) use p3_commit_06 as commit;
pub(super) use p3_dft_06 as dft;
pub(super) use p3_field_06 as field;
pub(super) use p3_fri_06 as fri;
pub(super) use p3_goldilocks_06 as goldilocks;
pub(super) use p3_keccak_06 as keccak;
pub(super) use p3_koala_bear_06 as koala_bear;
pub(super) use p3_lookup_06 as lookup;
pub(super) use p3_matrix_06 as matrix;
pub(super) use p3_maybe_rayon_06 as maybe_rayon;
pub(super) use p3_merkle_tree_06 as merkle_tree;
pub(super) use p3_monty_31_06 as monty_31;
pub(super) use p3_poseidon2_06 as poseidon2;
pub(super) use p3_symmetric_06 as symmetric;
pub(super) use p3_uni_stark_06 as uni_stark;
