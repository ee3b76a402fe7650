package pipe

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// callDescriptors is the number of descriptors that open a call: its socket and its shared memory.
	callDescriptors = 2
	// spareDescriptors are not given to calls. They let the engine receive a call in order to refuse it,
	// and open the files and connections that the running calls need.
	spareDescriptors = 16
)

var errTooManyCalls = fmt.Errorf("the engine cannot accept another call: %w", unix.EMFILE)

// receiveCall waits for the message that opens a call. Descriptors are missing if the process was at its limit of open files.
func receiveCall(control *net.UnixConn) (fds []int, err error) {
	const descriptorBytes = 4
	var spoken [1]byte
	rights := make([]byte, unix.CmsgSpace(callDescriptors*descriptorBytes))
	n, rightsLen, _, _, err := control.ReadMsgUnix(spoken[:], rights)
	switch {
	case errors.Is(err, unix.EMFILE), errors.Is(err, unix.EMSGSIZE): // macOS fails where Linux truncates
		return nil, nil
	case err != nil:
		return nil, err
	case n == 0:
		return nil, io.EOF
	case spoken[0] < lowestVersion || spoken[0] > highestVersion:
		return nil, fmt.Errorf("a call has version %d, but a version from %d to %d is required; use matching releases of rpp-p3 and rpp-node",
			spoken[0], lowestVersion, highestVersion)
	}
	if messages, err := unix.ParseSocketControlMessage(rights[:rightsLen]); err == nil && len(messages) == 1 {
		fds, _ = unix.ParseUnixRights(&messages[0]) // accept refuses a call without descriptors
	}
	return fds, nil
}

// accept starts a call, or refuses it if descriptors are short. A refusal does not affect the other calls.
func (s *Server) accept(fds []int) {
	files := make([]*os.File, len(fds))
	for i, fd := range fds {
		files[i] = os.NewFile(uintptr(fd), "descriptor of a call")
	}
	if len(fds) == callDescriptors && !isSpare(slices.Max(fds)) {
		if socket, err := unixConn(files[0]); err == nil {
			_ = files[0].Close() // the socket has its own copy
			c := &call{Server: s, socket: socket, traces: files[1]}
			if s.calls.begin() {
				go c.serve()
			} else { // The engine is exiting. The client repeats a call that has received nothing.
				c.close()
			}
			return
		}
	}
	if len(fds) > 0 {
		// The frame fits into the empty socket. The shutdown interrupts a client that is sending a long request.
		// Both fail only if the client has gone.
		_ = writeFrame(files[0], frameError, encodeFailure(errTooManyCalls, s.Code(errTooManyCalls)))
		_ = unix.Shutdown(fds[0], unix.SHUT_RDWR)
	}
	for _, file := range files {
		_ = file.Close() // nothing is buffered
	}
}

// isSpare reports whether a new descriptor is a spare descriptor. The system always assigns the lowest free number.
func isSpare(fd int) bool {
	var limit unix.Rlimit
	return unix.Getrlimit(unix.RLIMIT_NOFILE, &limit) == nil && uint64(fd+spareDescriptors) >= uint64(limit.Cur)
}

// sendHeartbeats tells the client that the process is running, whatever its calls are waiting for.
// An idle client does not read the heartbeats, so a write may block until the next call.
func sendHeartbeats(control *net.UnixConn, done <-chan struct{}) {
	everySecond(done, func() {
		_, _ = control.Write([]byte{0}) // Serve notices a client that has gone
	})
}

// closeWhenOrphaned ends Serve after the client's process has ended. The control socket does not show
// that end while a forked child of the client keeps the socket open.
func (s *Server) closeWhenOrphaned(control *net.UnixConn, done <-chan struct{}) {
	everySecond(done, func() {
		if s.Orphaned() {
			_ = control.Close() // it fails only if the socket is closed already
		}
	})
}

// everySecond runs a function at once, and then every second until done is closed.
func everySecond(done <-chan struct{}, run func()) {
	for ticks := time.Tick(time.Second); ; {
		run()
		select {
		case <-ticks:
		case <-done:
			return
		}
	}
}
