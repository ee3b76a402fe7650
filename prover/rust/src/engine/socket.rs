//! Unix sockets that never raise `SIGPIPE`, whatever the program does with that signal.

use std::io::{self, IoSlice};
use std::mem::MaybeUninit;
use std::os::fd::BorrowedFd;
use std::os::unix::net::UnixStream;

use rustix::io::retry_on_intr;
use rustix::net::{SendAncillaryBuffer, SendAncillaryMessage, SendFlags, send, sendmsg};

#[cfg(target_os = "linux")]
const FLAGS: SendFlags = SendFlags::NOSIGNAL;
#[cfg(target_os = "macos")]
const FLAGS: SendFlags = SendFlags::empty();

/// Returns our end and the engine's end of a connection. Both are closed on `exec`.
pub(super) fn pair() -> io::Result<(UnixStream, UnixStream)> {
    let (ours, theirs) = UnixStream::pair()?;
    #[cfg(target_os = "macos")]
    rustix::net::sockopt::set_socket_nosigpipe(&ours, true)?;
    Ok((ours, theirs))
}

pub(super) fn send_all(socket: &UnixStream, mut bytes: &[u8]) -> io::Result<()> {
    // macOS refuses to send 2 GiB or more at once.
    const MAX_SEND: usize = 1 << 30;
    while !bytes.is_empty() {
        let part = &bytes[..bytes.len().min(MAX_SEND)];
        bytes = &bytes[retry_on_intr(|| send(socket, part, FLAGS))?..];
    }
    Ok(())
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
    retry_on_intr(|| sendmsg(socket, &[IoSlice::new(&[byte])], &mut ancillary, FLAGS))?;
    Ok(())
}
