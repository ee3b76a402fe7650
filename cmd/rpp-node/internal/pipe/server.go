package pipe

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"runtime"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"

	"rpp-node/cluster/process/ballast"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/pipe/clusterjobs"
	"rpp-node/prover/platform/memory"
)

// The engine speaks its own version of the protocol, and that of the previous release, which may be the same.
const (
	lowestVersion  = 12
	highestVersion = 13
)

// ErrNoSocket is returned when the control connection is not a Unix socket.
var ErrNoSocket = errors.New("standard input is not a Unix socket; 'rpp-node pipe' is started by the Rust crate rpp-p3, not by hand")

// Server serves the calls of one client.
type Server struct {
	// Code returns the stable code of an error.
	Code func(error) string
	// MemoryBytes is the memory of the machine or the container, or 0 if it is not known.
	MemoryBytes int64
	// LimitBytes is the memory that the user allows the engine, or 0 for no limit.
	LimitBytes int64
	// Available returns how much memory the process can use at the moment, including the memory that it
	// holds, or 0 if that is not known.
	Available func() int64
	// Cluster proves the jobs that the client submits. If it is nil, nothing leaves this machine.
	Cluster *clusterjobs.Cluster
	// GPU makes the proofs on this machine that it supports. It is nil if the user has chosen none.
	GPU *GPU
	// AcceptWeaknesses has the names of the weaknesses that every request accepts besides its own.
	AcceptWeaknesses []string
	// Orphaned reports whether the client's process has ended. It may be nil.
	Orphaned func() bool
	// AfterGreeting may complete MemoryBytes and Cluster while the client writes its first request. It may be nil.
	AfterGreeting func()

	budget    *budget
	calls     activity
	hasHidden atomic.Bool // a hiding proof has run, so every call wipes the buffers that it leaves
}

// Serve accepts calls on the control socket until the client closes it or ends, or until the GPU needs a new process.
// Serve does not wait for running calls, because the process is expected to exit.
func (s *Server) Serve(control *os.File) error {
	conn, err := unixConn(control)
	if err != nil {
		return err
	}
	defer conn.Close()
	if s.LimitBytes != 0 { // Otherwise it waits until the engine is idle, because it takes a third of the start.
		memory.ReleaseProgram()
	}
	s.budget = newBudget(s.Available)
	if _, err := conn.Write(append([]byte("RPPPIPE"), lowestVersion, highestVersion)); err != nil {
		return clientGone(err)
	}
	if s.AfterGreeting != nil {
		s.AfterGreeting()
	}
	s.budget.setLimit(s.limit())
	// The collector runs when the heap has grown by a fifth, which with a heap of a few MiB means
	// many times in a small proof. The ballast is never touched, so it takes no memory, but it lets
	// about 10 MiB of garbage gather between collections. It starts a collection, so the greeting comes first.
	defer runtime.KeepAlive(ballast.New())
	cli.DefaultGCPercent(cli.ProvingGCPercent)
	s.budget.leaveGarbage()
	done := make(chan struct{})
	defer close(done)
	if s.Orphaned != nil {
		go s.closeWhenOrphaned(conn, done)
	}
	givenUp := context.Background()
	if s.GPU != nil {
		givenUp = s.GPU.givenUp
		go s.GPU.restartWhenLost(&s.calls, done)
	}
	stop := context.AfterFunc(givenUp, func() { _ = conn.Close() }) // it fails only if the socket is closed already
	defer stop()
	startHeartbeats := sync.OnceFunc(func() { go sendHeartbeats(conn, done) })
	for {
		fds, err := receiveCall(conn)
		if err != nil {
			return cmp.Or(context.Cause(givenUp), clientGone(err))
		}
		startHeartbeats()
		s.accept(fds)
	}
}

// clientGone returns nil for the errors that only say that the client has ended.
func clientGone(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, net.ErrClosed) || errors.Is(err, unix.EPIPE) || errors.Is(err, unix.ECONNRESET) {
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
