//! Draws random cases whose traces satisfy their constraints and balance their lookups.

mod constraints;
mod draft;
mod lookups;
mod scheme;

use rpp_p3_conformance::case::{Case, Kind, Types};

use crate::random::Random;

/// Draws a case. If `tall` is set, one table is extended to more than 2^13 rows.
pub fn case(random: &mut Random, types: Types, kind: Kind, tall: bool) -> Case {
    let mut scheme = scheme::draw(random, types, kind);
    let count = match kind {
        Kind::Uni => 1,
        Kind::Batch => random.pick(&[1, 2, 2, 3, 3, 4, 6]),
    };
    // A hiding table needs two rows for each element of an opened value, and more for its queries.
    // A few cases ignore that, and must be refused.
    let least = match types.salt {
        Some(_) if random.percent(90) => (2 * types.field.degree()).ilog2() as usize + 1,
        _ => 0,
    };
    let masking = types.log_masking();
    let mut log_heights: Vec<_> = (0..count).map(|_| random.within(least..=7)).collect();
    if tall {
        log_heights[random.below(count)] = random.within(14..=15) - scheme.log_blowup - masking;
    }
    // Plonky3 takes a final polynomial that is constant or shorter than every table.
    let shortest = log_heights.iter().copied().min().unwrap_or(0) + masking;
    scheme.log_final_poly_len = random.sometimes(55, 0..=shortest.saturating_sub(1).min(7));

    let modulus = types.field.modulus();
    let mut drafts: Vec<_> = log_heights
        .into_iter()
        .map(|log_height| constraints::draw(random, modulus, log_height))
        .collect();
    if kind == Kind::Batch && random.percent(80) {
        lookups::add(random, &mut drafts, scheme.log_blowup);
    }
    let tables = drafts.into_iter().map(draft::Draft::finish).collect();
    let mut case = Case {
        types,
        kind,
        scheme,
        tables,
    };
    if types.hides() {
        fit_hiding(random, &mut case);
        case.tables.iter_mut().for_each(lookups::avoid_blinding);
    }
    case
}

/// Draws the random codewords, and keeps the queries within the budget if that allows any.
fn fit_hiding(random: &mut Random, case: &mut Case) {
    let budget = case.query_budget().max(1);
    let scheme = &mut case.scheme;
    scheme.random_codewords = case.types.field.degree() + random.pick(&[0, 0, 0, 1, 2, 3, 7, 20]);
    if scheme.num_queries > budget || (budget <= 64 && random.percent(20)) {
        scheme.num_queries = budget;
    }
}
