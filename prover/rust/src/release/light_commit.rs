//! Commits to the preprocessed columns of a handle: for its set-up, and again for a call that falls back.

use std::cell::{Cell, RefCell};

use p3::air::BaseAir;
use p3::batch_stark::ProverData;
use p3::batch_stark::common::GlobalPreprocessed;
use p3::commit::Pcs;
use p3::field::PrimeCharacteristicRing;
use p3::matrix::Matrix;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{StarkGenericConfig, Val};

use super::api::{StarkPcs, committed};
use super::commitment::Committed;
use super::light::Request;
use super::like::{Data, least_hiding_rows};
use super::rebuilt::{Columns, Commitments, commitments};
use super::set_up::{SetUp, values};
use super::{copies, fields, p3};
use crate::call::guarded;
use crate::erased::{Erased, unbox};
use crate::fallback::Fallback;
use crate::format::as_bytes;
use crate::format::definition::Encoded;
use crate::format::handle::lasting_checksum;
use crate::format::prime::Prime;
use crate::handle::{Key, Size, is_stale, stale, words_checksum};
use crate::prepared::Exports;
use crate::settings::{self, FallbackMode};
use crate::statistics::record_set_up;
use crate::{Error, engine, set_up, warning};

fn into_words<F>(values: Vec<RowMajorMatrix<F>>) -> Result<Vec<Vec<u32>>, Error> {
    values
        .into_iter()
        .map(|matrix| fields::words(&matrix.values))
        .collect()
}

/// Is `words_checksum` for matrices, which it does not copy.
pub(super) fn values_checksum<F>(values: &[RowMajorMatrix<F>], prime: Prime) -> Result<u64, Error> {
    let words = values
        .iter()
        .map(|matrix| fields::in_memory(&matrix.values));
    let words = words.collect::<Result<Vec<_>, _>>()?;
    Ok(lasting_checksum(
        words
            .into_iter()
            .map(|words| prime.reduced(as_bytes(words))),
    ))
}

pub(super) fn another_scheme() -> Error {
    Error::Invalid {
        reason:
            "the configuration does not commit to columns as its parameters or its stand-in say"
                .into(),
        remedy:
            "Build the stand-in with the parameters of your configuration, or use Plonky3's set-up."
                .into(),
    }
}

/// Returns upstream's encoding of the commitment, and the checksum of the values.
pub(super) fn commit<SC: StarkGenericConfig, A: BaseAir<Val<SC>>>(
    set_up: &SetUp<'_, SC, A>,
    key: &Key,
    encoded: &Encoded,
    request: &Request<'_>,
) -> Result<(Vec<u8>, u64), Error> {
    let scheme = commitments::<SC>(key).ok_or_else(another_scheme)?;
    if guarded(|| agrees(set_up.config, key, &*scheme)) != Ok(Some(())) {
        return Err(another_scheme());
    }
    let values = into_words(set_up.values()?)?;
    let (sizes, salts, checksum) = (
        &key.sizes[..],
        &key.draw_salts()[..],
        words_checksum(&values),
    );
    let commit_here = |values: &[Vec<u32>]| {
        scheme
            .cap(Columns {
                sizes,
                values,
                salts,
            })
            .ok_or_else(another_scheme)
    };
    if request.is_free && !settings::engine_is_on() {
        return Ok((commit_here(&values)?, checksum));
    }

    let audit = RefCell::new(scheme.audit(Columns {
        sizes,
        values: &values,
        salts,
    }));
    // The values are freed as soon as they have been sent.
    let unsent = Cell::new(Some(values));
    let take_values = || match unsent.take() {
        Some(values) => Ok(values),
        None => Some(into_words(set_up.values()?)?)
            .filter(|values| words_checksum(values) == checksum)
            .ok_or_else(|| Error::invalid("an AIR returns other preprocessed values each time")),
    };
    let sent = engine::commit_lightly(
        request.identity.as_deref(),
        encoded,
        set_up.threads,
        &|| Ok(take_values()?.into_iter().chain(salts.to_vec()).collect()),
        &|stream, len| audit.borrow_mut().receive(stream, len),
        &|question| audit.borrow_mut().answer(question),
        &request.deadline,
    );
    let audit = audit.into_inner();
    let checked = sent.and_then(|()| {
        let _span = tracing::info_span!("verify").entered();
        audit.finish().ok_or_else(set_up::wrong_commitment)
    });
    let may_fall_back = request.is_free && settings::fallback_mode() != FallbackMode::Off;
    match checked {
        Ok(commitment) => {
            record_set_up();
            Ok((commitment, checksum))
        }
        // This process would need no less memory than the engine.
        Err(error) if !may_fall_back || matches!(error, Error::TooLarge { .. }) => Err(error),
        Err(error) => {
            set_up::fall_back(&error);
            Ok((commit_here(&take_values()?)?, checksum))
        }
    }
}

/// Has the caller's PCS commit to two short tables. Returns `None` unless the rebuilt functions give the same commitment.
fn agrees<SC: StarkGenericConfig>(config: &SC, key: &Key, scheme: &dyn Commitments) -> Option<()> {
    /// Such a row exceeds the rate of every supported hash.
    const WIDTH: usize = 37;
    let parameters = &key.parameters;
    let short = parameters
        .hiding
        .map_or(1, |_| least_hiding_rows(parameters));
    // The tree must reach below the cap, if that of the real columns does.
    let log_below_cap =
        (key.hashing.cap_heights[0].saturating_add(1)).saturating_sub(parameters.log_cosets());
    let tallest = key.sizes.iter().map(|size| size.rows).max()?;
    let tall = (2 * short).max(1 << log_below_cap.min(tallest.ilog2()));
    // The wide rows cost less in the short table, unless that table lies above the cap, where it would not count.
    let tables = match short.ilog2() >= log_below_cap {
        true => [(WIDTH, short), (2, tall)],
        false => [(2, short), (WIDTH, tall)],
    };
    let sizes = tables.map(|(width, rows)| Size { width, rows });
    let matrices = Vec::from(sizes.map(|Size { width, rows }| {
        let cells = (0..width * rows).map(|cell| Val::<SC>::from_usize(cell).cube());
        RowMajorMatrix::new(cells.collect(), width)
    }));
    let values = into_words(matrices.clone()).ok()?;
    let (commitment, data) = commit_with_pcs(config, matrices)?;
    let mut salts = Vec::new();
    if parameters.salt() > 0 {
        let theirs = copies::salts::<SC>(Erased::new(&data), parameters).ok()?;
        (theirs.first()?.width == parameters.salt() as usize).then_some(())?;
        salts.extend(theirs.into_iter().map(|salts| salts.values));
    }
    let ours = scheme.cap(Columns {
        sizes: &sizes,
        values: &values,
        salts: &salts,
    })?;
    (postcard::to_allocvec(&commitment).ok()? == ours).then_some(())
}

fn commit_with_pcs<SC: StarkGenericConfig>(
    config: &SC,
    matrices: Vec<RowMajorMatrix<Val<SC>>>,
) -> Option<Committed<SC>> {
    let pcs = config.pcs();
    let with_domain = |matrix: RowMajorMatrix<Val<SC>>| {
        (
            pcs.natural_domain_for_degree(matrix.height() << config.is_zk()),
            matrix,
        )
    };
    committed(StarkPcs::commit_preprocessing(
        pcs,
        matrices.into_iter().map(with_domain),
    ))
}

/// Returns the extension and the tree that upstream's prover needs, unless the circuit has no preprocessed columns.
pub(crate) fn commit_again<SC: StarkGenericConfig, A: BaseAir<Val<SC>>>(
    config: &SC,
    airs: &[A],
    exports: &Exports,
    fallback: &Fallback,
) -> Result<Option<Data<SC>>, Error> {
    if let Some(error) = fallback.error.as_deref().filter(|error| is_stale(error)) {
        return Err(error.clone());
    }
    let Some(handle) = exports
        .handle()
        .filter(|handle| !handle.key.sizes.is_empty())
    else {
        return Ok(None);
    };
    let key = &handle.key;
    let values = values(airs, &handle.record.degree_bits, config.is_zk()).map_err(stale)?;
    handle.check_values(values_checksum(&values, key.parameters.prime)?)?;
    if fallback.error.is_some() {
        warning::once(
            "a call with a handle that falls back repeats Plonky3's whole set-up, with its time and its memory.",
        );
    }
    let data = if key.salts.is_some() {
        let (values, salts) = (&into_words(values)?, &key.draw_salts());
        let columns = Columns {
            sizes: &key.sizes,
            values,
            salts,
        };
        commitments::<SC>(key).and_then(|scheme| unbox(scheme.salted_data(columns)?))
    } else {
        let committed = commit_with_pcs(config, values);
        // Loading a handle compares only the stand-in of a configuration that has one.
        if let Some((commitment, _)) = &committed
            && postcard::to_allocvec(commitment).as_ref() != Ok(&handle.record.commitment)
        {
            return Err(stale("the configuration gives another commitment"));
        }
        committed.map(|(_, data)| data)
    };
    let missing = || {
        Error::unsupported(
            "Plonky3's prover data cannot be built for this configuration and these tables",
        )
    };
    data.map(Some).ok_or_else(missing)
}

/// Returns a copy of a batch's data that has the given tree.
pub(crate) fn with_tree<SC: StarkGenericConfig>(
    data: &ProverData<SC>,
    tree: Option<Data<SC>>,
) -> ProverData<SC> {
    let mut copy = ProverData::empty(0);
    copy.common.lookups.clone_from(&data.common.lookups);
    copy.common.preprocessed =
        (data.common.preprocessed.as_ref()).map(|global| GlobalPreprocessed {
            commitment: global.commitment.clone(),
            instances: global.instances.clone(),
            matrix_to_instance: global.matrix_to_instance.clone(),
        });
    copy.prover_only.preprocessed_prover_data = tree;
    copy
}
