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
    let mut log_heights: Vec<_> = (0..count).map(|_| random.within(0..=7)).collect();
    if tall {
        log_heights[random.below(count)] = random.within(14..=15) - scheme.log_blowup;
    }
    // Plonky3 takes a final polynomial that is constant or shorter than every table.
    let shortest = log_heights.iter().copied().min().unwrap_or(0);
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
    Case {
        types,
        kind,
        scheme,
        tables,
    }
}
