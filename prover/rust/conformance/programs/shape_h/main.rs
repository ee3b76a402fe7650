//! Proves shape H through rpp-p3, and verifies each proof with released Plonky3.

mod circuit;
#[allow(unused_imports)]
#[path = "../../../src/release/p3_08.rs"]
mod p3;
#[allow(dead_code)]
#[path = "../speed/resident.rs"]
mod resident;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Instant;

use circuit::{Config, PREPROCESSED, SboxAir};
use p3::batch_stark::{BatchProof, CommonData, StarkInstance, verify_batch};
use rpp_p3::v08::{Key, Prover, ProverData, prove_batch};
use rpp_p3_conformance::flags::Flags;

const USAGE: &str = "\
usage: shape-h --log-rows N [--preprocessed 70] [--proofs 1] [--pow-bits 16] [--key FILE]

Sets up shape H with 2^N rows, proves it, and has Plonky3 verify each proof. N is from 9 to 27, and
the full shape has 19. The preprocessed columns are 0, or at least 70. With --key, a key proves.
It is loaded from FILE if that exists, and is otherwise saved there. The
crate's variables choose the prover: RPP_AS selects a cluster, RPP_FALLBACK=off forbids any other
prover, and RPP_ENGINE=off selects Plonky3.";

fn run(arguments: &[String]) -> Result<(), String> {
    let mut flags = Flags::parse(arguments).map_err(|error| format!("{error}\n{USAGE}"))?;
    let log_rows = flags.take::<usize>("--log-rows")?;
    let log_rows = log_rows.filter(|n| (9..=27).contains(n)).ok_or(USAGE)?;
    let preprocessed = flags.take("--preprocessed")?.or(Some(PREPROCESSED));
    let preprocessed = preprocessed
        .filter(|n| !(1..PREPROCESSED).contains(n))
        .ok_or(USAGE)?;
    let proofs = flags.take("--proofs")?.unwrap_or(1usize);
    let pow_bits = flags.take("--pow-bits")?.unwrap_or(16);
    let config = circuit::config(pow_bits);
    let key = flags.take::<PathBuf>("--key")?;
    flags.finish()?;

    let airs = [SboxAir {
        log_rows,
        preprocessed,
    }];
    let trace = airs[0].trace();
    let traces = [&trace];
    let publics = [Vec::new()];
    let start = Instant::now();
    let prove_all = |common: &CommonData<Config>,
                     prove: &dyn Fn() -> Result<BatchProof<Config>, String>| {
        println!("set up in {:.1?}", start.elapsed());
        if let Some(global) = &common.preprocessed {
            let key = postcard::to_vec(&global.commitment).map_err(|error| error.to_string())?;
            println!(
                "key {}",
                String::from_iter(key.iter().map(|byte| format!("{byte:02x}")))
            );
        }
        for _ in 0..proofs {
            let (before, start) = (rpp_p3::statistics(), Instant::now());
            let proof = prove().map_err(|error| format!("Proving failed: {error}"))?;
            let took = start.elapsed();
            verify_batch(&config, &airs, &proof, &publics, common)
                .map_err(|error| format!("Plonky3 refuses the proof: {error:?}"))?;
            let place = match rpp_p3::statistics() {
                after if after.cluster > before.cluster => "in the cluster",
                after if after.engine > before.engine => "on this machine by the engine",
                _ => "on this machine by Plonky3",
            };
            println!("proved {place} in {took:.1?}; Plonky3 accepts the proof");
        }
        Ok(())
    };
    if let Some(path) = key {
        let key = open_key(circuit::config(pow_bits), airs, &path)
            .map_err(|error| format!("The set-up failed: {error}"))?;
        prove_all(key.common(), &|| {
            key.prove(&traces, &publics)
                .map_err(|error| error.to_string())
        })
    } else {
        let instances = StarkInstance::new_multiple(&airs, &traces, &publics);
        let data = ProverData::from_instances(&config, &instances)
            .map_err(|error| format!("The set-up failed: {error:?}"))?;
        prove_all(&data.common, &|| {
            prove_batch(&config, &instances, &data).map_err(|error| format!("{error:?}"))
        })
    }
}

fn open_key(
    config: Config,
    airs: [SboxAir; 1],
    path: &Path,
) -> Result<Key<Config, SboxAir>, Box<dyn std::error::Error>> {
    let (prover, log_rows) = (
        // Measurements choose the grinding, and with it the proven bits.
        Prover::from_env()?
            .with_salts(circuit::key_salts)
            .with_security_floor(0),
        airs[0].log_rows,
    );
    if path.exists() {
        return Ok(prover.load(config, airs, &fs::read(path)?)?);
    }
    let key = prover.setup(config, airs, &[log_rows])?;
    fs::write(path, key.to_bytes())?;
    Ok(key)
}

fn main() -> ExitCode {
    let result = run(&Vec::from_iter(std::env::args().skip(1)));
    let peaks = resident::family().into_iter().filter_map(resident::peak);
    if let (Ok(()), peak @ 1..) = (&result, peaks.sum::<u64>()) {
        println!("peak {} MiB in this process and its engine", peak >> 20);
    }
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
