//! Runs one side of a cell in a new process.

use std::ffi::OsStr;
use std::process::{Command, Stdio};
use std::str::FromStr;

use rpp_p3_conformance::flags::Flags;

use crate::cell::Cell;
use crate::provers::Side;

/// Runs a command of this program, and returns the two figures that it prints.
pub fn run<A: FromStr, B: FromStr>(
    command: &str,
    cell: Cell,
    side: Side,
    variables: &[(&str, &OsStr)],
) -> Result<(A, B), String> {
    let side = if side == Side::Ours {
        "ours"
    } else {
        "upstream"
    };
    let name = cell.shape.name();
    let output = Command::new(std::env::current_exe().map_err(|error| error.to_string())?)
        .args([command, "--side", side, "--shapes", &name])
        .args(["--suites", cell.suite_name()])
        .args(["--pow-bits", &cell.pow_bits.to_string()])
        .envs(variables.iter().copied())
        .stderr(Stdio::inherit())
        .output()
        .map_err(|error| error.to_string())?;
    let text = String::from_utf8_lossy(&output.stdout);
    let figures = text.trim().split_once(' ');
    figures
        .filter(|_| output.status.success())
        .and_then(|(first, second)| first.parse().ok().zip(second.parse().ok()))
        .ok_or_else(|| format!("The measurement of {name} ended with {}.", output.status))
}

/// Reads the flags that `run` passes.
pub fn task(mut flags: Flags) -> Result<(Cell, Side), String> {
    let cell = Cell::chosen(&mut flags)?[0];
    let side = match flags.take::<String>("--side")?.as_deref() {
        Some("ours") => Side::Ours,
        _ => Side::Upstream,
    };
    flags.finish().map(|()| (cell, side))
}
