//! Finds the public salts of a key among numbers that must be secret.

use std::collections::HashMap;

/// Sequences of so many bytes are compared. They have more than 90 random bits, so they do not match by chance.
const RUN_BYTES: usize = 12;

/// Returns, for each sample, whether some run of its bytes occurs in the public stream.
///
/// The stream is given in parts, and can be far longer than the samples.
pub(crate) fn repeats<const N: usize>(
    samples: [&[u8]; N],
    stream: impl IntoIterator<Item = impl AsRef<[u8]>>,
) -> [bool; N] {
    let mut owners = HashMap::new();
    for (position, sample) in samples.into_iter().enumerate() {
        for run in sample.windows(RUN_BYTES) {
            owners.entry(run).or_insert([false; N])[position] = true;
        }
    }
    let mut found = [false; N];
    for part in stream {
        // The samples are indexed at every offset, so a step of one word misses no element.
        let runs = part.as_ref().windows(RUN_BYTES).step_by(size_of::<u32>());
        for owners in runs.filter_map(|run| owners.get(run)) {
            found = std::array::from_fn(|position| found[position] || owners[position]);
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn four_words_of_the_stream_are_found_at_any_offset() {
        let stream = Vec::from_iter(0..=u8::MAX);
        for start in 0..stream.len() - 16 {
            let copied = [&[7; 5], &stream[start..start + 16]].concat();
            let other = Vec::from_iter(copied.iter().rev().copied());
            let short = &stream[start..start + RUN_BYTES - 1];
            let found = repeats([&copied, &other, short, &copied], [&stream]);
            assert_eq!(found, [true, false, false, true], "from byte {start}");
        }
    }
}
