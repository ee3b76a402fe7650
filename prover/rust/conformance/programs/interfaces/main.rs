//! Times the first and the second proof of a process through Plonky3, the crate or a key.
//!
//! `make measure` runs it beside `cmd/tools/measure/internal/gocalls`, which has the same circuit,
//! parameters and flags.

#[allow(dead_code)]
#[path = "../speed/cubic.rs"]
mod cubic;
#[allow(unused_imports)]
#[path = "../../../src/release/p3_08.rs"]
mod p3;
#[path = "../speed/rounds.rs"]
mod rounds;
mod schemes;

use std::error::Error;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use p3::baby_bear::BabyBear as F;
use p3::batch_stark::{ProverData, StarkInstance, prove_batch, verify_batch};
use p3::uni_stark::StarkGenericConfig;
use rounds::RoundsAir;
use rpp_p3::v08 as ours;
use rpp_p3_conformance::flags::Flags;

const USAGE: &str = "\
usage: interfaces --through plonky3|crate|key --log-rows N --width N
                  [--preprocessed 0] [--messages 0] [--hiding false]

Prints the seconds of the set-up with the first proof, and those of the second proof, as JSON.";

type Outcome<T> = Result<T, Box<dyn Error>>;

/// Returns the times of two calls, and verifies their proofs afterwards. The first time runs from `start`.
fn two_calls<P>(
    start: Instant,
    prove: impl Fn() -> Outcome<P>,
    verify: impl Fn(&P) -> Outcome<()>,
) -> Outcome<[Duration; 2]> {
    let first_proof = prove()?;
    let first = start.elapsed();
    let second_proof = prove()?;
    let second = start.elapsed() - first;
    verify(&first_proof)?;
    verify(&second_proof)?;
    Ok([first, second])
}

fn describe(error: impl std::fmt::Debug) -> Box<dyn Error> {
    format!("{error:?}").into()
}

/// Expands to the times of an interface. It is a macro, because each scheme has types of its own.
macro_rules! time {
    ($config:expr, $air:ident, $through:ident) => {{
        let (config, airs, trace) = ($config, [$air], $air.trace::<F>());
        let (traces, publics) = ([&trace], [Vec::new()]);
        let start = Instant::now();
        if $through == "key" {
            let prover = ours::Prover::from_env()?.with_security_floor(0);
            let key = prover.setup(config, airs, &[$air.log_rows])?;
            let prove = || Ok(key.prove(&traces, &publics)?);
            two_calls(start, prove, |proof| Ok(key.verify(proof, &publics)?))
        } else {
            let degrees = [$air.log_rows + config.is_zk()];
            let data = match $through == "crate" {
                true => ours::ProverData::from_airs_and_degrees(&config, &airs, &degrees)
                    .map(ours::ProverData::into_inner),
                false => ProverData::from_airs_and_degrees(&config, &airs, &degrees),
            };
            let data = data.map_err(describe)?;
            let instances = StarkInstance::new_multiple(&airs, &traces, &publics);
            let prove = || match $through == "crate" {
                true => ours::prove_batch(&config, &instances, &data).map_err(describe),
                false => prove_batch(&config, &instances, &data).map_err(describe),
            };
            two_calls(start, prove, |proof| {
                verify_batch(&config, &airs, proof, &publics, &data.common).map_err(describe)
            })
        }
    }};
}

fn run(arguments: &[String]) -> Outcome<()> {
    let mut flags = Flags::parse(arguments).map_err(|error| format!("{error}\n{USAGE}"))?;
    let through = flags.take::<String>("--through")?;
    let is_interface = |name: &String| ["plonky3", "crate", "key"].contains(&name.as_str());
    let through = through.filter(is_interface).ok_or(USAGE)?;
    let air = RoundsAir::<true> {
        log_rows: flags.take("--log-rows")?.ok_or(USAGE)?,
        width: flags.take("--width")?.ok_or(USAGE)?,
        periodic: 0,
        preprocessed: flags.take("--preprocessed")?.unwrap_or(0),
        messages: flags.take("--messages")?.unwrap_or(0),
    };
    let hiding = flags.take("--hiding")?.unwrap_or(false);
    flags.finish()?;
    let times = match hiding {
        true => time!(schemes::hiding(), air, through),
        false => time!(schemes::plain(), air, through),
    };
    let [first, later] = times?.map(|time| time.as_secs_f64());
    if rpp_p3::statistics().fallbacks > 0 {
        return Err("The engine failed, so Plonky3 made the crate's proof.".into());
    }
    println!("{{\"first\": {first}, \"later\": {later}}}");
    Ok(())
}

fn main() -> ExitCode {
    let result = run(&Vec::from_iter(std::env::args().skip(1)));
    // The engine would otherwise still be freeing its memory during the next measurement.
    rpp_p3::stop_engine();
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}
