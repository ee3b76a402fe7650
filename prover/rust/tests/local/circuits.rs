//! A small configuration and two small circuits.

use std::cell::Cell;

use super::p3::air::{Air, AirBuilder, BaseAir, ExtensionBuilder, WindowAccess};
use super::p3::batch_stark::{ProverData, StarkInstance};
use super::p3::challenger::{HashChallenger, SerializingChallenger32};
use super::p3::commit::ExtensionMmcs;
use super::p3::dft::Radix2Bowers;
use super::p3::field::PrimeCharacteristicRing;
use super::p3::field::extension::BinomialExtensionField;
use super::p3::fri::{FriParameters, TwoAdicFriPcs};
use super::p3::keccak::Keccak256Hash;
use super::p3::lookup::InteractionBuilder;
use super::p3::matrix::dense::RowMajorMatrix;
use super::p3::merkle_tree::MerkleTreeMmcs;
use super::p3::symmetric::{CompressionFunctionFromHasher, SerializingHasher};
use super::p3::uni_stark::{PreprocessedProverData, StarkConfig, setup_preprocessed};
use super::rpp::Prover;
use super::symbolic::Periodic;

pub type F = super::p3::koala_bear::KoalaBear;
pub type Trees<V> = MerkleTreeMmcs<
    V,
    u8,
    SerializingHasher<Keccak256Hash>,
    CompressionFunctionFromHasher<Keccak256Hash, 2, 32>,
    2,
    32,
>;
type Pcs<V, E> = TwoAdicFriPcs<V, Radix2Bowers, Trees<V>, ExtensionMmcs<V, E, Trees<V>>>;
pub type Challenge = BinomialExtensionField<F, 4>;
pub type Challenger = SerializingChallenger32<F, HashChallenger<u8, Keccak256Hash, 32>>;
pub type Config = StarkConfig<Pcs<F, Challenge>, Challenge, Challenger>;

pub const ROWS: usize = 32;

/// Returns a PCS without grinding, so that a statement has exactly one proof.
pub fn pcs<V, E>(cap_height: usize) -> Pcs<V, E> {
    pcs_with(cap_height, 2, 2)
}

fn pcs_with<V, E>(cap_height: usize, queries: usize, log_blowup: usize) -> Pcs<V, E> {
    let trees = |cap_height| {
        let nodes = CompressionFunctionFromHasher::new(Keccak256Hash);
        Trees::new(SerializingHasher::new(Keccak256Hash), nodes, cap_height)
    };
    let mut fri = FriParameters::new_testing(ExtensionMmcs::new(trees(0)), 0);
    (fri.commit_proof_of_work_bits, fri.query_proof_of_work_bits) = (0, 0);
    (fri.num_queries, fri.log_blowup) = (queries, log_blowup);
    TwoAdicFriPcs::new(Radix2Bowers, trees(cap_height), fri)
}

pub fn config() -> Config {
    config_with_cap(1)
}

pub fn config_with_cap(cap_height: usize) -> Config {
    Config::new(
        pcs(cap_height),
        Challenger::from_hasher(b"tests".to_vec(), Keccak256Hash),
    )
}

pub fn config_with_queries(queries: usize, log_blowup: usize) -> Config {
    Config::new(
        pcs_with(1, queries, log_blowup),
        Challenger::from_hasher(b"tests".to_vec(), Keccak256Hash),
    )
}

/// Returns a prover whose keys accept the few queries of these tests.
pub fn local() -> Prover {
    Prover::local().unwrap().with_security_floor(0)
}

/// Is `local` for a verifier.
#[cfg_attr(not(feature = "rand_chacha"), allow(dead_code))]
pub fn verifier() -> Prover {
    Prover::without_engine().with_security_floor(0)
}

/// Gives the results of Plonky3 0.6 and 0.7, which cannot fail, and those of later releases one form.
pub trait Done<T> {
    fn done(self) -> T;
}

impl<T> Done<T> for T {
    fn done(self) -> T {
        self
    }
}

impl<T, E: std::fmt::Debug> Done<T> for Result<T, E> {
    fn done(self) -> T {
        self.unwrap()
    }
}

thread_local! {
    /// Runs when a `Counter` is asked for its preprocessed column for the second time from now. The
    /// first time is for the checksum, and at the second time the engine is waiting in the middle of a call.
    pub static ON_PREPROCESSED: Cell<Option<fn()>> = const { Cell::new(None) };
    /// Holds that function between the two times.
    pub static AFTER_CHECKSUM: Cell<Option<fn()>> = const { Cell::new(None) };
    /// Runs when this thread next evaluates the constraints of a `Counter`.
    pub static ON_EVALUATION: Cell<Option<fn()>> = const { Cell::new(None) };
    /// How often this thread has evaluated the constraints of a `Counter` or a `Port`.
    pub static EVALUATIONS: Cell<usize> = const { Cell::new(0) };
}

/// Counts up from the public value in column 0, and has the squares in column 1.
///
/// Constraint 0 is the start, 1 the square, 2 the step, and 3 the preprocessed column.
pub struct Counter {
    pub preprocessed: bool,
}

pub const PLAIN: Counter = Counter {
    preprocessed: false,
};
pub const PREPROCESSED: Counter = Counter { preprocessed: true };

impl Counter {
    pub fn trace<V: PrimeCharacteristicRing + Send + Sync>() -> RowMajorMatrix<V> {
        Self::trace_with(ROWS)
    }

    pub fn trace_with<V: PrimeCharacteristicRing + Send + Sync>(rows: usize) -> RowMajorMatrix<V> {
        RowMajorMatrix::new(
            (0..rows)
                .flat_map(|i| [i, i * i])
                .map(V::from_usize)
                .collect(),
            2,
        )
    }

    pub fn setup(config: &Config) -> PreprocessedProverData<Config> {
        let data: Option<_> =
            setup_preprocessed(config, &PREPROCESSED, ROWS.ilog2() as usize).done();
        data.unwrap().0
    }
}

impl<V: PrimeCharacteristicRing + Send + Sync> BaseAir<V> for Counter {
    fn width(&self) -> usize {
        2
    }

    fn num_public_values(&self) -> usize {
        1
    }

    fn num_periodic_columns(&self) -> usize {
        1
    }

    fn periodic_columns(&self) -> Periodic<'_, V> {
        std::iter::once(vec![V::ONE; 2]).collect()
    }

    fn preprocessed_width(&self) -> usize {
        self.preprocessed.into()
    }

    fn preprocessed_trace(&self) -> Option<RowMajorMatrix<V>> {
        if let Some(hook) = AFTER_CHECKSUM.replace(ON_PREPROCESSED.take()) {
            hook();
        }
        self.preprocessed
            .then(|| RowMajorMatrix::new_col((0..ROWS).map(V::from_usize).collect()))
    }
}

impl<AB: AirBuilder<F: Send>> Air<AB> for Counter {
    fn eval(&self, builder: &mut AB) {
        EVALUATIONS.set(EVALUATIONS.get() + 1);
        if let Some(hook) = ON_EVALUATION.take() {
            hook();
        }
        let main = builder.main();
        let (this, next) = (main.current_slice(), main.next_slice());
        let (start, step) = (builder.public_values()[0], builder.periodic_values()[0]);
        builder.when_first_row().assert_eq(this[0], start);
        builder.assert_eq(this[1], this[0] * this[0]);
        builder
            .when_transition()
            .assert_eq(next[0], this[0] + step.into());
        if self.preprocessed {
            let fixed = builder.preprocessed().current_slice()[0];
            builder.assert_eq(this[0], fixed);
        }
    }
}

/// Sends or receives its first column on a bus. The other columns hold twice and three times that.
#[derive(Clone)]
pub struct Port {
    count: i32,
}

pub const PORTS: [Port; 2] = [Port { count: 1 }, Port { count: -1 }];

impl Port {
    pub fn trace(values: impl Iterator<Item = usize>) -> RowMajorMatrix<F> {
        RowMajorMatrix::new(
            values
                .flat_map(|i| [i, 2 * i, 3 * i])
                .map(F::from_usize)
                .collect(),
            3,
        )
    }

    pub fn batch<'a>(
        config: &Config,
        traces: &'a [RowMajorMatrix<F>; 2],
    ) -> (Vec<StarkInstance<'a, Config, Self>>, ProverData<Config>) {
        let instance = |(air, trace)| StarkInstance {
            air,
            trace,
            public_values: Vec::new(),
        };
        let instances: Vec<_> = PORTS.iter().zip(traces).map(instance).collect();
        let data = ProverData::from_instances(config, &instances).done();
        (instances, data)
    }
}

impl BaseAir<F> for Port {
    fn width(&self) -> usize {
        3
    }
}

impl<AB: ExtensionBuilder<F = F> + InteractionBuilder> Air<AB> for Port {
    fn eval(&self, builder: &mut AB) {
        EVALUATIONS.set(EVALUATIONS.get() + 1);
        let main = builder.main();
        let row = main.current_slice();
        // A lifted constraint stands before a plain one, so the export must keep their order.
        let lift = |expression: AB::Expr| AB::ExprEF::from(expression);
        builder.assert_zero_ext(lift(row[0] + row[0]) - lift(row[1].into()));
        builder.assert_eq(row[2], row[0] + row[1]);
        builder.push_interaction("wire", [row[0]], self.count);
    }
}
