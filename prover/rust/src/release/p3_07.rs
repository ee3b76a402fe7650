//! The crates of Plonky3 0.7, under the names that the code for all releases uses.

pub(super) use p3_air_07 as air;
pub(super) use p3_baby_bear_07 as baby_bear;
pub(super) use p3_batch_stark_07 as batch_stark;
pub(super) use p3_challenger_07 as challenger;
pub(super) use p3_commit_07 as commit;
pub(super) use p3_dft_07 as dft;
pub(super) use p3_field_07 as field;
pub(super) use p3_fri_07 as fri;
pub(super) use p3_goldilocks_07 as goldilocks;
pub(super) use p3_keccak_07 as keccak;
pub(super) use p3_koala_bear_07 as koala_bear;
pub(super) use p3_lookup_07 as lookup;
pub(super) use p3_matrix_07 as matrix;
pub(super) use p3_maybe_rayon_07 as maybe_rayon;
pub(super) use p3_merkle_tree_07 as merkle_tree;
pub(super) use p3_monty_31_07 as monty_31;
pub(super) use p3_poseidon2_07 as poseidon2;
pub(super) use p3_symmetric_07 as symmetric;
pub(super) use p3_uni_stark_07 as uni_stark;
