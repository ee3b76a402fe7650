//! The shared memory that the crate keeps between calls.

use std::fs;
use std::os::unix::fs::MetadataExt;

use p3_field_08::PrimeCharacteristicRing;
use rpp_p3::v08::Prover;

use crate::isolation::{Isolated, eventually, numbered};
use crate::v08::circuits::{Counter, F, PLAIN, config};

const ROWS: usize = 1 << 19;

/// Returns the paths of this process's shared memory.
pub fn shared() -> impl Iterator<Item = String> {
    let paths = numbered("/proc/self/fd").map(|fd| format!("/proc/self/fd/{fd}"));
    paths.filter(|path| {
        fs::read_link(path).is_ok_and(|name| name.to_string_lossy().contains("memfd:"))
    })
}

/// Returns the inodes of the shared memory that is not empty.
fn kept() -> Vec<u64> {
    let files = shared().flat_map(fs::metadata);
    files
        .filter(|file| file.len() > 0)
        .map(|file| file.ino())
        .collect()
}

#[test]
fn shared_memory_is_kept_for_a_while_and_never_after_a_hiding_proof() {
    Isolated::new().warns(&[], || {
        let (prover, publics) = (Prover::local().unwrap(), [F::ZERO]);
        let prove_and_look = |rows| {
            prover
                .prove(&config(), &PLAIN, Counter::trace_with(rows), &publics)
                .unwrap();
            kept()
        };
        // The memory expires if the machine stalls. Upstream's verifier checks that reused memory has the whole trace.
        eventually(|| {
            let first = prove_and_look(ROWS);
            first.len() == 1
                && [2 * ROWS, 8, ROWS]
                    .map(prove_and_look)
                    .iter()
                    .all(|next| *next == first)
        });
        eventually(|| kept().is_empty());

        // A forked process would have such a descriptor.
        let inherited = loop {
            prove_and_look(ROWS);
            if let Some(file) = shared().find_map(|path| fs::File::open(path).ok()) {
                break file;
            }
        };
        let hiding = crate::hiding::config(4, 2);
        prover
            .prove(&hiding, &PLAIN, Counter::trace_with(ROWS), &publics)
            .unwrap();
        assert_eq!((kept(), inherited.metadata().unwrap().len()), (vec![], 0));
    });
}
