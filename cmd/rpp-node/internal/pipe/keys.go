package pipe

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/zeebo/blake3"
	"golang.org/x/sys/unix"

	"rpp-node/prover/definition"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
)

// cachedKey is what the engine keeps of a definition: a custom.Key, or a *caller.Circuit for a cluster.
type cachedKey interface{ Circuit() custom.Circuit }

// decodedBytes is about the memory of a definition that has been decoded from a body and compiled, without its values.
func decodedBytes(body []byte) int64 { return 6 * int64(len(body)) }

// acquire waits until the call has its key and its memory, which it holds until giveBack. The function plan may
// refuse the circuit, and must not keep it. The function build runs only if the cache lacks the key.
func (c *call) acquire(q *request, plan func(custom.Circuit) (demand, error), build func(custom.Circuit) (cachedKey, error)) (grant, error) {
	return c.acquireWith(q, plan, func(s custom.Circuit, size int64) (cachedKey, error) {
		if s.ValuesBytes() > 0 {
			if err := s.ReadValues(c.socket, size); err != nil {
				return nil, err
			}
		}
		return build(s)
	})
}

// keyReader makes the key of a circuit whose preprocessed values, of the given size, wait in the call's socket.
type keyReader func(s custom.Circuit, size int64) (cachedKey, error)

// acquireWith is acquire for a function that reads the values itself.
func (c *call) acquireWith(q *request, plan func(custom.Circuit) (demand, error), build keyReader) (grant, error) {
	id := keyID{blake3.Sum256(q.body), q.valuesChecksum, q.submits(), q.action == actionSubmitRegistered, c.leanKey}
	c.claim = &claim{id: id, bytes: int64(len(q.body) + 2*len(q.statement))} // the statement is also held decoded
	grants := c.budget.join(c.claim)
	for {
		g, err := c.awaitGrant(grants)
		if err != nil || g.admitted {
			return g, err
		}
		c.foundKey = g.key != nil
		if !c.foundKey {
			return c.supply(q, grants, plan, build)
		}
		d, err := plan(g.key.Circuit())
		if err != nil {
			return grant{}, err
		}
		c.budget.queue(c.claim, d, 0)
	}
}

// supply is acquire for a call that has to supply the key. The values stay in the socket until their memory is
// reserved. Once they have arrived, the key is finished even if the client cancels, because other calls may wait for it.
func (c *call) supply(q *request, grants <-chan grant, plan func(custom.Circuit) (demand, error), build keyReader) (g grant, err error) {
	s, err := usercircuit.Body(q.body)
	if err != nil {
		return g, err
	}
	s.Accept(weakness.Masks) // Calls that accept different weaknesses share the key, so each plan refuses its own.
	d, err := plan(s)
	if err != nil {
		return g, err
	}
	if s.LacksCommitment() && !q.commits() { // the cache could not tell these values from others
		return g, fmt.Errorf("%w: the definition lacks its preprocessed commitment", errProtocol)
	}
	size, err := c.askForValues(q, s)
	if err != nil {
		return g, err
	}
	c.budget.queue(c.claim, d, decodedBytes(q.body))
	if g, err = c.awaitGrant(grants); err != nil {
		return g, err
	}
	if g.key != nil { // another client was faster
		_, err = io.CopyN(io.Discard, c.socket, size)
		return g, err
	}
	if d.key > keptBytes {
		defer returnMemory()
	}
	if g.key, err = build(s, size); err == nil {
		c.budget.built(c.claim, g.key)
	}
	return g, err
}

// valuesBytes is the size of the preprocessed values that the request needs, unless the cache has its key.
func (q *request) valuesBytes(s custom.Circuit) int64 {
	if q.action == actionSubmitRegistered {
		return 0
	}
	return s.ValuesBytes()
}

// askForValues returns the size of the preprocessed values, as soon as the client begins to send them.
func (c *call) askForValues(q *request, s custom.Circuit) (int64, error) {
	if q.valuesBytes(s) == 0 {
		return 0, nil
	}
	if err := writeFrame(c.socket, frameNeedValues, nil); err != nil {
		return 0, err
	}
	return readHeader(c.socket, frameValues, definition.MaxValuesBytes)
}

// awaitGrant waits for the call's next grant, unless the client cancels the call.
func (c *call) awaitGrant(grants <-chan grant) (grant, error) {
	const pollPause = 100 * time.Millisecond
	for {
		select {
		case g := <-grants:
			return g, nil
		case <-time.After(pollPause):
			if c.hungUp() {
				return grant{}, context.Canceled
			}
		}
	}
}

// hungUp reports whether the client has closed the call socket. Unlike watchClient, it leaves the values unread.
func (c *call) hungUp() (closed bool) {
	raw, err := c.socket.SyscallConn()
	if err == nil {
		err = raw.Control(func(fd uintptr) {
			fds := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}
			_, _ = unix.Poll(fds, 0) // an interrupted poll is repeated after the next pause
			closed = fds[0].Revents&unix.POLLHUP != 0
		})
	}
	return closed || err != nil
}
