//! Runs one side of a cell in a new process.

use std::ffi::OsStr;
use std::process::{Command, Stdio};
use std::str::FromStr;

use rpp_p3_conformance::flags::Flags;

use crate::cell::Cell;
use crate::provers::Side;

/// Returns a command of this program for one side of a cell.
pub fn command(name: &str, cell: Cell, side: Side) -> Result<Command, String> {
    let side = if side == Side::Ours {
        "ours"
    } else {
        "upstream"
    };
    let mut command = Command::new(std::env::current_exe().map_err(|error| error.to_string())?);
    command
        .args([name, "--side", side, "--shapes", &cell.shape.name()])
        .args(["--suites", cell.suite_name()])
        .args(["--pow-bits", &cell.pow_bits.to_string()])
        .stderr(Stdio::inherit());
    Ok(command)
}

/// Runs a command, and returns what `parse` makes of its output.
pub fn output<T>(
    command: &mut Command,
    cell: Cell,
    parse: impl FnOnce(&str) -> Option<T>,
) -> Result<T, String> {
    let output = command.output().map_err(|error| error.to_string())?;
    let (name, status) = (cell.shape.name(), output.status);
    parse(String::from_utf8_lossy(&output.stdout).trim())
        .filter(|_| status.success())
        .ok_or_else(|| format!("The measurement of {name} ended with {status}."))
}

/// Runs a command of this program, and returns the two figures that it prints.
pub fn run<A: FromStr, B: FromStr>(
    name: &str,
    cell: Cell,
    side: Side,
    variables: &[(&str, &OsStr)],
) -> Result<(A, B), String> {
    let mut command = command(name, cell, side)?;
    output(command.envs(variables.iter().copied()), cell, |text| {
        let (first, second) = text.split_once(' ')?;
        first.parse().ok().zip(second.parse().ok())
    })
}

/// Reads the flags that `command` passes.
pub fn task(mut flags: Flags) -> Result<(Cell, Side), String> {
    let cell = Cell::chosen(&mut flags)?[0];
    let side = match flags.take::<String>("--side")?.as_deref() {
        Some("ours") => Side::Ours,
        _ => Side::Upstream,
    };
    flags.finish().map(|()| (cell, side))
}
