//! One AIR whose options give the circuits that the provers treat differently.

use std::cell::Cell;

use super::p3::air::{Air, AirBuilder, BaseAir, WindowAccess};
use super::p3::field::PrimeCharacteristicRing;
use super::p3::lookup::{Count, InteractionBuilder};
use super::p3::matrix::dense::RowMajorMatrix;
use super::circuits::F;
use super::symbolic::Periodic;

thread_local! {
    /// How often this thread has computed the preprocessed column of a `Power`.
    pub static COMPUTED: Cell<usize> = const { Cell::new(0) };
}

/// Counts up from `first` in column 0, and has a power plus an offset in column 1. It reads no next row.
///
/// uni-stark's builders have no lookups, so only a `Power<true>` has them.
#[derive(Clone)]
pub struct Power<const BATCH: bool> {
    pub rows: usize,
    pub first: usize,
    pub exponent: u64,
    pub offset: usize,
    /// Whether a preprocessed column repeats column 0.
    pub preprocessed: bool,
    /// The period of the periodic column 1, which counts up from 0.
    pub period: usize,
    /// If this is not 0, the table sends so many copies of column 0 in one message, and receives them again.
    pub message_width: usize,
    /// Whether the sent message has the periodic column instead.
    pub sends_periodic: bool,
    /// Whether column 0 is the count of both messages, without a bound.
    pub has_free_count: bool,
}

pub fn power<const BATCH: bool>(rows: usize) -> Power<BATCH> {
    Power {
        rows,
        first: 0,
        exponent: 2,
        offset: 0,
        preprocessed: false,
        period: rows,
        message_width: 0,
        sends_periodic: false,
        has_free_count: false,
    }
}

impl<const BATCH: bool> Power<BATCH> {
    fn numbers(&self) -> impl Iterator<Item = F> {
        (self.first..self.first + self.rows).map(F::from_usize)
    }

    pub fn trace(&self) -> RowMajorMatrix<F> {
        let row = |x: F| [x, x.exp_u64(self.exponent) + F::from_usize(self.offset)];
        RowMajorMatrix::new(self.numbers().flat_map(row).collect(), 2)
    }

    fn constrain<AB: AirBuilder<F = F>>(&self, builder: &mut AB) {
        let main = builder.main();
        let row = main.current_slice();
        let power = (1..self.exponent).fold(row[0].into(), |power: AB::Expr, _| power * row[0]);
        builder.assert_eq(power + F::from_usize(self.offset), row[1]);
        if self.preprocessed {
            let fixed = builder.preprocessed().current_slice()[0];
            builder.assert_eq(row[0], fixed);
        }
    }
}

impl<const BATCH: bool> BaseAir<F> for Power<BATCH> {
    fn width(&self) -> usize {
        2
    }

    fn main_next_row_columns(&self) -> Vec<usize> {
        Vec::new()
    }

    fn num_periodic_columns(&self) -> usize {
        2
    }

    fn periodic_columns(&self) -> Periodic<'_, F> {
        let column = |period| (0..period).map(F::from_usize).collect();
        [1, self.period].into_iter().map(column).collect()
    }

    fn preprocessed_width(&self) -> usize {
        self.preprocessed.into()
    }

    fn preprocessed_trace(&self) -> Option<RowMajorMatrix<F>> {
        COMPUTED.set(COMPUTED.get() + usize::from(self.preprocessed));
        (self.preprocessed).then(|| RowMajorMatrix::new_col(self.numbers().collect()))
    }
}

impl<AB: AirBuilder<F = F>> Air<AB> for Power<false> {
    fn eval(&self, builder: &mut AB) {
        self.constrain(builder);
    }
}

impl<AB: InteractionBuilder<F = F>> Air<AB> for Power<true> {
    fn eval(&self, builder: &mut AB) {
        self.constrain(builder);
        let received: AB::Expr = builder.main().current_slice()[0].into();
        let sent = match self.sends_periodic {
            true => builder.periodic_values()[1].into(),
            false => received.clone(),
        };
        let (sends, receives) = match self.has_free_count {
            true => (Count::provided(received.clone()), Count::provided(-received.clone())),
            false => (1.into(), (-1).into()),
        };
        if self.message_width > 0 {
            builder.push_interaction("loop", vec![sent; self.message_width], sends);
            builder.push_interaction("loop", vec![received; self.message_width], receives);
        }
    }
}

/// Binds the instances and the prover's data of a batch of these AIRs to the given names.
macro_rules! batch {
    ($instances:ident, $data:ident = $config:expr, $airs:expr) => {
        let traces = Vec::from_iter($airs.iter().map(Power::trace));
        let (traces, publics) = (Vec::from_iter(&traces), vec![Vec::new(); $airs.len()]);
        let $instances = StarkInstance::new_multiple($airs, &traces, &publics);
        let $data: ProverData<_> = ProverData::from_instances($config, &$instances).done();
    };
}

pub(crate) use batch;
