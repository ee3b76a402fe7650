package feed

import (
	"encoding/binary"
	"errors"
	"io"
	"net"
	"slices"
	"time"

	"rpp-node/cluster/network/identity"
)

// Fence names a lease.
type Fence struct{ Term, Sequence uint64 }

// Request opens a feed. Its fields are in the order of the wire.
type Request struct {
	Job   [32]byte
	Fence Fence
	Size  int64 // of the witness, uncompressed
}

// Terms say which feed a worker waits for.
type Terms struct {
	Job     [32]byte
	Fence   Fence
	Feeders []identity.NodeID // the identities that may feed
}

// Admit reports whether a caller may feed a job under a fence.
func (t Terms) Admit(caller identity.NodeID, job [32]byte, f Fence) bool {
	return t.Job == job && t.Fence == f && slices.Contains(t.Feeders, caller)
}

// call is a caller's request to a relay.
type call struct {
	Worker identity.NodeID
	Job    [32]byte
	Fence  Fence
}

// offerHead starts a worker's offer to a relay. The feeders follow it.
type offerHead struct {
	Job     [32]byte
	Fence   Fence
	Feeders uint8
}

// The answers of a worker and of a relay.
const (
	answerYes byte = iota
	answerNotWaiting
	answerRejected
	answerStalled
	answerBusy
)

const (
	// chunkBytes is the uncompressed size of every chunk but the last.
	chunkBytes = 1 << 20
	// headBytes is the size of a chunk's head, which holds the chunk's length and compressedBit.
	headBytes     = 4
	compressedBit = 1 << 31

	// messageTimeout bounds the reading or writing of a message that is not a chunk.
	messageTimeout = 10 * time.Second
)

var (
	// ErrNotWaiting means that the worker does not wait for this job from this caller under this
	// fence, or that the relays have no capacity. No traces were sent, and the caller may try again.
	ErrNotWaiting = errors.New("the worker does not wait for these traces now")
	// ErrRejected means that the traces are not those of the job. The worker has ended the lease.
	ErrRejected = errors.New("the worker rejected the traces")
	// ErrStalled means that the traces arrived too slowly. The worker has ended the lease.
	ErrStalled = errors.New("the traces arrived too slowly")
)

// write sends values of fixed size as one message.
func write(c net.Conn, values ...any) (err error) {
	var b []byte
	for _, v := range values {
		if b, err = binary.Append(b, binary.LittleEndian, v); err != nil {
			return err
		}
	}
	if err := c.SetWriteDeadline(time.Now().Add(messageTimeout)); err != nil {
		return err
	}
	if _, err := c.Write(b); err != nil {
		return err
	}
	return c.SetWriteDeadline(time.Time{})
}

// read receives a value of fixed size.
func read(c net.Conn, v any) error {
	if err := c.SetReadDeadline(time.Now().Add(messageTimeout)); err != nil {
		return err
	}
	if err := binary.Read(c, binary.LittleEndian, v); err != nil {
		return err
	}
	_ = c.SetReadDeadline(time.Time{}) // it fails only if the connection has ended, which the next use reports
	return nil
}

// await receives one byte, without a deadline of its own.
func await(c net.Conn) (byte, error) {
	var b [1]byte
	_, err := io.ReadFull(c, b[:])
	return b[0], err
}
