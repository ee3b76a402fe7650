//! Computes the proven security of a circuit, in bits.
//!
//! The package `prover/system/soundness` of rpp-node explains the terms and cites their sources. The result is
//! the same, except that each constraint counts with the greatest degree that its quotient chunks can hold.

use crate::format::definition::{Outline, Shape, Table};
use crate::format::scheme::Parameters;

/// The cost of a collision of the commitments.
pub(super) const DIGEST_BITS: f64 = 123.0;
/// Further queries do not count.
pub(super) const MAX_QUERIES: u32 = 4096;
/// A greater arity can stand for "no limit".
const USUAL_LOG_ARITY: u32 = 8;

/// What the bits depend on in a circuit.
#[derive(Default)]
pub(super) struct Counts {
    /// The logarithm of the greatest number of committed rows before the extension.
    log_height: u32,
    /// The most constraints of one table, including those of its lookups.
    constraints: usize,
    /// The most quotient chunks of one table.
    chunks: f64,
    /// The most points at which a column is opened.
    points: f64,
    /// The pairs of a column and a point that the batching challenge combines.
    functions: f64,
    /// The messages in all rows of all tables.
    messages: f64,
    message_width: usize,
}

impl Counts {
    /// Counts a circuit with these parameters, whose tables are padded to at least `2^log_least` rows.
    pub(super) fn of(
        parameters: &Parameters,
        shapes: &[Shape<'_>],
        tables: &[Table],
        log_least: u32,
    ) -> Self {
        let degree = f64::from(parameters.degree);
        let random_columns = parameters
            .hiding
            .map_or(0, |hiding| hiding.random_codewords);
        let random_columns = f64::from(random_columns);
        let mut counts = Self {
            constraints: 1,
            message_width: 1,
            ..Self::default()
        };
        for (table, shape) in tables.iter().zip(shapes) {
            let log_height = shape.log_height.max(log_least);
            let chunks = (table.log_chunks as f64).exp2();
            let mut constraints = table.constraints.len();
            counts.open(shape.width as f64 + random_columns, table.opens_next_main);
            counts.open(chunks * (degree + random_columns), false);
            if shape.preprocessed_width > 0 {
                let width = shape.preprocessed_width as f64;
                counts.open(width, table.opens_next_preprocessed);
            }
            if !table.lookups.is_empty() {
                let columns = table.lookups.len() as f64 + 1.0;
                counts.open(columns * degree + random_columns, true);
                constraints += table.lookups.len() + 3;
            }
            if parameters.hiding.is_some() {
                counts.open(degree + random_columns, false);
            }
            for message in table.lookups.iter().flat_map(|column| &column.messages) {
                counts.messages += f64::from(log_height).exp2();
                counts.message_width = counts.message_width.max(message.fields.len());
            }
            let log_committed = log_height + parameters.log_masking();
            counts.log_height = counts.log_height.max(log_committed);
            counts.constraints = counts.constraints.max(constraints);
            counts.chunks = counts.chunks.max(chunks);
        }
        counts
    }

    /// Counts a committed matrix.
    fn open(&mut self, width: f64, opens_next: bool) {
        let points = if opens_next { 2.0 } else { 1.0 };
        self.points = self.points.max(points);
        self.functions += points * width;
    }
}

/// The distance from the code at which the terms are computed.
struct Regime {
    /// The density of the agreement that a query must detect.
    agreement: f64,
    /// The number of codewords that are that close to a committed word.
    list: f64,
    /// The exceptional challenges of a folding round, for each power of the challenge.
    folding_gap: f64,
    /// The same for the batching challenge.
    batching_gap: f64,
}

/// Returns unique decoding and the Johnson regime for each admissible parameter.
fn regimes(parameters: &Parameters, counts: &Counts) -> Vec<Regime> {
    let rate = (-f64::from(parameters.log_blowup)).exp2();
    let rows = f64::from(counts.log_height).exp2();
    let domain = rows / rate;
    // This is the rate once the out-of-domain values are divided out.
    let reduced_rate = (rows + counts.points) / domain;

    let mut regimes = Vec::new();
    if counts.log_height > 0 && reduced_rate < 1.0 {
        regimes.push(Regime {
            agreement: (1.0 + reduced_rate) / 2.0,
            list: 1.0,
            folding_gap: domain + 1.0,
            batching_gap: domain,
        });
    }
    for m in (3..=1000).map(f64::from) {
        let agreement = rate.sqrt() * (1.0 + 1.0 / (2.0 * m));
        if agreement >= 1.0 || agreement <= reduced_rate.sqrt() {
            break;
        }
        let (h, scale) = (m + 0.5, domain / (3.0 * rate * rate.sqrt()));
        let list = h / rate.sqrt();
        regimes.push(Regime {
            agreement,
            list,
            folding_gap: (2.0 * h.powi(5) + 3.0 * h * (1.0 - agreement) * rate) * scale + list,
            batching_gap: 2.0 * h.powi(5) * scale,
        });
    }
    regimes
}

/// The bits of each source of error in one regime.
pub(super) struct Terms {
    /// The least of the terms that no parameter raises.
    pub fixed: f64,
    pub lookup: f64,
    pub out_of_domain: f64,
    pub batching: f64,
    pub fold: f64,
    pub query: f64,
    /// What each further query adds to the last term.
    pub per_query: f64,
}

impl Terms {
    fn least(&self) -> f64 {
        let terms = [
            self.lookup,
            self.out_of_domain,
            self.batching,
            self.fold,
            self.query,
        ];
        terms.into_iter().fold(self.fixed, f64::min)
    }
}

fn terms(parameters: &Parameters, counts: &Counts, regime: &Regime) -> Terms {
    let field = f64::from(parameters.degree) * (parameters.prime as u64 as f64).log2();
    let term =
        |bad_challenges: f64, grinding: u32| field - bad_challenges.log2() + f64::from(grinding);
    let grinding = &parameters.grinding;

    let rows = f64::from(counts.log_height).exp2();
    let (degree, points) = (counts.chunks + 1.0, counts.points);
    let identity_degree = degree * (rows + points - 1.0) + rows - 1.0;

    let log_domain = counts.log_height.saturating_add(parameters.log_blowup);
    let log_arity = (parameters.max_log_arity).min(log_domain.max(USUAL_LOG_ARITY));
    let folds = counts.log_height > parameters.log_final_poly_len || log_domain >= log_arity;
    let folding_powers = if folds {
        f64::from(log_arity).exp2() - 1.0
    } else {
        0.0
    };

    let queries = f64::from(parameters.queries.min(MAX_QUERIES));
    let lookup_roots = counts.messages * (counts.message_width as f64 + 2.0);
    // A source of error that the circuit lacks has no bad challenges, so its term is infinite.
    Terms {
        fixed: term(regime.list * counts.constraints as f64, 0).min(DIGEST_BITS),
        lookup: term(lookup_roots, grinding.lookup),
        out_of_domain: term(regime.list * identity_degree, grinding.out_of_domain),
        batching: term(
            regime.batching_gap * (counts.functions - 1.0),
            grinding.batching,
        ),
        fold: term(regime.folding_gap * folding_powers, grinding.fold),
        query: f64::from(grinding.query) - queries * regime.agreement.log2(),
        per_query: -regime.agreement.log2(),
    }
}

/// Returns the terms of every regime. The circuit has the bits of the best one.
pub(super) fn all_terms(parameters: &Parameters, counts: &Counts) -> Vec<Terms> {
    let regimes = regimes(parameters, counts).into_iter();
    regimes
        .map(|regime| terms(parameters, counts, &regime))
        .collect()
}

pub(super) fn proven_bits(outline: &Outline<'_>, tables: &[Table]) -> f64 {
    let counts = Counts::of(&outline.parameters, &outline.shapes, tables, 0);
    let regimes = all_terms(&outline.parameters, &counts);
    regimes.iter().map(Terms::least).fold(0.0, f64::max)
}
