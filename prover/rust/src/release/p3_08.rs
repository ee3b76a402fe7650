//! The crates of Plonky3 0.8, under the names that the code for all releases uses.

pub(super) use p3_air_08 as air;
pub(super) use p3_baby_bear_08 as baby_bear;
pub(super) use p3_batch_stark_08 as batch_stark;
pub(super) use p3_challenger_08 as challenger;
pub(super) use p3_commit_08 as commit;
pub(super) use p3_dft_08 as dft;
pub(super) use p3_field_08 as field;
pub(super) use p3_fri_08 as fri;
pub(super) use p3_goldilocks_08 as goldilocks;
pub(super) use p3_keccak_08 as keccak;
pub(super) use p3_koala_bear_08 as koala_bear;
pub(super) use p3_lookup_08 as lookup;
pub(super) use p3_matrix_08 as matrix;
pub(super) use p3_maybe_rayon_08 as maybe_rayon;
pub(super) use p3_merkle_tree_08 as merkle_tree;
pub(super) use p3_monty_31_08 as monty_31;
pub(super) use p3_poseidon2_08 as poseidon2;
pub(super) use p3_symmetric_08 as symmetric;
pub(super) use p3_uni_stark_08 as uni_stark;
