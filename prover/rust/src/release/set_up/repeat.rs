//! Repeats upstream's whole set-up for the call of a handle that falls back.

use p3::air::BaseAir;
use p3::batch_stark::ProverData;
use p3::batch_stark::common::GlobalPreprocessed;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{StarkGenericConfig, Val};

use super::circuit::values;
use super::commitments::commitments;
use super::export::pcs_types::Data;
use super::light_commit::{commit_with_pcs, into_words, values_checksum};
use super::p3;
use super::rebuilt::Columns;
use crate::Error;
use crate::base::erased::unbox;
use crate::export::handle::{Handle, KeySpec, another_commitment, stale};

/// Returns the extension and the tree that upstream's prover needs. The circuit must have preprocessed columns.
pub(crate) fn commit_again<SC: StarkGenericConfig, A: BaseAir<Val<SC>>>(
    config: &SC,
    airs: &[A],
    handle: &Handle,
) -> Result<Data<SC>, Error> {
    let key = &handle.key;
    let values = values(airs, &handle.record.degree_bits, config.is_zk()).map_err(stale)?;
    handle.check_values(values_checksum(&values, key.parameters.prime)?)?;
    let (commitment, data) = whole_data(config, key, values).ok_or_else(|| {
        Error::unsupported(
            "Plonky3's prover data cannot be built for this configuration and these tables",
        )
    })?;
    // Loading trusts the commitment, and the audit of a set-up can miss one wrong leaf.
    if commitment != handle.record.commitment {
        return Err(another_commitment());
    }
    Ok(data)
}

/// Returns the encoded commitment and the prover's data. This draws nothing from the configuration's generators.
pub(super) fn whole_data<SC: StarkGenericConfig>(
    config: &SC,
    key: &KeySpec,
    values: Vec<RowMajorMatrix<Val<SC>>>,
) -> Option<(Vec<u8>, Data<SC>)> {
    if key.salts.is_none() {
        let (commitment, data) = commit_with_pcs(config, values)?;
        return Some((postcard::to_allocvec(&commitment).ok()?, data));
    }
    let (commitment, data) = commitments::<SC>(key)?.salted_data(Columns {
        sizes: &key.sizes,
        values: &into_words(values).ok()?,
        salts: &key.draw_salts(),
    })?;
    Some((commitment, unbox(data)?))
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
