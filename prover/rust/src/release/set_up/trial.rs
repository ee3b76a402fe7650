//! Checks the stand-in of a key or of `check` without drawing from the configuration's generators.
//! The rules about weaknesses read the stand-in, so a weaker configuration must not pass for it.
//!
//! Every commitment by the caller's PCS would draw from them, but its verifier does not. This machine's engine
//! therefore proves a table of zeros as the stand-in would, and the caller's verifier must accept that proof.

use std::sync::Arc;

use p3::air::{Air, AirBuilder, BaseAir, WindowAccess};
use p3::challenger::GrindingChallenger;
use p3::commit::{Pcs, PolynomialSpace};
use p3::field::PrimeCharacteristicRing;
use p3::matrix::Matrix;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{Proof, StarkGenericConfig, Val, verify};

use super::commitments::commitments;
use super::export::like;
use super::export::pcs_types::Data;
use super::export::uni::Uni;
use super::facts::{FORMAT, StarkPcs, hides};
use super::light_commit::{commit_with_pcs, into_words};
use super::p3;
use super::rebuilt::Columns;
use super::salts::{FieldSalts, default_generator};
use crate::Error;
use crate::base::erased::unbox;
use crate::base::limits::Deadline;
use crate::base::panics::guarded;
use crate::export::call::Call;
use crate::export::key::{KeySpec, Salts, Size};
use crate::export::reading::Reading;
use crate::export::stand_in::{StandIn, mismatch};
use crate::format::saturate;
use crate::format::scheme::Hiding;
use crate::transport::engine;

/// Such a row exceeds the rate of every supported hash.
const WIDTH: usize = 37;

/// A cap that needs a taller trial would not fit into a proof.
const MAX_LOG_ROWS: u32 = 16;

/// Has the square of its first column in its second column.
struct Square;

impl<F> BaseAir<F> for Square {
    fn width(&self) -> usize {
        WIDTH
    }

    fn main_next_row_columns(&self) -> Vec<usize> {
        Vec::new()
    }
}

impl<AB: AirBuilder> Air<AB> for Square {
    fn eval(&self, builder: &mut AB) {
        let main = builder.main();
        let row = main.current_slice();
        builder.assert_eq(row[0] * row[0], row[1]);
    }
}

/// Refuses a stand-in whose proofs the configuration does not accept, or that hides differently. Their types must have been compared.
pub(crate) fn admit<SC>(
    config: &SC,
    stand_in: &Arc<StandIn>,
    deadline: &Deadline,
) -> Result<(), Error>
where
    SC: StarkGenericConfig<Challenger: GrindingChallenger<Witness = Val<SC>>>,
{
    // The comparison is compiled only for a configuration that hides.
    type Compare<SC> = fn(&SC, &StandIn) -> Result<(), Error>;
    let compare: Compare<SC> = const {
        if hides::<SC>() {
            compare_hiding::<SC>
        } else {
            |_, _| Ok(())
        }
    };
    compare(config, stand_in)?;

    // FRI must fold, and the tree must reach below the cap, so that another cap shows.
    let parameters = &stand_in.parameters;
    let log_for_cap = stand_in.hashing.cap_heights[0].saturating_sub(parameters.log_cosets());
    let rows = 2 * like::least_folding_rows(parameters).max(1 << log_for_cap.min(MAX_LOG_ROWS));
    let call = Uni {
        config,
        air: &Square,
        trace: &RowMajorMatrix::new(Val::<SC>::zero_vec(rows * WIDTH), WIDTH),
        public_values: &[],
        preprocessed: None,
        reading: Reading::like(Ok(stand_in.clone())),
    };
    let threads = call.pool_size().unwrap_or(1);
    let (mut delivery, encoded) =
        engine::prove(&call, &call.outline()?, threads, None, false, deadline)?;
    if call.converts() {
        delivery.bytes = engine::convert(None, &encoded, &delivery.bytes, deadline)?;
    }
    let verify = |proof: &Proof<SC>| {
        verify(config, &Square, proof, &[]).map_err(|error| format!("{error:?}"))
    };
    delivery
        .accept(&verify)
        .map(drop)
        .map_err(|error| mismatch(format!("in a trial, {error}")))
}

fn compare_hiding<SC: StarkGenericConfig>(config: &SC, stand_in: &StandIn) -> Result<(), Error> {
    let Some(theirs) = stand_in.parameters.hiding else {
        return Ok(());
    };
    let mut own = theirs;
    // Verifiers before Plonky3 0.8 do not count the random codewords.
    if FORMAT == 7 {
        let counted = guarded(|| count_codewords(config, stand_in, theirs))
            .ok()
            .flatten();
        own.random_codewords =
            counted.ok_or_else(|| mismatch("their random codewords or their blow-ups differ"))?;
    }
    like::compare_counts::<SC>(own, theirs)
}

/// Returns the number of columns that the caller's PCS takes for random codewords, and omits from a committed matrix.
fn count_codewords<SC: StarkGenericConfig>(
    config: &SC,
    stand_in: &StandIn,
    theirs: Hiding,
) -> Option<u32> {
    const ROWS: usize = 2;
    let width = theirs.random_codewords as usize + WIDTH;
    let (generator, prime) = (default_generator(), stand_in.parameters.prime);
    let salts: Box<dyn Salts> = Box::new(FieldSalts { generator, prime });
    let key = KeySpec {
        parameters: stand_in.parameters.clone(),
        hashing: stand_in.hashing.clone(),
        sizes: vec![Size { width, rows: ROWS }],
        salts: (theirs.salt > 0).then_some(salts),
    };
    let zeros = RowMajorMatrix::new(Val::<SC>::zero_vec(ROWS * width), width);
    let data = prover_data(config, &key, vec![zeros])?;
    let pcs = config.pcs();
    let coset = pcs
        .natural_domain_for_degree(ROWS)
        .create_disjoint_domain(ROWS);
    let kept = StarkPcs::get_evaluations_on_domain(pcs, &data, 0, coset).width();
    Some(saturate(width.checked_sub(kept)?))
}

/// Returns upstream's data of a commitment. This draws nothing from the configuration's generators.
fn prover_data<SC: StarkGenericConfig>(
    config: &SC,
    key: &KeySpec,
    values: Vec<RowMajorMatrix<Val<SC>>>,
) -> Option<Data<SC>> {
    if key.salts.is_none() {
        return Some(commit_with_pcs(config, values)?.1);
    }
    let (_, data) = commitments::<SC>(key)?.salted_data(Columns {
        sizes: &key.sizes,
        values: &into_words(values).ok()?,
        salts: &key.draw_salts(),
    })?;
    unbox(data)
}
