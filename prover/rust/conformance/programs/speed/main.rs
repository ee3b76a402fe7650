//! Measures released Plonky3, alone and in turns with rpp-p3.

mod calls;
mod cap;
mod cell;
mod child;
mod config;
mod cubic;
mod memory;
#[allow(unused_imports)]
#[cfg_attr(feature = "speed-09", path = "../../../src/release/p3_09.rs")]
#[cfg_attr(not(feature = "speed-09"), path = "../../../src/release/p3_08.rs")]
mod p3;
mod peer;
mod projects;
mod provers;
mod recursion;
#[cfg_attr(feature = "speed-09", path = "release_09.rs")]
#[cfg_attr(not(feature = "speed-09"), path = "release_08.rs")]
mod release;
mod resident;
mod rounds;
#[path = "../shape_h/circuit.rs"]
mod shape_h;
mod time;

use std::process::ExitCode;

use rpp_p3_conformance::flags::Flags;

const USAGE: &str = "\
usage: speed time   [CELLS] [--pairs 5] [--call warm|first] [--build tuned|default] [--tuned-times FILE]
       speed calls  [CELLS] [--provers plonky3,cpu] [--calls 5]
       speed memory [CELLS]
       speed cap
       speed --field koala-bear --objective ... (the flags of `rpp-node bench compare --upstream`)

time    Times the whole call of Plonky3's prover and of rpp-p3's in turns. A warm call follows an
        untimed call, and a first call is the only call of a new process, after a pause. A tuned build records
        Plonky3's times in FILE. A default build reads them, because
        its bound applies where the tuned build needs over a second.
calls   Times the first call and the later calls of one process for each prover: plonky3, cpu, a GPU
        such as cuda:0, or cluster, which is the cluster of RPP_AS. With --pow-bits 0, all provers must
        give the same bytes for a proof that does not hide.
memory  Compares Plonky3's peak memory with that of rpp-p3 and the engine together.
cap     Has the engine prove hiding-14x261 in half of Plonky3's peak memory. The proof must equal
        the one that the same seed gives without a limit.

CELLS:
  --shapes LIST   Groups (wide, narrow, tiny, boundary, hiding, projects, example, peer, recursion, goldilocks) or shapes,
                  such as keccak-f-14. With a suffix such as +3, all tables have 2^3 times as many rows.
                  The times of recursion-setup and h-13-setup include each side's own set-up.
  --suites LIST   poseidon2, poseidon2-w16, keccak or keccak-bytes. A build for Plonky3 0.9 has
                  keccak-bytes, sha256 and blake3. Each project has a suite of its own, and Goldilocks
                  has poseidon2-w8 and keccak.
  --pow-bits N    The grinding before the queries; by default 16, and 0 for tiny shapes.

Lists are separated by commas, and all cells run by default. RAYON_NUM_THREADS sets the threads.
The exit status is 1 if a cell exceeds its bound.";

fn run(arguments: &[String]) -> Result<(), String> {
    let (command, rest) = arguments.split_first().ok_or(USAGE)?;
    let flags = |arguments| Flags::parse(arguments).map_err(|error| format!("{error}\n{USAGE}"));
    match command.as_str() {
        "time" => time::run(flags(rest)?),
        "calls" => calls::run(flags(rest)?),
        "memory" => memory::run(flags(rest)?),
        "cap" => flags(rest)?.finish().and_then(|()| cap::run()),
        memory::CHILD_COMMAND => memory::child(flags(rest)?),
        calls::CHILD_COMMAND => calls::child(flags(rest)?),
        time::CHILD_COMMAND => time::child(flags(rest)?),
        "--field" => peer::run(flags(arguments)?),
        _ => Err(USAGE.into()),
    }
}

fn main() -> ExitCode {
    match run(&std::env::args().skip(1).collect::<Vec<_>>()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}
