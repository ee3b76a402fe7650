package pipe

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"

	"golang.org/x/sys/unix"

	"rpp-node/prover/memory"
	"rpp-node/prover/proving"
)

// The versions of the protocol. Version 2 adds the seed of a request, and notices. Version 3 adds
// the jobs of a cluster.
const (
	version1 = 1
	version2 = 2
	version3 = 3
)

const ballastBytes = 48 << 20

// ErrNoSocket is returned when the control connection is not a Unix socket.
var ErrNoSocket = errors.New("standard input is not a Unix socket; 'rpp-node pipe' is started by the Rust crate rpp-p3, not by hand")

// Server serves the calls of one client.
type Server struct {
	// Code returns the stable code of an error.
	Code func(error) string
	// MemoryBytes is the memory of the machine or the container, or 0 if it is not known.
	MemoryBytes int64
	// LimitBytes is the memory that the user allows one proof, or 0 for no limit.
	LimitBytes int64
	// Available returns how much more memory the process can use at the moment, or 0 if that is not known.
	Available func() int64
	// Cluster proves the jobs that the client submits. If it is nil, nothing leaves this machine.
	Cluster *Cluster
	// GPU makes the proofs on this machine that it supports. It is nil if the user has chosen none.
	GPU *GPU

	keys cache[*proving.Custom] // by the digest of the definition's body
}

// highestVersion is the highest version of the protocol that the engine speaks.
func (s *Server) highestVersion() byte {
	if s.Cluster == nil {
		return version2
	}
	return version3
}

// Serve accepts calls on the control socket until the client closes it. Serve does not wait for
// running calls, because the process is expected to exit.
func (s *Server) Serve(control *os.File) error {
	conn, err := unixConn(control)
	if err != nil {
		return err
	}
	defer conn.Close()
	// The collector runs when the heap has grown by a fifth, which with a heap of a few MiB means
	// many times in a small proof. The ballast is never touched, so it takes no memory, but it lets
	// about 10 MiB of garbage gather between collections.
	ballast := make([]byte, ballastBytes)
	defer runtime.KeepAlive(ballast)
	memory.ReleaseProgram()
	if _, err := conn.Write(append([]byte("RPPPIPE"), version1, s.highestVersion())); err != nil {
		return clientGone(err)
	}
	for {
		c, err := s.accept(conn)
		if err != nil {
			return clientGone(err)
		}
		go c.serve()
	}
}

// clientGone returns nil for the errors that only say that the client has ended.
func clientGone(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, unix.EPIPE) || errors.Is(err, unix.ECONNRESET) {
		return nil
	}
	return err
}

// unixConn returns a connection over a copy of the file's descriptor.
func unixConn(f *os.File) (*net.UnixConn, error) {
	conn, err := net.FileConn(f)
	if err != nil {
		return nil, ErrNoSocket
	}
	socket, ok := conn.(*net.UnixConn)
	if !ok {
		return nil, errors.Join(ErrNoSocket, conn.Close())
	}
	return socket, nil
}

// accept waits for the next call.
func (s *Server) accept(control *net.UnixConn) (*call, error) {
	const descriptors, descriptorBytes = 2, 4
	var spoken [1]byte
	rights := make([]byte, unix.CmsgSpace(descriptors*descriptorBytes))
	n, rightsLen, _, _, err := control.ReadMsgUnix(spoken[:], rights)
	if err != nil {
		return nil, err
	}
	if n == 0 {
		return nil, io.EOF
	}
	var fds []int
	if messages, err := unix.ParseSocketControlMessage(rights[:rightsLen]); err == nil && len(messages) == 1 {
		fds, _ = unix.ParseUnixRights(&messages[0]) // the count below refuses anything else
	}
	if spoken[0] < version1 || spoken[0] > s.highestVersion() || len(fds) != descriptors {
		return nil, fmt.Errorf("a call of version %d came with %d descriptors, but a version from %d to %d with %d is required; use matching releases "+
			"of rpp-p3 and rpp-node, and check the limit on open files",
			spoken[0], len(fds), version1, s.highestVersion(), descriptors)
	}
	file := os.NewFile(uintptr(fds[0]), "call socket")
	defer file.Close()
	socket, err := unixConn(file)
	if err != nil {
		return nil, err
	}
	return &call{Server: s, version: spoken[0], socket: socket, traces: os.NewFile(uintptr(fds[1]), "traces")}, nil
}
