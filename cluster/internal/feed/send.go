package feed

import (
	"context"
	"errors"
	"net"
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/transfer/mapped"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// Target is the lease that waits for a job's traces.
type Target struct {
	Job     [32]byte
	Fence   Fence
	Worker  identity.NodeID
	Address string // of the worker; if it is empty, only the relays are tried
}

// Blob is a job's witness.
type Blob struct {
	Pieces [][]byte // Send only reads them
	// Compress allows compression on a slow link. It must be false for a hiding job, because the sizes of
	// chunks would reveal its traces.
	Compress bool
	// Progress, if not nil, is told how many uncompressed bytes this attempt has sent.
	Progress func(sent int64)
}

func (b Blob) size() (n int64) {
	for _, p := range b.Pieces {
		n += int64(len(p))
	}
	return n
}

const (
	// directTimeout is how long a caller tries to connect to the worker before it uses a relay.
	directTimeout = 2 * time.Second
	// sendTimeout bounds the sending of a chunk, and the wait for the worker's last answer. It lets the buffers of a slow
	// link drain, which the sender cannot observe. A stalled feed ends much earlier, by the worker's Pace or with its lease.
	sendTimeout = 10 * time.Minute
)

// Send makes one attempt to feed a blob to a worker: directly, or else through one of the voters.
// It returns nil when the worker has received the blob and checked its digest.
//
// An error is ctx's, or a *fault.Error. The caller must not try again after ErrRejected or
// mapped.ErrLost. After every other error it may, with the job's newest target.
func Send(ctx context.Context, d *transport.Dialer, voters []string, t Target, b Blob) error {
	c, err := connect(ctx, d, voters, t)
	if err == nil {
		c = transport.Tunnel(c)
		defer c.Close()
		defer context.AfterFunc(ctx, func() { c.Close() })()
		err = send(c, Request{Job: t.Job, Fence: t.Fence, Size: b.size()}, b)
	}
	if err != nil && ctx.Err() != nil {
		err = ctx.Err()
	}
	return err
}

// connect returns a connection whose other end is the worker.
func connect(ctx context.Context, d *transport.Dialer, voters []string, t Target) (_ net.Conn, err error) {
	worker := transport.WantNode(t.Worker)
	err = fault.New(fault.CodeUnreachable, "no address of the worker or of a voter is known")
	if t.Address != "" {
		direct, cancel := context.WithTimeout(ctx, directTimeout)
		defer cancel()
		var c net.Conn
		if c, err = d.Dial(direct, t.Address, transport.ProtocolFeed, worker); err == nil {
			return c, nil
		}
	}
	for voters = slices.Clone(voters); len(voters) > 0; {
		c, address, failure := d.DialFirst(ctx, voters, transport.ProtocolFeedRelay, transport.WantRole(identity.Voter))
		if failure != nil {
			if errors.Is(err, ErrNotWaiting) {
				break
			}
			return nil, fault.New(fault.CodeUnreachable, "neither the worker nor a relay can be reached: %w", failure)
		}
		voters = slices.DeleteFunc(voters, func(a string) bool { return a == address })
		if err = askRelay(ctx, transport.Tunnel(c), t); err != nil {
			continue
		}
		if c, err = d.DialInside(ctx, c, address, transport.ProtocolFeed, worker); err == nil {
			return c, nil
		}
	}
	return nil, err
}

// askRelay asks a voter for the worker's connection. After an error, c is closed.
func askRelay(ctx context.Context, c net.Conn, t Target) error {
	defer context.AfterFunc(ctx, func() { c.Close() })()
	err := ask(c, call{t.Worker, t.Job, t.Fence})
	if err != nil {
		c.Close()
	}
	return err
}

// ask sends a message, and returns nil if the answer is yes.
func ask(c net.Conn, message any) error {
	var answer byte
	err := write(c, message)
	if err == nil {
		err = read(c, &answer)
	}
	return errorOf(answer, err)
}

// errorOf converts an answer, or the failure to get one.
func errorOf(answer byte, err error) error {
	switch {
	case err != nil:
		return fault.New(fault.CodeUnreachable, "the connection for the traces broke: %w", err)
	case answer == answerYes:
		return nil
	case answer == answerNotWaiting:
		return fault.New(fault.CodeNoLease, "%w", ErrNotWaiting)
	case answer == answerBusy:
		return fault.New(fault.CodeOverload, "the relay is at its limit, so %w", ErrNotWaiting)
	case answer == answerRejected:
		return fault.New(fault.CodeBadFeed, "%w: their size or digest is not the job's", ErrRejected)
	case answer == answerStalled:
		return fault.New(fault.CodeFeedStalled, "%w", ErrStalled)
	}
	return fault.New(fault.CodeUnreachable, "the node gave the unknown answer %d to a feed", answer)
}

// send speaks the feed protocol with the worker at the other end of c.
func send(c net.Conn, r Request, b Blob) error {
	if err := ask(c, r); err != nil {
		return err
	}
	chunks, err := newChunker(b)
	if err != nil {
		return fault.Of(err)
	}
	defer chunks.wipe()
	// A worker that ends a feed early answers first. Reading that answer also ends a blocked write.
	verdict := make(chan error, 1)
	go func() {
		verdict <- errorOf(await(c))
		c.Close()
	}()
	var sent int64
	for size := -1; size != 0 && err == nil; {
		var encoded []byte
		if lost := mapped.Read(func() { encoded, size = chunks.next() }); lost != nil {
			c.Close()
			<-verdict
			return lost
		}
		began := time.Now()
		_ = c.SetWriteDeadline(began.Add(sendTimeout)) // the write reports a closed connection
		_, err = c.Write(encoded)
		if len(encoded) == headBytes+size {
			chunks.bottleneck.wrote(time.Since(began))
		}
		if err == nil && size > 0 && b.Progress != nil {
			sent += int64(size)
			b.Progress(sent)
		}
	}
	timeout := sendTimeout
	if err != nil {
		timeout = time.Second
	}
	_ = c.SetReadDeadline(time.Now().Add(timeout)) // as above
	return <-verdict
}
