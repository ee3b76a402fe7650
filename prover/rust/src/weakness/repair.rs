//! Finds the smallest change that brings a circuit up to its security floor.
//!
//! Numbers are changed first, then the heights of the tables, and only then the type of the extension.

use super::masks::least_hiding_rows;
use super::security::{Counts, DIGEST_BITS, MAX_QUERIES, Terms, all_terms};
use crate::format::definition::{Outline, Shape, Table};
use crate::format::scheme::Parameters;

/// More grinding would take longer than most proofs.
const MAX_GRINDING: u32 = 24;
/// A query costs a prover about as much as so many hashes of grinding.
const HASHES_PER_QUERY: u64 = 1 << 12;
/// Tables of this height have enough masks for any number of queries.
const MAX_LOG_PADDING: u32 = 14;

/// A parameter that must rise.
struct Raise {
    name: &'static str,
    from: u32,
    to: u32,
    hashes: u64,
}

/// Returns the raises with which a regime reaches the floor, unless a limit prevents that.
fn raises(
    parameters: &Parameters,
    terms: &Terms,
    floor: f64,
    most_queries: u32,
) -> Option<Vec<Raise>> {
    let (grinding, queries) = (&parameters.grinding, parameters.queries);
    let missing_queries = ((floor - terms.query) / terms.per_query).ceil() as u32;
    let added = missing_queries.min(most_queries.saturating_sub(queries));
    let mut raises = Vec::from_iter((added > 0).then(|| Raise {
        name: "num_queries",
        from: queries,
        to: queries + added,
        hashes: u64::from(added) * HASHES_PER_QUERY,
    }));

    let query = terms.query + f64::from(added) * terms.per_query;
    let since_08 = parameters.format > 7;
    for (name, from, bits, exists) in [
        ("query_proof_of_work_bits", grinding.query, query, true),
        ("commit_proof_of_work_bits", grinding.fold, terms.fold, true),
        (
            "batch_proof_of_work_bits",
            grinding.batching,
            terms.batching,
            since_08,
        ),
        (
            "ood_proof_of_work_bits",
            grinding.out_of_domain,
            terms.out_of_domain,
            since_08,
        ),
        (
            "lookup_proof_of_work_bits",
            grinding.lookup,
            terms.lookup,
            since_08,
        ),
    ] {
        if bits < floor {
            let to = from.saturating_add((floor - bits).ceil() as u32);
            let hashes = (exists && to <= MAX_GRINDING).then(|| 1 << to)?;
            raises.push(Raise {
                name,
                from,
                to,
                hashes,
            });
        }
    }
    (terms.fixed >= floor).then_some(raises)
}

/// Returns the most queries that the masks of the tables allow, once they have at least `2^log_least` rows.
fn most_queries(parameters: &Parameters, shapes: &[Shape<'_>], log_least: u32) -> u32 {
    let allowed = |shape: &Shape<'_>| {
        let rows = 1u64 << shape.log_height.max(log_least);
        let needed = least_hiding_rows(parameters, shape.opens_next);
        (rows + 2 * u64::from(parameters.queries)).saturating_sub(needed) / 2
    };
    let limits = shapes
        .iter()
        .filter(|_| parameters.hiding.is_some())
        .map(allowed);
    limits.fold(MAX_QUERIES.into(), u64::min) as u32
}

/// Returns the fewest and cheapest raises for these parameters and a padding, if any suffice.
fn best_raises(
    parameters: &Parameters,
    shapes: &[Shape<'_>],
    tables: &[Table],
    log_least: u32,
    floor: f64,
) -> Option<Vec<Raise>> {
    let most_queries = most_queries(parameters, shapes, log_least);
    if most_queries < parameters.queries.min(MAX_QUERIES) {
        return None;
    }
    let regimes = all_terms(
        parameters,
        &Counts::of(parameters, shapes, tables, log_least),
    );
    let options = regimes
        .iter()
        .filter_map(|terms| raises(parameters, terms, floor, most_queries));
    options.min_by_key(|raises| {
        (
            raises.len(),
            raises.iter().map(|raise| raise.hashes).sum::<u64>(),
        )
    })
}

fn with_degree(parameters: &Parameters, degree: u32) -> Parameters {
    let mut changed = Parameters {
        degree,
        ..parameters.clone()
    };
    if let Some(hiding) = changed
        .hiding
        .as_mut()
        .filter(|_| degree > parameters.degree)
    {
        hiding.random_codewords = hiding.random_codewords.max(degree);
    }
    changed
}

/// Returns a sentence that names the change.
pub(super) fn remedy(outline: &Outline<'_>, tables: &[Table], floor: f64) -> String {
    let (present, shapes) = (&outline.parameters, &outline.shapes[..]);
    if floor > DIGEST_BITS {
        return format!(
            "The digests limit the security to {DIGEST_BITS} bits, so lower the floor."
        );
    }
    if present.log_blowup == 0 {
        return "Raise log_blowup, because nothing is proven with 0.".into();
    }
    let shortest = shapes
        .iter()
        .map(|shape| shape.log_height)
        .min()
        .unwrap_or(0);
    let degrees = present.prime.degrees().into_iter();
    for degree in degrees.filter(|&degree| degree >= present.degree) {
        let parameters = with_degree(present, degree);
        for log_least in shortest..=shortest.max(MAX_LOG_PADDING) {
            if let Some(raises) = best_raises(&parameters, shapes, tables, log_least, floor) {
                let padding = (log_least > shortest).then_some(1 << log_least);
                return describe(present, &parameters, padding, &raises);
            }
        }
    }
    "No parameters suffice, so use shorter tables or fewer columns, or lower the floor.".into()
}

fn describe(
    present: &Parameters,
    new: &Parameters,
    padding: Option<u32>,
    raises: &[Raise],
) -> String {
    let mut steps = Vec::new();
    if new.degree != present.degree {
        steps.push(format!("use an extension of degree {}", new.degree));
    }
    if new.hiding != present.hiding {
        steps.push(format!("use {} random codewords", new.degree));
    }
    steps.extend(padding.map(|rows| format!("pad every table to at least {rows} rows")));
    for Raise { name, from, to, .. } in raises {
        steps.push(format!("raise {name} from {from} to {to}"));
    }
    let mut sentence = steps.join(", and ") + ".";
    sentence[..1].make_ascii_uppercase();
    sentence
}
