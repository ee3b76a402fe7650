//! Times both provers in turns and holds each ratio against its bound.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rpp_p3_conformance::case::Suite;
use rpp_p3_conformance::flags::Flags;

use crate::cell::{Cell, Circuit};
use crate::p3::maybe_rayon::prelude::current_num_threads;
use crate::projects::{KECCAK_EXAMPLE, PROJECTS};
use crate::provers::{Run, Side, set_up};
use crate::{child, recursion, release};

pub const CHILD_COMMAND: &str = "first-call-of-one-side";

/// A quick cell gets further pairs, up to `MAX_PAIRS`, until Plonky3 has run for this long.
const MIN_SECONDS: f64 = 0.5;
const MAX_PAIRS: usize = 201;

/// A proof that takes Plonky3 longer is not decided by the start of the engine.
const LONG_SECONDS: f64 = 0.1;

/// A virtual machine returns free pages to its host within this time. Sooner, a first call would get the pages of the previous call.
const PAUSE: Duration = Duration::from_secs(3);

/// The seconds of Plonky3's tuned build, by cell, grinding and threads.
type Times = BTreeMap<String, f64>;

pub fn run(mut flags: Flags) -> Result<(), String> {
    let cells = Cell::chosen(&mut flags)?;
    let pairs = flags.take("--pairs")?.unwrap_or(5usize).max(1);
    let build = flags.take::<String>("--build")?.unwrap_or("tuned".into());
    let file: Option<PathBuf> = flags.take("--tuned-times")?;
    let call = flags.take::<String>("--call")?.unwrap_or("warm".into());
    flags.finish()?;
    if call != "warm" && call != "first" {
        return Err("--call must be warm or first".into());
    }
    if build != "tuned" && build != "default" {
        return Err("--build must be tuned or default".into());
    }
    let mut tuned_times = file.as_deref().map(read_times).unwrap_or_default();
    let threads = current_num_threads();

    println!(
        "Plonky3 {}, {build} build, {threads} threads. The times are medians of whole {call} calls.\n",
        release::NAME
    );
    println!(
        "| shape           | suite         | pairs | upstream ms |    ours ms | ratio | bound | prover   | verdict |"
    );
    println!("|---|---|---:|---:|---:|---:|---:|---|---|");
    let (mut missed, mut project_ratios) = (0, Vec::new());
    for cell in cells {
        let Timing {
            pairs,
            upstream,
            ours,
            prover,
        } = measure(cell, pairs, call == "first")?;
        let key = format!(
            "{} {} {} {threads}",
            cell.shape.name(),
            cell.suite_name(),
            cell.pow_bits
        );
        let bound = if build == "tuned" {
            tuned_times.insert(key, upstream);
            file.as_deref()
                .map_or(Ok(()), |file| write_times(file, &tuned_times))?;
            // Only the engine makes hiding proofs, so its start decides the time of a short first call.
            let mostly_start =
                call == "first" && cell.shape.is_masked() && upstream <= LONG_SECONDS;
            (!mostly_start).then(|| tuned_bound(cell, upstream, call == "first"))
        } else if cell.shape.is_goldilocks() {
            Some(0.35)
        } else {
            tuned_times
                .get(&key)
                .filter(|&&seconds| seconds > 1.0)
                .map(|_| 0.25)
        };
        let ratio = ours / upstream;
        if cell.shape.is_project() {
            project_ratios.push((ratio, upstream));
        }
        let miss = prover == FALLBACK || bound.is_some_and(|bound| ratio > bound);
        missed += usize::from(miss);
        println!(
            "| {cell} | {pairs:5} | {:11.2} | {:10.2} | {ratio:5.3} | {:>5} | {prover:8} | {:7} |",
            upstream * 1e3,
            ours * 1e3,
            bound.map_or("none".into(), |bound| format!("{bound:.2}")),
            if miss { "MISSED" } else { "ok" },
        );
    }
    if project_ratios.len() == PROJECTS.len() {
        let bound = match (&*build, threads, &*call) {
            ("tuned", 1, _) => Some(0.7),
            ("tuned", 2, "first") => Some(0.8),
            ("default", 1, _) => Some(0.25),
            _ => None,
        };
        let over = |least: f64| {
            let chosen = project_ratios
                .iter()
                .filter(|(_, seconds)| *seconds > least);
            Vec::from_iter(chosen.map(|&(ratio, _)| ratio))
        };
        println!();
        missed += usize::from(misses_mean("the projects", &over(0.0), bound));
        let subject = format!("the projects that take Plonky3 over {LONG_SECONDS} s");
        missed += usize::from(misses_mean(&subject, &over(LONG_SECONDS), None));
    }
    match missed {
        0 => Ok(()),
        _ => Err(format!(
            "Cells that fell back or exceeded their bound: {missed}."
        )),
    }
}

/// Prints the geometric mean of some ratios, if there are any, and reports whether it exceeds its bound.
fn misses_mean(subject: &str, ratios: &[f64], bound: Option<f64>) -> bool {
    if ratios.is_empty() {
        return false;
    }
    let mean = geometric_mean(ratios);
    let miss = bound.is_some_and(|bound| mean > bound);
    println!(
        "The geometric mean of {subject} is {mean:.3}. Its bound is {}{}.",
        bound.map_or("none".into(), |bound| bound.to_string()),
        if miss { ": MISSED" } else { "" }
    );
    miss
}

/// Returns the largest ratio that is allowed beside a tuned build that takes so many seconds.
fn tuned_bound(cell: Cell, seconds: f64, first: bool) -> f64 {
    // The bound of a hiding shape, or one over Goldilocks, depends on its size, however fast the machine is.
    let goldilocks = cell.shape.is_goldilocks();
    let large = seconds > 1.0 || goldilocks || (cell.shape.hides && cell.shape.log_rows > 7);
    let small_bound = match cell.shape.circuit {
        Circuit::Project(_) => 1.05,
        _ => 1.15,
    };
    let is_h = [recursion::H.name, recursion::H_WITH_SET_UP].contains(&&*cell.shape.name());
    match cell.suite {
        _ if cell.shape.name() == KECCAK_EXAMPLE.name && cfg!(target_feature = "avx2") => 0.85,
        _ if is_h && cfg!(target_feature = "avx2") => 0.62,
        _ if cell.shape.name() == recursion::WITH_SET_UP && cfg!(target_feature = "avx2") => 0.65,
        _ if first || !large || !cfg!(target_feature = "avx2") => small_bound,
        _ if goldilocks => 0.7,
        Suite::Keccak | Suite::KeccakBytes if cfg!(target_feature = "avx512f") => 0.45,
        Suite::Keccak | Suite::KeccakBytes => 0.55,
        Suite::Poseidon2 | Suite::Poseidon2W16 if cfg!(target_feature = "avx512f") => 0.7,
        _ => 0.75,
    }
}

const FALLBACK: &str = "fallback";

struct Timing {
    pairs: usize,
    upstream: f64,
    ours: f64,
    /// Who made the proofs that rpp-p3 returned.
    prover: String,
}

/// Makes one call, and returns its seconds and the prover that rpp-p3 chose.
fn call(run: &Run) -> (f64, String) {
    let before = rpp_p3::statistics();
    let seconds = run().prove.as_secs_f64();
    let after = rpp_p3::statistics();
    let prover = match after.engine > before.engine {
        _ if after.fallbacks > before.fallbacks => FALLBACK,
        true => "engine",
        false => "upstream",
    };
    (seconds, prover.into())
}

/// Makes the first call of this process, and prints its seconds and its prover.
pub fn child(flags: Flags) -> Result<(), String> {
    let (cell, side) = child::task(flags)?;
    let (seconds, prover) = call(&set_up(cell, side));
    println!("{seconds} {prover}");
    // The engine would otherwise still be freeing its memory during the next measurement.
    rpp_p3::stop_engine();
    Ok(())
}

fn measure(cell: Cell, min_pairs: usize, first: bool) -> Result<Timing, String> {
    const SIDES: [Side; 2] = [Side::Upstream, Side::Ours];
    let runs = (!first).then(|| SIDES.map(|side| set_up(cell, side)));
    for warm_up in runs.iter().flatten() {
        warm_up();
    }
    let mut seconds = [Vec::new(), Vec::new()];
    let (mut pairs, mut provers) = (0, BTreeSet::new());
    while pairs < min_pairs || (pairs < MAX_PAIRS && seconds[0].iter().sum::<f64>() < MIN_SECONDS) {
        // The order alternates, so that a machine whose speed drifts treats both sides alike.
        for side in [pairs % 2, 1 - pairs % 2] {
            let (time, prover) = match &runs {
                Some(runs) => call(&runs[side]),
                None => {
                    if seconds[0].last().is_none_or(|&last| last > LONG_SECONDS) {
                        std::thread::sleep(PAUSE);
                    }
                    child::run(CHILD_COMMAND, cell, SIDES[side], &[])?
                }
            };
            seconds[side].push(time);
            if SIDES[side] == Side::Ours {
                provers.insert(prover);
            }
        }
        pairs += 1;
    }
    let prover = match provers.len() {
        _ if provers.contains(FALLBACK) => FALLBACK.into(),
        1 => provers.into_iter().collect(),
        _ => "both".into(),
    };
    let [upstream, ours] = seconds.map(median);
    Ok(Timing {
        pairs,
        upstream,
        ours,
        prover,
    })
}

pub fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    (values[(values.len() - 1) / 2] + values[values.len() / 2]) / 2.0
}

pub fn geometric_mean(ratios: &[f64]) -> f64 {
    (ratios.iter().product::<f64>()).powf(1.0 / ratios.len() as f64)
}

/// Reads the recorded times. A missing file holds none.
fn read_times(file: &Path) -> Times {
    let entry = |line: &str| {
        let (key, seconds) = line.rsplit_once(' ')?;
        Some((key.into(), seconds.parse().ok()?))
    };
    fs::read_to_string(file)
        .unwrap_or_default()
        .lines()
        .filter_map(entry)
        .collect()
}

fn write_times(file: &Path, times: &Times) -> Result<(), String> {
    let lines: Vec<_> = times
        .iter()
        .map(|(key, seconds)| format!("{key} {seconds}\n"))
        .collect();
    fs::write(file, lines.concat()).map_err(|error| format!("{}: {error}", file.display()))
}
