//! Runs the `rpp-node` under test.

use std::path::Path;
use std::process::{Command, Output};

fn output(folder: &Path, arguments: &[&str]) -> Result<Output, String> {
    let mut program = std::env::var_os("RPP_NODE").unwrap_or("rpp-node".into());
    // A relative path must keep its meaning in the other working directory.
    if Path::new(&program).components().count() > 1 {
        program = std::path::absolute(&program)
            .map_err(|e| e.to_string())?
            .into();
    }
    let output = Command::new(&program)
        .args(arguments)
        .current_dir(folder)
        .output();
    output.map_err(|error| {
        format!(
            "{} cannot be started: {error}. Name rpp-node in RPP_NODE.",
            program.display()
        )
    })
}

fn failure(arguments: &[&str], output: &Output) -> String {
    let message = String::from_utf8_lossy(&output.stderr);
    format!(
        "`rpp-node {}` ended with {}: {}",
        arguments.join(" "),
        output.status,
        message.trim()
    )
}

/// Runs a command in a folder. It must succeed, and its standard output is returned.
pub fn run(folder: &Path, command: &str) -> Result<Vec<u8>, String> {
    let arguments: Vec<_> = command.split_whitespace().collect();
    let output = output(folder, &arguments)?;
    if !output.status.success() {
        return Err(failure(&arguments, &output));
    }
    Ok(output.stdout)
}

/// Runs a verifying command and returns its reason if it refuses. Any other failure is an error.
pub fn refusal(folder: &Path, command: &str) -> Result<Option<String>, String> {
    let arguments: Vec<_> = command.split_whitespace().collect();
    let output = output(folder, &arguments)?;
    match output.status.code() {
        Some(0) => Ok(None),
        Some(1) => Ok(Some(String::from_utf8_lossy(&output.stderr).trim().into())),
        _ => Err(failure(&arguments, &output)),
    }
}
