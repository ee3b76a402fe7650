//! Faster [Plonky3] proofs by changing one import.
//!
//! ```text
//! use rpp_p3::v08::prove;   // was: use p3_uni_stark::prove;
//! ```
//!
//! The functions of this crate have the signatures of Plonky3's. They hand the circuit and the
//! traces to the engine, a child process running `rpp-node pipe`, and return an ordinary Plonky3
//! proof. Plonky3's own verifier checks each proof with your configuration before you get it.
//! These pages call Plonky3 "upstream".
//!
//! | feature and module | Plonky3 |
//! |---|---|
//! | `v06` | 0.6, from 0.6.1 |
//! | `v07` | 0.7 |
//! | `v08`, the default | 0.8 |
//! | `v09` | 0.9, from 0.9.0-rc.1 |
//!
//! Features such as `v08-sha256` and `v08-blake3` add Plonky3's SHA-256 or BLAKE3 to one module.
//!
//! Each module has `prove`, `prove_with_preprocessed`, `prove_batch` and `Prover`. They add no
//! bound on the configuration, and one on the AIR: upstream's verifier must be able to evaluate it.
//! The README links to the environment variables and the supported configurations.
//!
//! # Example
//!
//! ```
//! # #[cfg(not(feature = "v08"))] fn main() {}
//! # #[cfg(feature = "v08")] fn main() {
//! # unsafe { std::env::remove_var("RPP_AS") }; // A test must not reach the caller's cluster.
//! # use {p3_air_08 as p3_air, p3_challenger_08 as p3_challenger, p3_commit_08 as p3_commit};
//! # use {p3_dft_08 as p3_dft, p3_field_08 as p3_field, p3_fri_08 as p3_fri};
//! # use {p3_koala_bear_08 as p3_koala_bear, p3_matrix_08 as p3_matrix};
//! # use {p3_merkle_tree_08 as p3_merkle_tree, p3_symmetric_08 as p3_symmetric};
//! # use p3_uni_stark_08 as p3_uni_stark;
//! use p3_air::{Air, AirBuilder, BaseAir, WindowAccess};
//! use p3_challenger::DuplexChallenger;
//! use p3_commit::ExtensionMmcs;
//! use p3_dft::Radix2DitParallel;
//! use p3_field::extension::BinomialExtensionField;
//! use p3_field::{Field, PrimeCharacteristicRing};
//! use p3_fri::{FriParameters, TwoAdicFriPcs};
//! use p3_koala_bear::{KoalaBear as F, default_koalabear_poseidon2_16};
//! use p3_matrix::dense::RowMajorMatrix;
//! use p3_merkle_tree::MerkleTreeMmcs;
//! use p3_symmetric::{PaddingFreeSponge, TruncatedPermutation};
//! use p3_uni_stark::{StarkConfig, verify};
//! use rpp_p3::v08::prove; // This is the only line that differs.
//!
//! /// One column that counts up.
//! struct Counter;
//!
//! impl BaseAir<F> for Counter {
//!     fn width(&self) -> usize {
//!         1
//!     }
//! }
//!
//! impl<AB: AirBuilder<F = F>> Air<AB> for Counter {
//!     fn eval(&self, builder: &mut AB) {
//!         let main = builder.main();
//!         let (this, next) = (main.current_slice()[0], main.next_slice()[0]);
//!         builder.when_transition().assert_eq(next, this + F::ONE);
//!     }
//! }
//!
//! type Packed = <F as Field>::Packing;
//! type Challenge = BinomialExtensionField<F, 4>;
//! let perm = default_koalabear_poseidon2_16();
//! let leaves = PaddingFreeSponge::<_, 16, 8, 8>::new(perm.clone());
//! let nodes = TruncatedPermutation::<_, 2, 8, 16>::new(perm.clone());
//! let trees = MerkleTreeMmcs::<Packed, Packed, _, _, 2, 8>::new(leaves, nodes, 0);
//! let fri = FriParameters::new_testing(ExtensionMmcs::<F, Challenge, _>::new(trees.clone()), 0);
//! let pcs = TwoAdicFriPcs::new(Radix2DitParallel::<F>::default(), trees, fri);
//! let challenger = DuplexChallenger::<F, _, 16, 8>::new(perm);
//! let config = StarkConfig::<_, Challenge, _>::new(pcs, challenger);
//!
//! let trace = RowMajorMatrix::new_col((0..256).map(F::from_u32).collect());
//! let proof = prove(&config, &Counter, trace, &[]).unwrap();
//! verify(&config, &Counter, &proof, &[]).unwrap();
//! # }
//! ```
//!
//! # Fallback
//!
//! When the engine makes no proof, a free function prints one warning with the cause and the
//! remedy, and calls upstream's prover, which then behaves as it always does. However, Plonky3 0.6 to 0.8
//! get only one thread for a supported hiding batch, because they can deadlock on several threads.
//! [`statistics()`] counts the outcomes. `RPP_FALLBACK` selects the policy:
//!
//! | value | small proofs | failures |
//! |---|---|---|
//! | `on`, the default | go to upstream | fall back |
//! | `unsupported` | go to the engine | fall back |
//! | `off` | go to the engine | panic |
//!
//! With `RPP_ENGINE=off`, the free functions call upstream's prover, whatever `RPP_FALLBACK` and
//! `RPP_AS` say, and warn only if the proof will be weak or invalid. Use it for tests that prove
//! invalid traces or compare seeded hiding proofs.
//!
//! # Clusters
//!
//! If `RPP_AS` names the directory of an identity, which `rpp-node join` creates, the free functions
//! send every proof to that identity's cluster, however small it is. A cluster that is down or refuses
//! the job causes one warning, and this machine's engine makes the proof. With `RPP_FALLBACK=off`,
//! the call panics instead.
//!
//! **Every worker that is given the job reads the traces, also those of a hiding proof.** The
//! cluster's voters store traces of up to 64 MiB. Larger traces, and those of a hiding proof, are
//! *attached*: they go straight to the worker, so the job needs this program until it has ended.
//!
//! `Prover::cluster` selects a cluster in the program. Its `submit` methods return a [`Pending`]
//! proof, so that one thread can keep many workers busy.
//!
//! # Hiding
//!
//! Every module supports `HidingFriPcs`. Each call draws 32 bytes from the operating
//! system, from which the engine derives all masks and salts. The engine does not use the
//! configuration's generators, so a fixed seed does not give a fixed proof. Upstream still uses
//! them for the salts of preprocessed columns, and for every proof that is small or falls back, so
//! seed them from the operating system. The crate warns when such a proof uses them.
//!
//! The engine refuses a table that is too short for its queries, and too few random codewords.
//! **Plonky3 0.6 and 0.7 then make a proof that can reveal the table's whole trace.** A free function
//! returns that proof with a warning that names the table, or panics with `RPP_FALLBACK=off`.
//!
//! Traces, seeds and masks stay in memory, unless `RPP_DUMP` is set, which writes the traces. The
//! crate cannot keep them out of swap or out of a core dump of your own program. No outside audit
//! of the engine's masking exists.
//!
//! # Your own types
//!
//! A configuration with your own hash, challenger, DFT or generator type is not recognised, even if
//! that type only forwards to a supported one. A *stand-in* is a supported configuration that has the
//! same proofs, and from which the crate reads the parameters. `set_stand_in` names it for the free
//! functions, and `Prover::like` for one prover.
//!
//! ```text
//! set_stand_in(&my_config, &standard_config);
//! let proof = prove(&my_config, &air, trace, &public_values)?;
//! ```
//!
//! A stand-in also works on a cluster, and for a PCS that wraps upstream's. It declares what your types
//! conceal: the random codewords, and the salts of the committed rows and of FRI's trees. Each hiding call
//! compares that declaration with your PCS before the traces leave the program.
//!
//! # Preprocessed columns
//!
//! After upstream's set-up, the engine takes the hashes of the preprocessed columns from the prover's
//! data. To let the engine make the set-up too, change one more import:
//!
//! ```text
//! use rpp_p3::v08::setup_preprocessed;   // was: use p3_uni_stark::setup_preprocessed;
//! use rpp_p3::v08::ProverData;           // was: use p3_batch_stark::ProverData;
//! ```
//!
//! The result equals upstream's, so it also serves upstream's prover and verifier. Upstream still makes
//! the set-up if it is faster, if the configuration hides or is not supported, or if the engine fails.
//!
//! # Many proofs of one circuit
//!
//! Each call evaluates the AIR symbolically, which is a large part of the time for short, wide
//! tables. `Prover::prepare` and `Prover::prepare_batch` return a circuit that does this only once.
//!
//! ```text
//! let circuit = Prover::local()?.prepare(&config, &air, None);
//! let proof = circuit.prove(&trace, &public_values)?;
//! ```
//!
//! # Checking a circuit
//!
//! `check` looks for mistakes that let a prover prove a false statement, such as an assertion that
//! applies to no row. It needs no trace, so call it in a test:
//!
//! ```text
//! rpp_p3::v08::check(&config, &[air], &[]).unwrap();
//! ```
//!
//! # Heavy circuits
//!
//! Upstream's prover data holds the whole extension of the preprocessed columns. A *light set-up* holds none of it:
//! this machine's engine commits one coset at a time, also with hiding, and the crate checks the rows as they arrive.
//! The result has upstream's verifying data, and is a *handle* that proves and that a later process can load.
//!
//! ```text
//! let set_up = LightSetUp::new().with_salts(|| StdRng::seed_from_u64(PUBLIC_SEED));
//! let batch = set_up.batch(&config, &airs, &degree_bits)?;   // or circuit(&config, &air, degree_bits)
//! std::fs::write(path, batch.to_bytes())?;
//!
//! let batch = set_up.load_batch(&config, &airs, &std::fs::read(path)?)?;
//! let proof = batch.prove(&traces, &public_values)?;
//! verify_batch(&config, &airs, &proof, &public_values, batch.common())?;
//! ```
//!
//! A call computes and sends the preprocessed values only if the engine or the cluster lacks them. A call that falls
//! back needs upstream's data after all, so it takes the time and the memory of upstream's set-up in addition to
//! those of upstream's proof. It frees that data afterwards.
//!
//! # Typed errors
//!
//! The methods of `Prover` never fall back, and return an [`Error`] instead.
//!
//! ```
//! # #[cfg(feature = "v08")] mod example {
//! # use p3_air_08::{Air, DebugConstraintBuilder};
//! # use p3_challenger_08::GrindingChallenger;
//! # use p3_matrix_08::dense::RowMajorMatrix;
//! # use p3_uni_stark_08::{QuotientAir, StarkGenericConfig, Val, VerifierConstraintFolder};
//! use rpp_p3::Error;
//! use rpp_p3::v08::Prover;
//!
//! # fn run<SC, A>(config: SC, air: A, trace: RowMajorMatrix<Val<SC>>) -> Result<(), Error>
//! # where
//! #     SC: StarkGenericConfig<Challenger: GrindingChallenger<Witness = Val<SC>>>,
//! #     A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
//! #     A: for<'a> Air<DebugConstraintBuilder<'a, Val<SC>>>,
//! # {
//! match Prover::local()?.prove(&config, &air, trace, &[]) {
//!     Ok(proof) => println!("proved 2^{} rows", proof.degree_bits),
//!     Err(Error::Unsatisfied { row: Some(row), .. }) => println!("row {row} is wrong"),
//!     Err(error) => println!("{}: {error}. {}", error.code(), error.remedy()),
//! }
//! # Ok(()) } }
//! ```
//!
//! # Ending a call early
//!
//! ```no_run
//! # #[cfg(feature = "v08")] {
//! let cancellation = rpp_p3::Cancellation::new();
//! let prover = rpp_p3::v08::Prover::local()?
//!     .with_time_limit(std::time::Duration::from_secs(60))
//!     .with_cancellation(&cancellation);
//! std::thread::spawn(move || cancellation.cancel());
//! # }
//! # Ok::<(), rpp_p3::Error>(())
//! ```
//!
//! A call notices both while it waits for the engine or the cluster, but not while it evaluates your
//! AIR, copies the traces or verifies. The engine abandons that proof and continues the others. A job
//! that a cluster has accepted keeps running, unless `Prover::with_deadline` ends it. [`stop_engine`]
//! ends all calls and the engine itself.
//!
//! [Plonky3]: https://github.com/Plonky3/Plonky3

#![deny(missing_docs, unsafe_op_in_unsafe_fn)]
#![warn(clippy::undocumented_unsafe_blocks)]
// The modules in `release` are compiled once for each enabled release of Plonky3.
#![allow(clippy::duplicate_mod)]
#![cfg_attr(
    not(any(feature = "v06", feature = "v07", feature = "v08", feature = "v09")),
    allow(unused)
)]

mod api;
mod call;
mod check;
mod deadlock;
mod debug_text;
mod driver;
mod dump;
#[cfg_attr(
    not(all(
        any(target_os = "linux", target_os = "macos"),
        target_endian = "little"
    )),
    path = "engine/absent.rs"
)]
mod engine;
mod erased;
mod error;
mod fallback;
mod format;
mod handle;
mod kernels;
mod light;
mod limits;
mod list_lengths;
mod masking;
mod one_thread;
mod optional;
mod parts;
mod pending;
mod prepared;
mod prover;
mod reading;
mod rejections;
mod replay;
mod set_up;
mod settings;
mod stand_in;
mod statistics;
mod threshold;
mod type_names;
mod unsupported;
mod warning;
mod weakness;

#[cfg(feature = "v06")]
pub mod v06;
#[cfg(feature = "v07")]
pub mod v07;
#[cfg(feature = "v08")]
pub mod v08;
#[cfg(feature = "v09")]
pub mod v09;

pub use check::CheckError;
pub use error::Error;
pub use limits::{Cancellation, stop_engine};
pub use pending::{Pending, Ticket};
pub use statistics::{Statistics, statistics};
