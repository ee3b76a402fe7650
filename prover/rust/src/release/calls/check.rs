//! The check of a circuit for mistakes.

use p3::air::Air;
use p3::air::symbolic::SymbolicExpressionExt;
use p3::challenger::GrindingChallenger;
use p3::field::{Algebra, Field, PrimeCharacteristicRing};
use p3::lookup::{InteractionSymbolicBuilder, Lookups};
use p3::matrix::Matrix;
use p3::uni_stark::{StarkGenericConfig, Val};

use super::export::fields::{prime, words};
use super::export::table::{Arguments, Trace};
use super::export::{batch, config, like};
use super::p3;
use super::set_up::trial;
use crate::base::erased::Type;
use crate::base::limits::Limits;
use crate::base::tolerant::call_tolerantly;
use crate::calls::check;
use crate::export::reading::Reading;
use crate::export::stand_in;
use crate::format::definition::{Outline, Shape};
use crate::format::scheme::{Hashing, Kind, Parameters};
use crate::weakness::least_hiding_rows;
use crate::{CheckError, Error, Weakness};

/// The least height of a table whose AIR does not fix its height.
const ROWS: u64 = 256;

/// Looks for mistakes that let a prover prove a false statement. Call it in a test.
///
/// `airs` are all tables of the circuit: one for uni-stark, or those of a batch in their order. The
/// check finds assertions that apply to no row or are always true, columns and public values that
/// nothing reads, and counts of lookups that can exceed their bound or cancel another lookup. It needs
/// no trace. **It misses most mistakes of intent**, such as a constraint that is wrong or missing.
///
/// It also finds the [weaknesses](crate#weaknesses) of the configuration. Only preprocessed columns tell it the height
/// of a table, so it takes the other tables to be tall enough. The set-up of a key checks the real heights.
///
/// `allowed` lists the findings that are intended, as `CODE`, `CODE:TABLE` or `CODE:TABLE:INDEX`. For
/// example, `"unread-public:0:2"` allows public value 2 of table 0 to only bind the proof to a context.
/// Tables and indexes may be lists of ranges, as in `"unread-public:0:0-511,600"`.
/// The name of a weakness accepts that weakness, and `"security-floor:60"` lowers the floor to 60 proven bits.
/// rpp-node's `docs/reference/circuit-checks.md` explains the codes.
///
/// The call runs the `rpp-node` that `RPP_NODE` or `PATH` selects,
/// even with `RPP_ENGINE=off`, and never uses a cluster.
///
/// # Errors
///
/// Returns [`CheckError::Findings`] if there is a finding that `allowed` does not cover. Returns
/// [`CheckError::Failed`] for a configuration that is not supported and has no stand-in, unless `allowed` has `"not-checked"`.
///
/// # Panics
///
/// Panics if an AIR does.
pub fn check<SC, A>(config: &SC, airs: &[A], allowed: &[&str]) -> Result<(), CheckError>
where
    SC: StarkGenericConfig<Challenger: GrindingChallenger<Witness = Val<SC>>>,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    if airs.is_empty() {
        return Err(Error::invalid("the circuit has no tables").into());
    }
    let is_zk = config.is_zk();
    let prime = prime(Type::of::<Val<SC>>())?;
    let (parameters, hashing) =
        read(config).or_else(|cause| check::placeholder(prime, is_zk != 0, allowed, cause))?;
    let free_height = sufficient_height(&parameters, &hashing);
    let (mut shapes, mut tables, mut values) = (Vec::new(), Vec::new(), Vec::new());
    for (position, air) in airs.iter().enumerate() {
        let fixed = air.preprocessed_trace().filter(|matrix| matrix.width > 0);
        let longest_period = air.periodic_columns().iter().map(Vec::len).max();
        let height = match &fixed {
            Some(matrix) => matrix.height(),
            None => longest_period
                .unwrap_or(0)
                .max(free_height)
                .next_power_of_two(),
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
    let outline = Outline { parameters, shapes };
    check::run(&outline, hashing, &tables, &values, allowed)
}

/// Reads a configuration, or else its stand-in after a trial.
fn read<SC>(config: &SC) -> Result<(Parameters, Hashing), Error>
where
    SC: StarkGenericConfig<Challenger: GrindingChallenger<Witness = Val<SC>>>,
{
    let stand_in = stand_in::registered(Type::of::<SC>()).filter(|_| !config::is_supported(config));
    let reading = match stand_in.transpose()? {
        Some(stand_in) => {
            like::compare_types(config, &stand_in)?;
            // The trial has no secret, and short salts become a finding.
            let mut limits = Limits::default();
            limits.accepted = limits.accepted.with(Weakness::ShortSalt);
            trial::admit(config, &stand_in, &limits.begin())?;
            Reading::like(Ok(stand_in))
        }
        None => Reading::default(),
    };
    let parameters = config::parameters(config, &reading, Kind::Batch)?;
    Ok((parameters, config::hashing(config, &reading)?))
}

/// Returns a height that is enough for the masks, the Merkle cap and FRI's final polynomial.
fn sufficient_height(parameters: &Parameters, hashing: &Hashing) -> usize {
    let for_masks = parameters
        .hiding
        .map_or(0, |_| least_hiding_rows(parameters, true));
    let log_for_cap = hashing.cap_heights[0].saturating_sub(parameters.log_cosets());
    let log_rows = log_for_cap.max(parameters.log_final_poly_len.saturating_add(1));
    let log_rows = log_rows.min(parameters.prime.two_adicity());
    ROWS.max(for_masks).max(1 << log_rows) as usize
}

/// Takes the place of `Lookups::from_air` in a release that has removed it. An inherent function has precedence.
#[allow(dead_code, reason = "every known release has the function")]
trait Removed {
    #[allow(clippy::extra_unused_type_parameters, reason = "the caller names them")]
    fn from_air<EF, A>() {}
}

impl<F: Field> Removed for Lookups<F> {}
