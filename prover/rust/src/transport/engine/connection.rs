//! The socket of one call, which waits only while the engine is alive and the call may go on.

use std::io::{self, Read, Write};
use std::net::Shutdown;
use std::os::fd::{AsFd, BorrowedFd};
use std::os::unix::net::UnixStream;
use std::time::{Duration, Instant};

use super::process::Engine;
use super::socket;
use super::stopwatch::Stopwatch;
use crate::base::limits::Deadline;

/// Our copy of the engine's end is closed after this time even without an answer. If the engine
/// could not receive that end, the call then ends instead of waiting forever.
const MAX_TRANSIT: Duration = Duration::from_secs(10);

pub(super) struct Connection<'a> {
    engine: &'a Engine,
    deadline: &'a Deadline,
    stream: UnixStream,
    /// Our copy of the engine's end, until the engine answers. The garbage collector of macOS
    /// destroys a socket whose only descriptor is in transit.
    in_transit: Option<(UnixStream, Stopwatch)>,
}

impl<'a> Connection<'a> {
    /// Opens a call.
    pub(super) fn open(
        engine: &'a Engine,
        deadline: &'a Deadline,
        memory: BorrowedFd<'_>,
    ) -> io::Result<Self> {
        let (stream, theirs) = socket::pair()?;
        let mut connection = Self {
            engine,
            deadline,
            stream,
            in_transit: None,
        };
        connection.retry(|_| engine.open(theirs.as_fd(), memory))?;
        connection.in_transit = Some((theirs, Stopwatch::default()));
        Ok(connection)
    }

    /// Returns a second handle to the call. Dropping either handle ends the call.
    pub(super) fn try_clone(&self) -> io::Result<Self> {
        Ok(Self {
            engine: self.engine,
            deadline: self.deadline,
            stream: self.stream.try_clone()?,
            in_transit: None,
        })
    }

    /// Repeats an operation on a socket until it ends without a timeout.
    fn retry<T>(
        &mut self,
        mut operation: impl FnMut(&UnixStream) -> io::Result<T>,
    ) -> io::Result<T> {
        loop {
            self.deadline.check().map_err(io::Error::other)?;
            match operation(&self.stream) {
                Err(error) if socket::should_retry(&error) => {}
                result => return result,
            }
            let now = Instant::now();
            self.engine.check_alive(now)?;
            self.in_transit
                .take_if(|(_, waited)| waited.read(now) >= MAX_TRANSIT);
        }
    }
}

impl Read for Connection<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let len = self.retry(|mut stream| stream.read(buffer))?;
        self.in_transit = None;
        Ok(len)
    }
}

impl Write for Connection<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        // After a failure, the engine must not wait for the rest.
        self.retry(|stream| socket::send_some(stream, bytes))
            .inspect_err(|_| _ = self.stream.shutdown(Shutdown::Write))
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Drop for Connection<'_> {
    /// Cancels the call, even if a forked process has inherited the socket.
    fn drop(&mut self) {
        let _ = self.stream.shutdown(Shutdown::Both);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_passed_socket_is_kept_until_the_engine_answers() {
        let ((engine, _control), deadline) = (Engine::without_process(), Deadline::unlimited());
        let memory = std::fs::File::open("/dev/null").unwrap();
        let mut connection = Connection::open(&engine, &deadline, memory.as_fd()).unwrap();
        connection.write_all(b"request").unwrap();
        let (theirs, _) = connection.in_transit.as_mut().unwrap();
        theirs.write_all(b"answer").unwrap();
        connection.read_exact(&mut [0; 6]).unwrap();
        assert!(connection.in_transit.is_none());
    }
}
