//! Compares the engine with the released Plonky3 crates.
