//! A call of uni-stark's prover.

use p3::air::Air;
use p3::air::symbolic::SymbolicAirBuilder;
use p3::matrix::Matrix;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{
    PreprocessedProverData, PreprocessedVerifierKey, StarkGenericConfig, Val,
    get_log_num_quotient_chunks,
};

use super::constraints::Constraints;
use super::pcs_types::commitment;
use super::symbolic::{IS_06, log_chunks};
use super::table::{Arguments, Trace, encode_commitment};
use super::{config, copies, p3, preprocessed, threads};
use crate::Error;
use crate::base::erased::Erased;
use crate::export::call::Call;
use crate::export::key::KeyState;
use crate::export::reading::Reading;
use crate::format::definition::{Outline, Table};
use crate::format::scheme::{Hashing, Kind};

/// The arguments of `prove_with_preprocessed`.
pub(crate) struct Uni<'a, SC: StarkGenericConfig, A> {
    pub config: &'a SC,
    pub air: &'a A,
    pub trace: &'a RowMajorMatrix<Val<SC>>,
    pub public_values: &'a [Val<SC>],
    pub preprocessed: Option<&'a PreprocessedProverData<SC>>,
    pub reading: Reading,
}

impl<SC: StarkGenericConfig, A> Uni<'_, SC, A> {
    pub(crate) fn verifier_key(&self) -> Option<PreprocessedVerifierKey<SC>> {
        if let Some(key) = self.reading.key() {
            return verifier_key(key);
        }
        self.preprocessed.map(|data| PreprocessedVerifierKey {
            width: data.width,
            degree_bits: data.degree_bits,
            commitment: data.commitment.clone(),
        })
    }

    fn table(&self) -> Arguments<'_, Val<SC>, A> {
        Arguments {
            position: 0,
            air: self.air,
            trace: Trace::of(self.trace),
            public_values: self.public_values,
            preprocessed: self.verifier_key().map(|key| (key.width, key.degree_bits)),
            lookups: &[],
        }
    }
}

impl<SC: StarkGenericConfig, A: Air<SymbolicAirBuilder<Val<SC>>>> Call for Uni<'_, SC, A> {
    fn outline(&self) -> Result<Outline<'_>, Error> {
        let parameters = config::parameters(self.config, &self.reading, Kind::Uni)?;
        let shapes = vec![self.table().shape(&parameters)?];
        Ok(Outline { parameters, shapes })
    }

    fn tables(&self) -> Result<Vec<Table>, Error> {
        Ok(vec![export::<SC, A>(&self.table(), self.config.is_zk())?])
    }

    fn hashing(&self) -> Result<Hashing, Error> {
        config::hashing(self.config, &self.reading)
    }

    fn commitment(&self) -> Result<Vec<u8>, Error> {
        let parameters = || config::parameters(self.config, &self.reading, Kind::Uni);
        encode_commitment(
            self.verifier_key().as_ref().map(|key| &key.commitment),
            parameters,
        )
    }

    fn hides(&self) -> bool {
        self.config.is_zk() != 0
    }

    fn lookups(&self) -> Vec<Table> {
        Vec::new()
    }

    fn upstream_defect(&self) -> Option<String> {
        config::quotient_defect(self, &|_| {
            let (layout, is_zk) = (self.table().layout(), self.config.is_zk());
            let rule = get_log_num_quotient_chunks::<Val<SC>, _>;
            log_chunks!(rule, self.air, layout, self.trace.height(), is_zk)
        })
    }

    fn is_committed(&self, _: usize) -> bool {
        self.preprocessed.is_some_and(|data| {
            preprocessed::is_committed(self.config, &self.table(), &data.prover_data, 0)
        })
    }

    fn preprocessed(&self, _: usize) -> Result<Option<(usize, Vec<u32>)>, Error> {
        self.table().preprocessed_values()
    }

    fn preprocessed_checksum(&self, _: usize) -> Option<u64> {
        self.table().preprocessed_checksum()
    }

    fn preprocessed_salts(&self) -> Result<Vec<Vec<u32>>, Error> {
        let parameters = self.outline()?.parameters;
        let salts = |data| copies::salt_words::<SC>(Erased::new(data), &parameters);
        let data = self.preprocessed.map(|data| &data.prover_data);
        data.map_or(Ok(Vec::new()), salts)
    }

    fn preprocessed_nodes(&self, depth: usize) -> Option<Vec<u32>> {
        let data = Erased::new(&self.preprocessed?.prover_data);
        copies::level::<SC>(data, &self.outline().ok()?.parameters, depth)
    }

    fn converts(&self) -> bool {
        IS_06
    }

    fn reading(&self) -> &Reading {
        &self.reading
    }

    fn types(&self) -> &'static str {
        std::any::type_name::<Self>()
    }

    fn pool_size(&self) -> Option<usize> {
        threads::pool_size()
    }
}

/// Returns upstream's verifier key for the key of one AIR.
pub(crate) fn verifier_key<SC: StarkGenericConfig>(
    key: &KeyState,
) -> Option<PreprocessedVerifierKey<SC>> {
    Some(PreprocessedVerifierKey {
        width: key.spec.sizes.first()?.width,
        degree_bits: key.record.degree_bits[0],
        commitment: commitment::<SC>(key)?,
    })
}

/// Evaluates the AIR symbolically.
pub(crate) fn export<SC: StarkGenericConfig, A: Air<SymbolicAirBuilder<Val<SC>>>>(
    table: &Arguments<'_, Val<SC>, A>,
    is_zk: usize,
) -> Result<Table, Error> {
    let layout = table.layout();
    let mut builder = SymbolicAirBuilder::new(layout);
    table.air.eval(&mut builder);
    let constraints = Constraints {
        base: builder.base_constraints(),
        extension: builder.extension_constraints(),
        order: builder.constraint_layout(),
    };
    drop(builder);
    table.export(constraints, |air| {
        let rule = get_log_num_quotient_chunks::<Val<SC>, _>;
        log_chunks!(rule, air, layout, table.trace.height, is_zk) + is_zk
    })
}
