//! Unix sockets that never raise `SIGPIPE`, whatever the program does with that signal.

use std::io::{self, ErrorKind, IoSlice};
use std::mem::MaybeUninit;
use std::os::fd::BorrowedFd;
use std::os::unix::net::UnixStream;
use std::time::Duration;

use rustix::net::{
    RecvFlags, SendAncillaryBuffer, SendAncillaryMessage, SendFlags, recv, send, sendmsg,
};

#[cfg(target_os = "linux")]
const FLAGS: SendFlags = SendFlags::NOSIGNAL;
#[cfg(target_os = "macos")]
const FLAGS: SendFlags = SendFlags::empty();

/// An operation on our end of a socket blocks for at most this time, so that a waiting thread can
/// check its deadline and the engine's heartbeats.
pub(super) const TIMEOUT: Duration = Duration::from_millis(50);

/// Returns our end and the engine's end of a connection. Both are closed on `exec`.
pub(super) fn pair() -> io::Result<(UnixStream, UnixStream)> {
    let (ours, theirs) = UnixStream::pair()?;
    #[cfg(target_os = "macos")]
    rustix::net::sockopt::set_socket_nosigpipe(&ours, true)?;
    ours.set_read_timeout(Some(TIMEOUT))?;
    ours.set_write_timeout(Some(TIMEOUT))?;
    Ok((ours, theirs))
}

/// Reports whether an operation has only reached its timeout or was interrupted by a signal.
pub(super) fn should_retry(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::Interrupted)
}

/// Sends a prefix of the bytes, and returns its length.
pub(super) fn send_some(socket: &UnixStream, bytes: &[u8]) -> io::Result<usize> {
    // macOS refuses to send 2 GiB at once, and a long send would delay a cancellation.
    const MAX_SEND: usize = 16 << 20;
    Ok(send(socket, &bytes[..bytes.len().min(MAX_SEND)], FLAGS)?)
}

/// Discards bytes that have arrived, and returns their number. The end of the stream is an error.
pub(super) fn drain(socket: &UnixStream) -> io::Result<usize> {
    match recv(socket, &mut [0; 1024], RecvFlags::DONTWAIT).map_err(io::Error::from) {
        Ok((0, _)) => Err(ErrorKind::UnexpectedEof.into()),
        Err(error) if should_retry(&error) => Ok(0),
        received => Ok(received?.0),
    }
}

/// Sends one byte that carries two descriptors.
pub(super) fn send_descriptors(
    socket: BorrowedFd<'_>,
    byte: u8,
    descriptors: [BorrowedFd<'_>; 2],
) -> io::Result<()> {
    let mut space = [MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(2))];
    let mut ancillary = SendAncillaryBuffer::new(&mut space);
    let fits = ancillary.push(SendAncillaryMessage::ScmRights(&descriptors));
    debug_assert!(fits, "the buffer was sized for this message");
    sendmsg(socket, &[IoSlice::new(&[byte])], &mut ancillary, FLAGS)?;
    Ok(())
}
