//! Compares the preprocessed columns of an AIR with those in the prover's data.

use p3::air::BaseAir;
use p3::commit::{Pcs, PolynomialSpace};
use p3::field::{Field, PrimeCharacteristicRing, batch_multiplicative_inverse};
use p3::matrix::Matrix;
use p3::uni_stark::{StarkGenericConfig, Val};

use super::facts::StarkPcs;
use super::p3;
use super::pcs_types::Data;
use super::table::Arguments;

/// Reports whether the AIR's columns agree with the first row of their committed extension.
///
/// Every cell contributes to that row, so an accidental change goes unnoticed only with a probability
/// of one in the field's size. This takes one multiplication for each cell, and no hash.
pub(crate) fn is_committed<SC: StarkGenericConfig, A: BaseAir<Val<SC>>>(
    config: &SC,
    table: &Arguments<'_, Val<SC>, A>,
    data: &Data<SC>,
    matrix: usize,
) -> bool {
    let (Some(values), pcs) = (table.air.preprocessed_trace(), config.pcs()) else {
        return false;
    };
    // Hiding puts a row of zeros after each row.
    let (rows, stride) = (table.trace.height, 1 + config.is_zk());
    let size = rows * stride;
    let domain = pcs.natural_domain_for_degree(size);
    let coset = domain.create_disjoint_domain(size);
    let extension = StarkPcs::get_evaluations_on_domain_no_random(pcs, data, matrix, coset);
    let Some(generator) = domain.next_point(Val::<SC>::ONE) else {
        return false;
    };

    // The Lagrange polynomial of the point w has the value w / (x - w) * (x^size - 1) / size at x.
    let x = coset.first_point();
    let points = Vec::from_iter(generator.exp_u64(stride as u64).powers().take(rows));
    let inverses = batch_multiplicative_inverse(&Vec::from_iter(points.iter().map(|&w| x - w)));
    let mut sums = Val::<SC>::zero_vec(values.width);
    for ((row, &w), inverse) in values.row_slices().zip(&points).zip(inverses) {
        let weight = w * inverse;
        for (sum, &cell) in sums.iter_mut().zip(row) {
            *sum += weight * cell;
        }
    }
    let scale = domain.vanishing_poly_at_point(x) * Val::<SC>::from_usize(size).inverse();
    let expected = sums.into_iter().map(|sum| sum * scale);
    (extension.row(0)).is_some_and(|row| expected.eq(row))
}
