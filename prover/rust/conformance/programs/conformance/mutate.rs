//! Damages a proof, either blindly or by changing one of its parts.

use std::collections::BTreeMap;

use crate::layout::{Part, Shape, number, read_number};
use crate::random::Random;

pub struct Mutant {
    pub proof: Vec<u8>,
    /// The kind of change.
    pub change: &'static str,
    /// Where the change was made.
    pub place: String,
}

/// Returns a proof that differs from the given one.
pub fn mutate(random: &mut Random, proof: &[u8], parts: &[Part<'_>], modulus: u64) -> Mutant {
    loop {
        let mutant = if random.percent(25) {
            blind(random, proof)
        } else {
            let part = choose(random, parts);
            let (change, bytes) = replacement(random, proof, part, modulus);
            Mutant {
                proof: [&proof[..part.bytes.start], &bytes, &proof[part.bytes.end..]].concat(),
                change,
                place: format!("{} at byte {}", part.name, part.bytes.start),
            }
        };
        if mutant.proof != proof {
            return mutant;
        }
    }
}

fn blind(random: &mut Random, proof: &[u8]) -> Mutant {
    let (mut proof, at) = (proof.to_vec(), random.below(proof.len()));
    let change = match random.below(12) {
        0 => {
            proof.truncate(at);
            "truncate the proof"
        }
        1 => {
            proof.push(random.below(256) as u8);
            "append a byte"
        }
        _ => {
            proof[at] ^= 1 << random.below(8);
            "flip a bit"
        }
    };
    Mutant {
        proof,
        change,
        place: format!("byte {at}"),
    }
}

/// Chooses a role first and then a part, so that a lone witness is as likely as a queried row.
fn choose<'a>(random: &mut Random, parts: &'a [Part<'a>]) -> &'a Part<'a> {
    let mut roles: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for part in parts {
        let container = matches!(part.shape, Shape::List(..) | Shape::Optional(..));
        roles.entry((part.name, container)).or_default().push(part);
    }
    let roles: Vec<_> = roles.into_values().collect();
    let role = &roles[random.below(roles.len())];
    random.pick(role)
}

fn replacement(
    random: &mut Random,
    proof: &[u8],
    part: &Part<'_>,
    modulus: u64,
) -> (&'static str, Vec<u8>) {
    let old = &proof[part.bytes.clone()];
    match part.shape {
        Shape::Element(name, len) => {
            let word = (old.iter().rev()).fold(0, |word, &byte| word << 8 | u64::from(byte));
            let bytes = |word: u64| word.to_le_bytes()[..*len].to_vec();
            if random.percent(15) {
                return match word.checked_add(modulus) {
                    Some(alias) => ("add the modulus to an element", bytes(alias)),
                    None => ("put an element beyond the modulus", bytes(word | modulus)),
                };
            }
            let any = random.element(modulus);
            let new = random.pick(&[0, (word + 1) % modulus, any]);
            let witness = name.ends_with("witness");
            let change = if witness {
                "change a witness"
            } else {
                "change an element"
            };
            (change, bytes(new))
        }
        Shape::Number(name) => {
            let (value, _) = read_number(old, 0).expect("the part was read before");
            let (up, down) = (value.wrapping_add(1), value.saturating_sub(1));
            let new = random.pick(&[up, up, down, down, 0, 24, 28, 64, 255, u64::MAX]);
            let height = *name == "degree bits";
            (
                if height {
                    "change degree bits"
                } else {
                    "change a number"
                },
                number(new),
            )
        }
        Shape::Optional(_, value) if part.items.is_empty() => (
            "fill an option",
            [vec![1], value.zeros(random.below(3) as u8)].concat(),
        ),
        Shape::Optional(..) => ("clear an option", vec![0]),
        Shape::List(_, item) => list(random, proof, part, item),
        Shape::Bytes(..) | Shape::Tuple(_) => ("flip a bit", {
            let mut new = old.to_vec();
            new[random.below(old.len())] ^= 1 << random.below(8);
            new
        }),
    }
}

fn list(
    random: &mut Random,
    proof: &[u8],
    part: &Part<'_>,
    item: &Shape,
) -> (&'static str, Vec<u8>) {
    let mut items: Vec<_> = part
        .items
        .iter()
        .map(|at| proof[at.clone()].to_vec())
        .collect();
    let count = items.len();
    let change = match random.below(9) {
        0 => {
            let claimed = random.pick(&[count as u64 + 1, 1 << 20, 1 << 32, u64::MAX]);
            return (
                "overstate a length",
                [number(claimed), items.concat()].concat(),
            );
        }
        1 => {
            items.clear();
            "empty a list"
        }
        2 | 3 if count > 0 => {
            let any = random.below(count);
            items.remove(random.pick(&[any, count - 1]));
            "remove an item"
        }
        4 if count > 0 => {
            items.push(random.pick(&items));
            "repeat an item"
        }
        5 if count > 0 => {
            items.extend_from_within(..);
            "double a list"
        }
        6 if count > 1 => {
            items.swap(random.below(count), random.below(count));
            "swap two items"
        }
        _ => {
            items.push(item.zeros(random.below(2) as u8));
            "append zeros to a list"
        }
    };
    (
        change,
        [number(items.len() as u64), items.concat()].concat(),
    )
}
