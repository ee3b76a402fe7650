//! Compares peak memory. Each side of each cell runs in a process of its own.

use std::ffi::OsStr;
use std::thread;
use std::time::Duration;

use rpp_p3_conformance::flags::Flags;

use crate::cell::Cell;
use crate::provers::{Side, set_up};
use crate::{child, resident};

pub const CHILD_COMMAND: &str = "memory-of-one-side";

/// What both processes may use beyond Plonky3's peak and one copy of the trace.
const ALLOWANCE: u64 = 64 << 20;
pub const SAMPLE_EVERY: Duration = Duration::from_millis(1);

pub fn run(mut flags: Flags) -> Result<(), String> {
    let cells = Cell::chosen(&mut flags)?;
    flags.finish()?;
    println!("The figures are peaks over two calls, in MiB. Ours includes the engine.\n");
    println!(
        "| shape           | suite         |   trace | upstream |    ours |   bound | verdict |"
    );
    println!("|---|---|---:|---:|---:|---:|---|");
    let mut missed = 0;
    for cell in cells {
        let (upstream, trace) = measure(cell, Side::Upstream, &[])?;
        let (ours, _) = measure(cell, Side::Ours, &[])?;
        let bound = upstream + trace + ALLOWANCE;
        missed += usize::from(ours > bound);
        let verdict = if ours > bound { "MISSED" } else { "ok" };
        let [trace, upstream, ours, bound] =
            [trace, upstream, ours, bound].map(|b| b as f64 / 1_048_576.0);
        println!(
            "| {cell} | {trace:7.1} | {upstream:8.1} | {ours:7.1} | {bound:7.1} | {verdict:7} |"
        );
    }
    match missed {
        0 => Ok(()),
        _ => Err(format!("Cells that exceeded their bound: {missed}.")),
    }
}

/// Returns the peak of one side and the size of its trace, in bytes.
pub fn measure(cell: Cell, side: Side, variables: &[(&str, &OsStr)]) -> Result<(u64, u64), String> {
    child::run(CHILD_COMMAND, cell, side, variables)
}

/// Proves one cell twice on one side, and prints the peak and the size of the trace.
pub fn child(flags: Flags) -> Result<(), String> {
    let (cell, side) = child::task(flags)?;

    // The second call shows what the first one left behind.
    let prover = thread::spawn(move || {
        let run = set_up(cell, side);
        run();
        run().trace_bytes
    });
    let (mut sampled, mut family) = (0, Vec::new());
    while side == Side::Ours && !prover.is_finished() {
        if family.len() < 2 {
            family = resident::family();
        }
        sampled = sampled.max(resident::total(&family));
        thread::sleep(SAMPLE_EVERY);
    }
    let trace_bytes = prover.join().map_err(|_| "The prover panicked.")?;
    if rpp_p3::statistics().fallbacks > 0 {
        return Err("A call fell back to Plonky3's prover.".into());
    }
    println!("{} {trace_bytes}", sampled.max(resident::own_peak()?));
    Ok(())
}
