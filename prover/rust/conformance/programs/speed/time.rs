//! Times both provers in turns and holds each ratio against its bound.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use p3_maybe_rayon_08::prelude::current_num_threads;
use rpp_p3_conformance::case::Suite;
use rpp_p3_conformance::flags::Flags;

use crate::cell::Cell;
use crate::provers::{Side, set_up};

/// A quick cell gets further pairs, up to `MAX_PAIRS`, until Plonky3 has run for this long.
const MIN_SECONDS: f64 = 0.5;
const MAX_PAIRS: usize = 201;

/// The seconds of Plonky3's tuned build, by cell, grinding and threads.
type Times = BTreeMap<String, f64>;

pub fn run(mut flags: Flags) -> Result<(), String> {
    let cells = Cell::chosen(&mut flags)?;
    let pairs = flags.take("--pairs")?.unwrap_or(5usize).max(1);
    let build = flags.take::<String>("--build")?.unwrap_or("tuned".into());
    let file: Option<PathBuf> = flags.take("--tuned-times")?;
    flags.finish()?;
    if build != "tuned" && build != "default" {
        return Err("--build must be tuned or default".into());
    }
    let mut tuned_times = file.as_deref().map(read_times).unwrap_or_default();
    let threads = current_num_threads();

    println!(
        "Plonky3 0.8.0, {build} build, {threads} threads. The times are medians of whole calls.\n"
    );
    println!(
        "| shape         | suite         | pairs | upstream ms |    ours ms | ratio | bound | prover   | verdict |"
    );
    println!("|---|---|---:|---:|---:|---:|---:|---|---|");
    let mut missed = 0;
    for cell in cells {
        let Timing {
            pairs,
            upstream,
            ours,
            prover,
        } = measure(cell, pairs);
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
            Some(tuned_bound(cell, upstream))
        } else {
            tuned_times
                .get(&key)
                .filter(|&&seconds| seconds > 1.0)
                .map(|_| 0.25)
        };
        let ratio = ours / upstream;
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
    match missed {
        0 => Ok(()),
        _ => Err(format!(
            "Cells that fell back or exceeded their bound: {missed}."
        )),
    }
}

/// Returns the largest ratio that is allowed beside a tuned build that takes so many seconds.
fn tuned_bound(cell: Cell, seconds: f64) -> f64 {
    let (avx512, avx2) = (
        cfg!(target_feature = "avx512f"),
        cfg!(target_feature = "avx2"),
    );
    // The bound of a hiding shape depends on its size, however fast the machine is.
    let large = if cell.shape.hides() {
        cell.shape.log_rows > 7
    } else {
        seconds > 1.0
    };
    match cell.suite {
        _ if !large || !avx2 => 1.15,
        _ if !avx512 => 0.9,
        Suite::Poseidon2W16 if cell.shape.hides() => 0.8,
        _ if cell.shape.hides() => 0.65,
        Suite::Poseidon2W16 => 0.85,
        _ => 0.75,
    }
}

const FALLBACK: &str = "fallback";

struct Timing {
    pairs: usize,
    upstream: f64,
    ours: f64,
    /// Who made the proofs that rpp-p3 returned.
    prover: &'static str,
}

fn measure(cell: Cell, min_pairs: usize) -> Timing {
    let runs = [Side::Upstream, Side::Ours].map(|side| set_up(cell, side));
    for warm_up in &runs {
        warm_up();
    }
    let before = rpp_p3::statistics();
    let mut seconds = [Vec::new(), Vec::new()];
    let mut pairs = 0;
    while pairs < min_pairs || (pairs < MAX_PAIRS && seconds[0].iter().sum::<f64>() < MIN_SECONDS) {
        // The order alternates, so that a machine whose speed drifts treats both sides alike.
        for side in [pairs % 2, 1 - pairs % 2] {
            seconds[side].push(runs[side]().prove.as_secs_f64());
        }
        pairs += 1;
    }
    let after = rpp_p3::statistics();
    let prover = match (after.engine > before.engine, after.small > before.small) {
        _ if after.fallbacks > before.fallbacks => FALLBACK,
        (true, true) => "both",
        (true, false) => "engine",
        (false, _) => "upstream",
    };
    let [upstream, ours] = seconds.map(median);
    Timing {
        pairs,
        upstream,
        ours,
        prover,
    }
}

fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    (values[(values.len() - 1) / 2] + values[values.len() / 2]) / 2.0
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
