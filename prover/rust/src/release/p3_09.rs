//! The crates of Plonky3 0.9, under the names that the code for all releases uses.

pub(super) use p3_air_09 as air;
pub(super) use p3_baby_bear_09 as baby_bear;
pub(super) use p3_batch_stark_09 as batch_stark;
pub(super) use p3_challenger_09 as challenger;
pub(super) use p3_commit_09 as commit;
pub(super) use p3_dft_09 as dft;
pub(super) use p3_field_09 as field;
pub(super) use p3_fri_09 as fri;
pub(super) use p3_goldilocks_09 as goldilocks;
pub(super) use p3_keccak_09 as keccak;
pub(super) use p3_koala_bear_09 as koala_bear;
pub(super) use p3_lookup_09 as lookup;
pub(super) use p3_matrix_09 as matrix;
pub(super) use p3_maybe_rayon_09 as maybe_rayon;
pub(super) use p3_merkle_tree_09 as merkle_tree;
pub(super) use p3_monty_31_09 as monty_31;
pub(super) use p3_poseidon2_09 as poseidon2;
pub(super) use p3_symmetric_09 as symmetric;
pub(super) use p3_uni_stark_09 as uni_stark;
