//! Proves shape H through rpp-p3, and verifies each proof with released Plonky3.

mod circuit;
#[allow(unused_imports)]
#[path = "../../../src/release/p3_08.rs"]
mod p3;

use std::process::ExitCode;
use std::time::Instant;

use p3::batch_stark::{StarkInstance, verify_batch};
use rpp_p3::v08::{ProverData, prove_batch};
use rpp_p3_conformance::flags::Flags;

const USAGE: &str = "\
usage: shape-h --log-rows N [--proofs 1] [--pow-bits 16]

Sets up shape H with 2^N rows, proves it, and has Plonky3 verify each proof. N is from 9 to 27, and
the full shape has 19. The crate's variables choose the prover: RPP_AS selects a cluster,
RPP_FALLBACK=off forbids any other prover, and RPP_ENGINE=off selects Plonky3.";

fn run(arguments: &[String]) -> Result<(), String> {
    let mut flags = Flags::parse(arguments).map_err(|error| format!("{error}\n{USAGE}"))?;
    let log_rows = flags.take::<usize>("--log-rows")?;
    let log_rows = log_rows.filter(|n| (9..=27).contains(n)).ok_or(USAGE)?;
    let proofs = flags.take("--proofs")?.unwrap_or(1usize);
    let config = circuit::config(flags.take("--pow-bits")?.unwrap_or(16));
    flags.finish()?;

    let airs = [circuit::SboxAir { log_rows }];
    let trace = airs[0].trace();
    let traces = [&trace];
    let publics = [Vec::new()];
    let instances = StarkInstance::new_multiple(&airs, &traces, &publics);
    let start = Instant::now();
    let data = ProverData::from_instances(&config, &instances)
        .map_err(|error| format!("The set-up failed: {error:?}"))?;
    println!("set up in {:.1?}", start.elapsed());

    for _ in 0..proofs {
        let before = rpp_p3::statistics();
        let start = Instant::now();
        let proof = prove_batch(&config, &instances, &data)
            .map_err(|error| format!("Proving failed: {error:?}"))?;
        let took = start.elapsed();
        verify_batch(&config, &airs, &proof, &publics, &data.common)
            .map_err(|error| format!("Plonky3 refuses the proof: {error:?}"))?;
        let place = match rpp_p3::statistics() {
            after if after.cluster > before.cluster => "in the cluster",
            after if after.engine > before.engine => "on this machine by the engine",
            _ => "on this machine by Plonky3",
        };
        println!("proved {place} in {took:.1?}; Plonky3 accepts the proof");
    }
    Ok(())
}

fn main() -> ExitCode {
    let result = run(&Vec::from_iter(std::env::args().skip(1)));
    // A tool such as `time` counts the engine's CPU time only if this process has waited for it.
    rpp_p3::stop_engine();
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}
