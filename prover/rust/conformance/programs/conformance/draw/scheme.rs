//! Draws FRI parameters, grinding, round constants and the start of the transcript.

use rpp_p3_conformance::case::{Constants, Grinding, Kind, Release, Scheme, Step, Types};

use crate::random::Random;

/// Draws all but the length of the final polynomial, which depends on the tables.
pub fn draw(random: &mut Random, types: Types, kind: Kind) -> Scheme {
    let cap_height = random.pick(&[0, 0, 0, 1, 1, 2, 3, 3, 4, 6, 9]);
    let mut scheme = Scheme {
        log_blowup: random.pick(&[1, 1, 1, 1, 1, 2, 2, 2, 2, 3, 3, 4, 5, 0]),
        max_log_arity: random.pick(&[1, 1, 2, 2, 3, 3, 4, 5, 6, 8, 12]),
        num_queries: random.pick(&[1, 2, 3, 4, 5, 7, 10, 17, 40]),
        cap_height,
        fri_cap_height: if random.percent(50) {
            cap_height
        } else {
            random.within(0..=6)
        },
        grinding: grinding(random, types.release, kind),
        ..Scheme::default()
    };
    permutations(random, types, &mut scheme);
    start(random, types, &mut scheme);
    scheme
}

fn grinding(random: &mut Random, release: Release, kind: Kind) -> Grinding {
    let mut bits = |exists: bool| {
        if exists {
            random.sometimes(50, 1..=9)
        } else {
            0
        }
    };
    let new = release >= Release::V08;
    Grinding {
        lookup: bits(new && kind == Kind::Batch),
        out_of_domain: bits(new),
        batch: bits(new),
        fold: bits(true),
        query: bits(true),
    }
}

fn permutations(random: &mut Random, types: Types, scheme: &mut Scheme) {
    let modulus = types.field.modulus();
    let seeded_percent = random.pick(&[0, 0, 40, 100, 100]);
    let other_rounds = random.percent(50);
    let widths = types.suite.permutation_widths();
    for (slot, &width) in scheme.permutations.iter_mut().zip(widths) {
        if !random.percent(seeded_percent) {
            continue;
        }
        let (half, partial) = if other_rounds {
            (random.within(3..=6), random.within(1..=32))
        } else {
            (4, types.field.partial_rounds(width))
        };
        *slot = Some(Constants {
            initial: random.elements(modulus, half * width),
            internal: random.elements(modulus, partial),
            terminal: random.elements(modulus, half * width),
        });
    }
}

fn start(random: &mut Random, types: Types, scheme: &mut Scheme) {
    if random.percent(30) {
        return;
    }
    if types.suite.permutation_widths().is_empty() {
        let length = random.sometimes(50, 1..=300);
        scheme.start_bytes = (0..length).map(|_| random.below(256) as u8).collect();
    }
    // Runs of observations and of samples alternate, so the start may end with either.
    for run in 0..random.pick(&[1, 1, 2, 2, 3, 4]) {
        if run % 2 == 0 {
            let any = random.within(0..=70);
            let count = random.pick(&[any, any, any, 8, 16]);
            let values = random.elements(types.field.modulus(), count);
            scheme
                .start_steps
                .extend(values.into_iter().map(Step::Observe));
        } else {
            scheme
                .start_steps
                .extend(vec![Step::Sample; random.within(1..=18)]);
        }
    }
}
