//! Checks the engine against the released Plonky3 crates.

mod converted;
mod coverage;
mod differential;
mod draw;
mod families;
mod hiding;
mod interop;
mod layout;
mod masks;
mod mutate;
mod random;
mod vectors;

use std::process::ExitCode;

use rpp_p3_conformance::flags::Flags;

const USAGE: &str = "\
usage: conformance differential [--cases 200] [--mutations 1000] [--seed 1] [--first 0]
       conformance hiding [--cases 50] [--mutations 250] [--seed 1] [--first 0]
       conformance goldilocks [--cases 50] [--mutations 250] [--seed 1] [--first 0]
       conformance vectors --out FOLDER [--field goldilocks]
       conformance families

differential  Draws random circuits and configurations. The engine's proof must equal Plonky3's,
              and rpp-node must refuse every mutated proof that Plonky3 refuses.
hiding        Does the same with hiding FRI, where Plonky3's generators replay the engine's masks.
goldilocks    Does both over Goldilocks, which the other two leave out.
vectors       Writes small cases with Plonky3's proofs, for the Go tests.
families      Has Plonky3 0.7.0 verify a fresh proof of every circuit family.

In place of --cases, --per-prover N runs N cases with each compiled configuration of Plonky3.
RPP_NODE names the rpp-node under test. Without it, the one on PATH is used.";

fn run(arguments: &[String]) -> Result<(), String> {
    let (command, flags) = arguments.split_first().ok_or(USAGE)?;
    let flags = Flags::parse(flags).map_err(|error| format!("{error}\n{USAGE}"))?;
    match command.as_str() {
        "differential" => differential::run(flags, &differential::PLAIN),
        "hiding" => differential::run(flags, &differential::HIDING),
        "goldilocks" => differential::run(flags, &differential::GOLDILOCKS),
        "vectors" => vectors::run(flags),
        "families" => flags.finish().and_then(|()| families::run()),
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
