//! Runs the `rpp-node` under test.

use std::path::Path;
use std::process::{Command, Output, Stdio};

/// Runs a command, and tells `started` the number of its process.
fn output(folder: &Path, arguments: &[&str], started: impl FnOnce(u32)) -> Result<Output, String> {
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
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .and_then(|child| {
            started(child.id());
            child.wait_with_output()
        });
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
    run_watched(folder, command, drop)
}

/// Runs a command as `run` does, and tells `started` the number of its process.
pub fn run_watched(
    folder: &Path,
    command: &str,
    started: impl FnOnce(u32),
) -> Result<Vec<u8>, String> {
    let arguments: Vec<_> = command.split_whitespace().collect();
    let output = output(folder, &arguments, started)?;
    if !output.status.success() {
        return Err(failure(&arguments, &output));
    }
    Ok(output.stdout)
}

/// Runs a verifying command and returns its reason if it refuses. Any other failure is an error.
pub fn refusal(folder: &Path, command: &str) -> Result<Option<String>, String> {
    let arguments: Vec<_> = command.split_whitespace().collect();
    let output = output(folder, &arguments, drop)?;
    match output.status.code() {
        Some(0) => Ok(None),
        Some(1) => Ok(Some(String::from_utf8_lossy(&output.stderr).trim().into())),
        _ => Err(failure(&arguments, &output)),
    }
}
