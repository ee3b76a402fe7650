//! Checks that the engine makes a large hiding proof in half of Plonky3's peak memory.

use std::sync::mpsc;
use std::thread;

use rpp_p3_conformance::node;
use rpp_p3_conformance::workspace::Workspace;

use crate::cell::{BENCH_POW_BITS, Cell, HIDING_SUITES, HIDING_WIDE};
use crate::memory::{SAMPLE_EVERY, measure};
use crate::provers::Side;
use crate::resident;

const PROVE: &str = "prove --circuit case.circuit --statement case.statement \
                     --traces case.traces --seed-file case.seed";

pub fn run() -> Result<(), String> {
    println!("The figures are in MiB. The last two are peaks of `rpp-node prove`.\n");
    println!(
        "| shape           | suite         | upstream |     cap | uncapped |  capped | verdict |"
    );
    println!("|---|---|---:|---:|---:|---:|---|");
    let mut missed = 0;
    for suite in HIDING_SUITES {
        let cell = Cell {
            shape: HIDING_WIDE,
            suite,
            pow_bits: BENCH_POW_BITS,
        };
        let workspace = files(cell)?;
        let (upstream, _) = measure(cell, Side::Upstream, &[])?;
        let cap = upstream / 2;
        let uncapped = peak(&workspace, &format!("{PROVE} -o uncapped.proof"))?;
        let command = format!("{PROVE} --memory-limit {}KiB -o capped.proof", cap >> 10);
        let capped = peak(&workspace, &command)?;
        let verdict = if workspace.read("capped.proof")? != workspace.read("uncapped.proof")? {
            "DIFFERS"
        } else if capped > cap {
            "MISSED"
        } else {
            "ok"
        };
        missed += usize::from(verdict != "ok");
        let [upstream, cap, uncapped, capped] =
            [upstream, cap, uncapped, capped].map(|bytes| bytes as f64 / 1_048_576.0);
        println!(
            "| {cell} | {upstream:8.1} | {cap:7.1} | {uncapped:8.1} | {capped:7.1} | {verdict:7} |"
        );
    }
    match missed {
        0 => Ok(()),
        _ => Err(format!(
            "Cells that exceeded the cap or gave other bytes: {missed}."
        )),
    }
}

/// Returns a workspace with the files that the crate dumps for a cell, and a seed.
fn files(cell: Cell) -> Result<Workspace, String> {
    let workspace = Workspace::new()?;
    measure(
        cell,
        Side::Ours,
        &[("RPP_DUMP", workspace.path().as_os_str())],
    )?;
    for extension in ["circuit", "statement", "traces"] {
        workspace.adopt(extension)?;
    }
    workspace.write("case.seed", b"a fixed seed, only for the tests")?;
    Ok(workspace)
}

/// Runs a command of rpp-node and returns the most bytes that it had resident.
fn peak(workspace: &Workspace, command: &str) -> Result<u64, String> {
    let (started, process) = mpsc::channel();
    let watcher = thread::spawn(move || {
        let (process, mut last) = (process.recv().ok()?, None);
        while let Some(peak) = resident::peak(process) {
            last = Some(peak);
            thread::sleep(SAMPLE_EVERY);
        }
        last
    });
    node::run_watched(workspace.path(), command, move |process| {
        started
            .send(process)
            .expect("the watcher waits for the process");
    })?;
    let peak = watcher.join().ok().flatten();
    peak.ok_or("The memory of rpp-node could not be read.".into())
}
