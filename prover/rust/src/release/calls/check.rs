//! The check of a circuit for mistakes.

use p3::air::Air;
use p3::air::symbolic::SymbolicExpressionExt;
use p3::field::{Algebra, Field, PrimeCharacteristicRing};
use p3::lookup::{InteractionSymbolicBuilder, Lookups};
use p3::matrix::Matrix;
use p3::uni_stark::{StarkGenericConfig, Val};

use super::export::batch;
use super::export::fields::{prime, words};
use super::export::table::{Arguments, Trace};
use super::p3;
use crate::base::erased::Type;
use crate::base::tolerant::call_tolerantly;
use crate::calls::check::{self, Policy};
use crate::format::definition::{Outline, Shape};
use crate::{CheckError, Error};

/// The height of a table that has no preprocessed columns and no longer period. It suffices for hiding.
const ROWS: usize = 64;

/// Looks for mistakes that let a prover prove a false statement. Call it in a test.
///
/// `airs` are all tables of the circuit: one for uni-stark, or those of a batch in their order. The
/// check finds assertions that apply to no row or are always true, columns and public values that
/// nothing reads, and counts of lookups that can exceed their bound or cancel another lookup. It needs
/// no trace, and cannot tell whether a constraint is missing.
///
/// `allowed` lists the findings that are intended, as `CODE`, `CODE:TABLE` or `CODE:TABLE:INDEX`. For
/// example, `"unread-public:0:2"` allows public value 2 of table 0 to only bind the proof to a context.
/// Tables and indexes may be lists of ranges, as in `"unread-public:0:0-511,600"`.
/// rpp-node's `docs/reference/circuit-checks.md` explains the codes.
///
/// Only the field of `config` matters, and whether it hides. The call runs the `rpp-node` that
/// `RPP_NODE` or `PATH` selects, even with `RPP_ENGINE=off`, and never uses a cluster.
///
/// # Errors
///
/// Returns [`CheckError::Findings`] if there is a finding that `allowed` does not cover. Advisory
/// warnings are only printed; [`check_strict`] fails on them too.
///
/// # Panics
///
/// Panics if an AIR does.
pub fn check<SC, A>(config: &SC, airs: &[A], allowed: &[&str]) -> Result<(), CheckError>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    let strict = false;
    check_with(config, airs, Policy { allowed, strict })
}

/// Like [`check`], but also fails on advisory warnings, such as a column that can always satisfy its
/// only constraint.
///
/// # Errors
///
/// Returns [`CheckError::Findings`] if there is any finding that `allowed` does not cover.
///
/// # Panics
///
/// Panics if an AIR does.
pub fn check_strict<SC, A>(config: &SC, airs: &[A], allowed: &[&str]) -> Result<(), CheckError>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    let strict = true;
    check_with(config, airs, Policy { allowed, strict })
}

fn check_with<SC, A>(config: &SC, airs: &[A], policy: Policy<'_>) -> Result<(), CheckError>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    if airs.is_empty() {
        return Err(Error::invalid("the circuit has no tables").into());
    }
    let is_zk = config.is_zk();
    let parameters = check::parameters(prime(Type::of::<Val<SC>>())?, is_zk != 0);
    let (mut shapes, mut tables, mut values) = (Vec::new(), Vec::new(), Vec::new());
    for (position, air) in airs.iter().enumerate() {
        let fixed = air.preprocessed_trace().filter(|matrix| matrix.width > 0);
        let longest_period = air.periodic_columns().iter().map(Vec::len).max();
        let height = match &fixed {
            Some(matrix) => matrix.height(),
            None => longest_period.unwrap_or(0).max(ROWS).next_power_of_two(),
        };
        // Unpacked lookups have a weight for each message, so the engine need not infer them.
        let from_air = Lookups::<Val<SC>>::from_air::<SC::Challenge, A>;
        let lookups = call_tolerantly!(from_air, (air) => Lookups<Val<SC>>)?;
        let committed_bits = height.trailing_zeros() as usize + is_zk;
        let table = Arguments {
            position,
            air,
            trace: Trace::absent(air.width(), height),
            public_values: &Val::<SC>::zero_vec(air.num_public_values()),
            preprocessed: fixed.as_ref().map(|matrix| (matrix.width, committed_bits)),
            lookups: &lookups,
        };
        let shape = table.shape(&parameters)?;
        shapes.push(Shape { rows: &[], ..shape });
        tables.push(batch::export::<SC, A>(&table, is_zk)?);
        values.extend(fixed.map(|matrix| words(&matrix.values)).transpose()?);
    }
    check::run(&Outline { parameters, shapes }, &tables, &values, policy)
}

/// Takes the place of `Lookups::from_air` in a release that has removed it. An inherent function has precedence.
#[allow(dead_code, reason = "every known release has the function")]
trait Removed {
    #[allow(clippy::extra_unused_type_parameters, reason = "the caller names them")]
    fn from_air<EF, A>() {}
}

impl<F: Field> Removed for Lookups<F> {}
