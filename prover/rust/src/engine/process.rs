//! Starts `rpp-node pipe`, checks its greeting, and reaps it when it ends.

use std::ffi::OsStr;
use std::io::{self, BufRead, BufReader, ErrorKind, Read, Write};
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::Duration;

use super::socket;
use crate::Error;

/// The highest version of the protocol that this crate speaks. It speaks all earlier ones too.
const VERSION: u8 = 3;

const GREETING_TIMEOUT: Duration = Duration::from_secs(10);

/// How long a call that lost its connection waits to learn how the engine ended.
const EXIT_TIMEOUT: Duration = Duration::from_secs(5);

/// A started engine. The process exits when this value is dropped or this process ends.
pub(crate) struct Engine {
    /// The highest version of the protocol that both sides speak.
    pub(super) version: u8,
    control: UnixStream,
    unreachable: AtomicBool,
    exit: Arc<Exit>,
}

/// Tells the callers that the child has ended.
#[derive(Default)]
struct Exit {
    /// The inner value is absent if the program reaps or ignores all children itself.
    status: Mutex<Option<Option<ExitStatus>>>,
    changed: Condvar,
}

impl Engine {
    /// Starts the given binary, or `rpp-node` from the search path.
    ///
    /// An engine with an identity is a client of that identity's cluster.
    pub(super) fn start(
        binary: Option<&OsStr>,
        identity: Option<&Path>,
    ) -> Result<Arc<Self>, Error> {
        let program = Path::new(binary.unwrap_or("rpp-node".as_ref()));
        let name = program.display();
        let cannot_start = |error: io::Error| {
            Error::unavailable(match (error.kind(), binary) {
                (ErrorKind::NotFound, None) => "rpp-node was not found on PATH".to_owned(),
                (ErrorKind::NotFound, Some(_)) => {
                    format!("RPP_NODE names {name}, which was not found")
                }
                _ => format!("{name} cannot be started: {error}"),
            })
        };

        let (control, theirs) = socket::pair().map_err(cannot_start)?;
        let mut child = Command::new(program)
            .arg("pipe")
            .args(identity.iter().flat_map(|path| [Path::new("--as"), path]))
            .stdin(OwnedFd::from(theirs))
            .stdout(Stdio::null())
            // A wrong binary answers with its usage text, which must not reach the user.
            .stderr(Stdio::piped())
            // Ctrl-C then reaches only this program, which may want to finish its proof.
            .process_group(0)
            .spawn()
            .map_err(cannot_start)?;

        let version = read_greeting(&control).map_err(|mismatch| {
            let _ = child.kill();
            let _ = child.wait();
            let purpose = identity.map_or("", |_| " for a cluster");
            Error::unavailable(format!(
                "{name} is a mismatched binary{purpose}: {mismatch}"
            ))
        })?;

        let exit = Arc::new(Exit::default());
        let watched = Arc::clone(&exit);
        std::thread::Builder::new()
            .name("rpp-p3 engine".into())
            .spawn(move || watch(child, &watched))
            .map_err(cannot_start)?;
        Ok(Arc::new(Self {
            version,
            control,
            unreachable: AtomicBool::new(false),
            exit,
        }))
    }

    /// Reports whether new calls should go to this engine.
    pub(super) fn is_usable(&self) -> bool {
        let status = self
            .exit
            .status
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        status.is_none() && !self.unreachable.load(Relaxed)
    }

    /// Opens a call with its socket and its shared memory.
    pub(super) fn open(&self, call: BorrowedFd<'_>, memory: BorrowedFd<'_>) -> io::Result<()> {
        // A message of one byte cannot be interleaved with that of another thread.
        socket::send_descriptors(self.control.as_fd(), self.version, [call, memory]).inspect_err(
            |error| {
                if matches!(
                    error.kind(),
                    ErrorKind::BrokenPipe | ErrorKind::ConnectionReset
                ) {
                    self.unreachable.store(true, Relaxed);
                }
            },
        )
    }

    /// Explains why a call lost its connection. If the engine died, it is unusable afterwards.
    pub(super) fn explain(&self, error: &io::Error) -> Error {
        let status = self
            .exit
            .status
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        let waited = self
            .exit
            .changed
            .wait_timeout_while(status, EXIT_TIMEOUT, |s| s.is_none());
        Error::engine(match *waited.unwrap_or_else(PoisonError::into_inner).0 {
            Some(Some(status)) => format!("the engine ended during the call ({status})"),
            Some(None) => "the engine ended during the call".to_owned(),
            None => format!("the connection to the engine failed: {error}"),
        })
    }
}

/// Returns the version of the protocol to use.
fn read_greeting(mut control: &UnixStream) -> Result<u8, String> {
    let mut greeting = [0; 9];
    let read = control
        .set_read_timeout(Some(GREETING_TIMEOUT))
        .and_then(|()| control.read_exact(&mut greeting));
    match (read.map_err(|error| error.kind()), greeting) {
        (Err(ErrorKind::WouldBlock | ErrorKind::TimedOut), _) => {
            Err(format!("it sent no greeting within {GREETING_TIMEOUT:?}"))
        }
        (Err(_), _) => Err("its command `pipe` is missing or ended without a greeting".into()),
        (Ok(()), [magic @ .., _, _]) if magic != *b"RPPPIPE" => {
            Err("its greeting is not that of rpp-node".into())
        }
        (Ok(()), [.., lowest, highest]) if lowest.max(1) > highest.min(VERSION) => Err(format!(
            "it speaks versions {lowest} to {highest} of the protocol, \
             and this crate speaks versions 1 to {VERSION}"
        )),
        (Ok(()), [.., highest]) => Ok(highest.min(VERSION)),
    }
}

/// Passes on the child's standard error until the child ends, and then reaps it.
fn watch(mut child: Child, exit: &Exit) {
    if let Some(output) = child.stderr.take() {
        forward(output, io::stderr());
    }
    let status = child.wait().ok();
    *exit.status.lock().unwrap_or_else(PoisonError::into_inner) = Some(status);
    exit.changed.notify_all();
}

/// Copies lines until the input ends, but leaves out everything from a stack trace on.
///
/// When the engine crashes, Go prints the arguments of all running functions and the registers.
/// They can be cells of a trace or masks, which must not reach the user's log.
fn forward(input: impl Read, mut output: impl Write) {
    let mut crashed = false;
    for mut line in BufReader::new(input).split(b'\n').map_while(Result::ok) {
        crashed |= line.starts_with(b"goroutine ") || line.starts_with(b"runtime stack:");
        if !crashed {
            line.push(b'\n');
            let _ = output.write_all(&line);
        }
    }
}
