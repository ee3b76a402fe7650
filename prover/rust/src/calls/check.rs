//! Has the engine look for mistakes in a circuit.
//!
//! A check has no witness and runs once in a test, so it writes files for `rpp-node circuits inspect`
//! instead of using the pipe.

use std::fs::{self, DirBuilder};
use std::io::{self, ErrorKind, Write};
#[cfg(unix)]
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::{env, fmt};

use crate::Error;
use crate::base::host::check_file_size;
use crate::base::{settings, warning};
use crate::format::as_bytes;
use crate::format::definition::{Circuit, Outline, Table, encode};
use crate::format::prime::Prime;
use crate::format::scheme::{
    Challenger, Grinding, Hashing, Hiding, Kind, Parameters, Suite, Transcript,
};

/// The reason for which a circuit has not passed its check.
///
/// `Debug` prints the same text as `Display`, so that `unwrap` in a test shows a readable report.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum CheckError {
    /// The circuit probably has mistakes.
    #[non_exhaustive]
    Findings {
        /// The code of each finding, such as `no-row`. The codes never change.
        codes: Vec<String>,
        /// Each finding with all its indexes, in the same order. An engine that is too old to
        /// print rules leaves this list empty.
        findings: Vec<Finding>,
        /// The place of each finding, an example of what it permits, and a remedy.
        report: String,
    },
    /// The check could not be made.
    Failed(Error),
}

/// A mistake that `check` has found, at one or more indexes of a table.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Finding {
    /// The kind of mistake, such as `unread-public`.
    pub code: String,
    /// The position of the table among the AIRs.
    pub table: usize,
    /// All constraints, lookups, columns or public values that have the mistake.
    pub indexes: Vec<usize>,
    /// The rule that allows these indexes, such as `unread-public:0:0-511`.
    pub rule: String,
}

impl Finding {
    /// Reads the line with which the engine ends a finding.
    fn parse(line: &str) -> Option<Self> {
        let rule = line.strip_prefix("  If intended: --allow ")?;
        let (code, place) = rule.split_once(':')?;
        let (table, ranges) = place.split_once(':')?;
        let mut indexes = Vec::new();
        for range in ranges.split(',') {
            let (first, last) = range.split_once('-').unwrap_or((range, range));
            indexes.extend(first.parse::<usize>().ok()?..=last.parse().ok()?);
        }
        Some(Self {
            code: code.to_owned(),
            table: table.parse().ok()?,
            indexes,
            rule: rule.to_owned(),
        })
    }
}

impl fmt::Display for CheckError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Findings { report, .. } => f.write_str(report),
            Self::Failed(error) => write!(f, "the check failed: {error}. {}", error.remedy()),
        }
    }
}

impl fmt::Debug for CheckError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl std::error::Error for CheckError {}

impl From<Error> for CheckError {
    fn from(error: Error) -> Self {
        Self::Failed(error)
    }
}

/// Returns a scheme that accepts any tables. The findings depend only on the field and on hiding.
pub(crate) fn parameters(prime: Prime, hides: bool) -> Parameters {
    let degree = if prime == Prime::Goldilocks { 2 } else { 4 };
    Parameters {
        format: 8,
        kind: Kind::Batch,
        prime,
        degree,
        suite: Suite::Keccak,
        challenger: Challenger::Keccak,
        log_blowup: 1,
        log_final_poly_len: 0,
        max_log_arity: 1,
        queries: 1,
        grinding: Grinding::default(),
        hiding: hides.then_some(Hiding {
            random_codewords: degree,
            salt: 0,
        }),
    }
}

/// Says which findings fail a check.
#[derive(Clone, Copy)]
pub(crate) struct Policy<'a> {
    /// The rules for the findings that are intended.
    pub(crate) allowed: &'a [&'a str],
    /// Whether advisory warnings fail the check too.
    pub(crate) strict: bool,
}

/// Checks a circuit. `values` has the rows of each table that has preprocessed columns.
pub(crate) fn run(
    outline: &Outline<'_>,
    tables: &[Table],
    values: &[Vec<u32>],
    policy: Policy<'_>,
) -> Result<(), CheckError> {
    let cannot_write = |error| Error::Unavailable {
        reason: format!("the circuit cannot be written to a temporary file: {error}"),
        remedy: "Set TMPDIR to a directory that has room.".into(),
    };
    let directory = Directory::new().map_err(cannot_write)?;
    let (definition, statement) = (directory.0.join("circuit"), directory.0.join("statement"));
    write(outline, tables, values, &definition, &statement).map_err(cannot_write)?;

    let binary = settings::binary().unwrap_or_else(|| "rpp-node".into());
    let output = Command::new(&binary)
        .args(["circuits", "inspect", "--check", "--statement"])
        .args([statement, definition])
        .args(policy.allowed.iter().map(|rule| format!("--allow={rule}")))
        .args(policy.strict.then_some("--deny-warnings"))
        .stdin(Stdio::null())
        .output()
        .map_err(|error| {
            Error::unavailable(format!("{} cannot be started: {error}", binary.display()))
        })?;
    judge(&binary, &output)
}

fn write(
    outline: &Outline<'_>,
    tables: &[Table],
    values: &[Vec<u32>],
    definition: &Path,
    statement: &Path,
) -> io::Result<()> {
    let start = Transcript {
        state: Vec::new(),
        input: Vec::new(),
        output: Vec::new(),
    };
    let circuit = Circuit {
        hashing: Hashing {
            cap_heights: [0, 0],
            permutations: Vec::new(),
            weakness: None,
            start,
        },
        commitment: Vec::new(),
    };
    let encoded = encode(outline, &circuit, tables, 0);
    let words: usize = values.iter().map(Vec::len).sum();
    check_file_size((encoded.body.len() + size_of::<u32>() * (1 + words)) as u64)?;
    check_file_size(encoded.statement.len() as u64)?;

    let mut file = fs::File::create(definition)?;
    file.write_all(&encoded.body)?;
    file.write_all(&u32::from(!values.is_empty()).to_le_bytes())?;
    for rows in values {
        file.write_all(as_bytes(rows))?;
    }
    fs::write(statement, &encoded.statement)
}

/// Interprets the command's exit code and text.
fn judge(binary: &Path, output: &Output) -> Result<(), CheckError> {
    let report = String::from_utf8_lossy(&output.stdout);
    let complaint = String::from_utf8_lossy(&output.stderr);
    let complaint = complaint.lines().next().unwrap_or("no message");
    let codes = Vec::from_iter(report.lines().filter_map(|line| {
        let rest = (line.strip_prefix("error[")).or_else(|| line.strip_prefix("warning["))?;
        Some(rest.split_once(']')?.0.to_owned())
    }));
    let binary = binary.display();
    match output.status.code() {
        Some(0) if report.starts_with("Findings: none") => {
            // An advisory warning continues on indented lines.
            let notes = report.replace("\n  ", " ");
            notes.lines().skip(1).for_each(warning::once);
            Ok(())
        }
        Some(1) if !codes.is_empty() => Err(CheckError::Findings {
            codes,
            findings: report.lines().filter_map(Finding::parse).collect(),
            report: report.trim_end().to_owned(),
        }),
        Some(2) if complaint.contains("unknown flag --check") => {
            Err(Error::unavailable(format!("{binary} is too old to check a circuit")).into())
        }
        Some(2) if complaint.contains("unknown flag --deny-warnings") => {
            Err(Error::unavailable(format!("{binary} is too old for a strict check")).into())
        }
        Some(2) => Err(Error::invalid(complaint).into()),
        _ => Err(Error::engine(format!("{binary} ended ({}): {complaint}", output.status)).into()),
    }
}

/// A private directory, which is removed when this value is dropped.
struct Directory(PathBuf);

impl Directory {
    fn new() -> io::Result<Self> {
        static CHECKS: AtomicU64 = AtomicU64::new(0);

        let mut builder = DirBuilder::new();
        #[cfg(unix)]
        builder.mode(0o700);
        loop {
            let number = CHECKS.fetch_add(1, Relaxed);
            let name = format!("rpp-check-{}-{number}", std::process::id());
            let path = settings::absolute(&env::temp_dir()).join(name);
            match builder.create(&path) {
                // An earlier process had the same number.
                Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
                created => return created.map(|()| Self(path)),
            }
        }
    }
}

impl Drop for Directory {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}
