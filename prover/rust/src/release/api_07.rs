#![allow(clippy::multiple_bound_locations)]
use super::p3;
use crate::Error;
use p3::air::Air;
use p3::air::symbolic::SymbolicExpressionExt;
use p3::batch_stark::{BatchProof, ProverData, StarkInstance};
use p3::challenger::GrindingChallenger;
use p3::commit::Pcs;
use p3::field::{Algebra, PrimeField, PrimeField64};
use p3::lookup::InteractionSymbolicBuilder;
use p3::lookup::folder::{ProverConstraintFolderWithLookups, VerifierConstraintFolderWithLookups};
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::*;
pub fn prove<
    SC,
    #[cfg(debug_assertions)] A: for<'a> Air<p3::air::DebugConstraintBuilder<'a, Val<SC>>>,
    #[cfg(not(debug_assertions))] A,
>(
    config: &SC,
    air: &A,
    trace: RowMajorMatrix<Val<SC>>,
    public_values: &[Val<SC>],
) -> Proof<SC>
where
    SC: StarkGenericConfig,
    A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
{
    p3::uni_stark::prove(config, air, trace, public_values)
}
pub fn prove_with_preprocessed<
    SC,
    #[cfg(debug_assertions)] A: for<'a> Air<p3::air::DebugConstraintBuilder<'a, Val<SC>>>,
    #[cfg(not(debug_assertions))] A,
>(
    config: &SC,
    air: &A,
    trace: RowMajorMatrix<Val<SC>>,
    public_values: &[Val<SC>],
    preprocessed: Option<&PreprocessedProverData<SC>>,
) -> Proof<SC>
where
    SC: StarkGenericConfig,
    A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
{
    p3::uni_stark::prove_with_preprocessed(config, air, trace, public_values, preprocessed)
}
pub fn prove_batch<
    SC,
    #[cfg(debug_assertions)] A: for<'a> Air<p3::air::DebugConstraintBuilder<'a, Val<SC>, SC::Challenge>>,
    #[cfg(not(debug_assertions))] A,
>(
    config: &SC,
    instances: &[StarkInstance<'_, SC, A>],
    prover_data: &ProverData<SC>,
) -> BatchProof<SC>
where
    SC: StarkGenericConfig,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>
        + for<'a> Air<ProverConstraintFolderWithLookups<'a, SC>>
        + for<'a> Air<VerifierConstraintFolderWithLookups<'a, SC>>
        + Clone,
    Val<SC>: PrimeField,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    Domain<SC>: Send + Sync,
    SC::Pcs: Sync,
    <SC::Pcs as Pcs<SC::Challenge, SC::Challenger>>::ProverData: Sync,
    <SC::Pcs as Pcs<SC::Challenge, SC::Challenger>>::Commitment: Sync,
{
    p3::batch_stark::prove_batch(config, instances, prover_data)
}
#[derive(Clone, Debug)]
pub struct Prover(());
impl Prover {
    pub fn local() -> Result<Self, Error> {
        Ok(Self(()))
    }
    pub fn prove<
        SC,
        #[cfg(debug_assertions)] A: for<'a> Air<p3::air::DebugConstraintBuilder<'a, Val<SC>>>,
        #[cfg(not(debug_assertions))] A,
    >(
        &self,
        config: &SC,
        air: &A,
        trace: RowMajorMatrix<Val<SC>>,
        public_values: &[Val<SC>],
    ) -> Result<Proof<SC>, Error>
    where
        SC: StarkGenericConfig,
        A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
    {
        unimplemented!()
    }
    pub fn prove_with_preprocessed<
        SC,
        #[cfg(debug_assertions)] A: for<'a> Air<p3::air::DebugConstraintBuilder<'a, Val<SC>>>,
        #[cfg(not(debug_assertions))] A,
    >(
        &self,
        config: &SC,
        air: &A,
        trace: RowMajorMatrix<Val<SC>>,
        public_values: &[Val<SC>],
        preprocessed: Option<&PreprocessedProverData<SC>>,
    ) -> Result<Proof<SC>, Error>
    where
        SC: StarkGenericConfig,
        A: QuotientAir<SC> + for<'a> Air<VerifierConstraintFolder<'a, SC>>,
    {
        unimplemented!()
    }
    pub fn prove_batch<
        SC,
        #[cfg(debug_assertions)] A: for<'a> Air<p3::air::DebugConstraintBuilder<'a, Val<SC>, SC::Challenge>>,
        #[cfg(not(debug_assertions))] A,
    >(
        &self,
        config: &SC,
        instances: &[StarkInstance<'_, SC, A>],
        prover_data: &ProverData<SC>,
    ) -> Result<BatchProof<SC>, Error>
    where
        SC: StarkGenericConfig,
        A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>
            + for<'a> Air<ProverConstraintFolderWithLookups<'a, SC>>
            + for<'a> Air<VerifierConstraintFolderWithLookups<'a, SC>>
            + Clone,
        Val<SC>: PrimeField,
        SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
        Domain<SC>: Send + Sync,
        SC::Pcs: Sync,
        <SC::Pcs as Pcs<SC::Challenge, SC::Challenger>>::ProverData: Sync,
        <SC::Pcs as Pcs<SC::Challenge, SC::Challenger>>::Commitment: Sync,
    {
        unimplemented!()
    }
}
