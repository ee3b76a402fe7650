//! Prints the figures of `p3-security` for the parameter sets on standard input.
//!
//! `TestBitsNeverExceedPlonky3` in `prover/key` writes each set as a line of numbers, in the order
//! in which `figures` reads them. The answer is a line with the number of batched functions, and the
//! bits of the unique-decoding, Johnson and conjectured regimes.

use p3_batch_stark::security::num_batched_openings;
use p3_security::fri::FriRegime;
use p3_security::logup::{self, LOGUP_LABEL, LogUpAir};
use p3_security::stark::{conjectured_security_report, proven_security_report};
use p3_security::{ErrorBits, GrindingSites, InstanceShape, SecurityTerm, StarkAirParams};
use p3_uni_stark::OpeningShape;

fn main() {
    for line in std::io::stdin().lines() {
        let line = line.expect("the input must be text");
        let mut numbers = line.split_whitespace().map(str::parse);
        let next = || numbers.next().and_then(Result::ok).expect("a number");
        println!("{}", figures(next));
    }
}

fn figures(mut next: impl FnMut() -> usize) -> String {
    let fri = FriRegime {
        log_blowup: next(),
        num_queries: next(),
        log_final_poly_len: next(),
        max_log_arity: next(),
        commit_pow_bits: next(),
        query_pow_bits: next(),
    };
    let grinding = GrindingSites {
        lookup_challenge: next(),
        out_of_domain: next(),
        batch_combination: next(),
    };
    let mut shape = InstanceShape {
        modulus_bits: next(),
        collision_resistance: next(),
        log_trace_length: 0,
        num_batched_functions: 0,
    };
    let mut air = StarkAirParams {
        num_constraints: next(),
        max_constraint_degree: 1,
        num_quotient_chunks: 1,
        max_combo: 1,
    };
    let (dimension, max_message_width) = (next(), next());
    let (openings, log_masking) = match next() {
        0 => (OpeningShape::new(), 0),
        codewords => (OpeningShape::hiding(codewords), 1),
    };

    let mut lookup_errors = Vec::new();
    for _table in 0..next() {
        let (log_height, degree, chunks) = (next(), next(), next());
        let (main, main_next, prep, prep_next) = (next(), next() == 1, next(), next() == 1);
        let (lookups, num_interactions) = (next(), next());
        shape.log_trace_length = shape.log_trace_length.max(log_height + log_masking);
        shape.num_batched_functions += num_batched_openings(
            main, main_next, prep, prep_next, chunks, lookups, dimension, openings,
        );
        air.max_constraint_degree = air.max_constraint_degree.max(degree);
        air.num_quotient_chunks = air.num_quotient_chunks.max(chunks);
        if main_next || prep_next || lookups > 0 {
            air.max_combo = 2;
        }

        // The crate models lookups at one height, so the errors of the tables are added.
        let messages = LogUpAir {
            num_interactions,
            max_message_width,
        };
        let trace = InstanceShape {
            log_trace_length: log_height,
            ..shape
        };
        lookup_errors.extend(logup::security_term(&messages, &trace, &grinding).map(|t| t.bits));
    }
    let lookups = (!lookup_errors.is_empty())
        .then(|| SecurityTerm::new(LOGUP_LABEL, ErrorBits::sum(&lookup_errors)));

    let extras = lookups.as_slice();
    let proven = proven_security_report(&fri, &air, &shape, extras, &grinding);
    format!(
        "{} {} {} {}",
        shape.num_batched_functions,
        proven.udr.security_bits(),
        proven.ldr.map_or(0.0, |johnson| johnson.security_bits()),
        conjectured_security_report(&fri, &air, &shape, extras, &grinding).security_bits(),
    )
}
