package pipe

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/zeebo/blake3"
	"golang.org/x/sys/unix"

	"rpp-node/prover/definition"
	"rpp-node/prover/device"
	"rpp-node/prover/driver"
	"rpp-node/prover/proving"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
)

// cachedKey is what the engine keeps of a definition: a *provingKey, or a *caller.Circuit for a cluster.
type cachedKey interface{ System() *system.System }

// provingKey is an ordinary or a compact proving key.
type provingKey struct {
	proving.Custom
	compact *driver.CompactKey // nil for an ordinary key
}

func newProvingKey(plan driver.KeyPlan, dev device.Device) (cachedKey, error) {
	if plan.Compact == nil {
		custom, err := proving.NewCustom(plan.Sys, dev)
		if err != nil {
			return nil, err
		}
		return &provingKey{Custom: *custom}, nil
	}
	compact := driver.NewCompactKey(plan, dev)
	if !slices.Equal(compact.Prep.Tree.Top(), plan.Sys.PrepCap) {
		compact.Release()
		return nil, proving.ErrCommitment
	}
	return &provingKey{proving.Custom{Key: compact.Key}, compact}, nil
}

func (k *provingKey) System() *system.System { return k.Sys }

// checker returns a key that has the preprocessed values, which Diagnose needs.
func (k *provingKey) checker(dev device.Device) *proving.Custom {
	if k.compact == nil {
		return &k.Custom
	}
	return &proving.Custom{Key: &stark.Key{Sys: k.compact.WithValues(dev)}}
}

func (k *provingKey) release() {
	if k.compact != nil {
		k.compact.Release()
	} else {
		k.Release()
	}
}

// decodedBytes is about the memory of a definition that has been decoded from a body and compiled, without its values.
func decodedBytes(body []byte) int64 { return 6 * int64(len(body)) }

// acquire waits until the call has its key and its memory, which it holds until giveBack. The function plan may
// refuse the circuit, and must not keep the system. The function build runs only if the cache lacks the key.
func (c *call) acquire(q *request, plan func(*system.System) (demand, error), build func(*system.System) (cachedKey, error)) (grant, error) {
	id := keyID{blake3.Sum256(q.body), q.action == actionSubmit}
	c.claim = &claim{id: id, bytes: int64(len(q.body) + 2*len(q.statement))} // the statement is also held decoded
	grants := c.budget.join(c.claim)
	for {
		g, err := c.awaitGrant(grants)
		if err != nil || g.admitted {
			return g, err
		}
		if g.key == nil {
			return c.supply(q.body, grants, plan, build)
		}
		d, err := plan(g.key.System())
		if err != nil {
			return grant{}, err
		}
		c.budget.queue(c.claim, d, 0)
	}
}

// supply is acquire for a call that has to supply the key. The values stay in the socket until their memory is
// reserved. Once they have arrived, the key is finished even if the client cancels, because other calls may wait for it.
func (c *call) supply(body []byte, grants <-chan grant, plan func(*system.System) (demand, error), build func(*system.System) (cachedKey, error)) (g grant, err error) {
	s, err := definition.DecodeBody(body)
	if err != nil {
		return g, err
	}
	d, err := plan(s)
	if err != nil {
		return g, err
	}
	size, err := c.askForValues(s)
	if err != nil {
		return g, err
	}
	c.budget.queue(c.claim, d, decodedBytes(body))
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
	if s.HasPreprocessed() {
		if err := definition.ReadValues(c.socket, size, s); err != nil {
			return g, err
		}
	}
	if g.key, err = build(s); err == nil {
		c.budget.built(c.claim, g.key)
	}
	return g, err
}

// askForValues returns the size of the preprocessed values, as soon as the client begins to send them.
func (c *call) askForValues(s *system.System) (int64, error) {
	if !s.HasPreprocessed() {
		return 0, nil
	}
	if s.PrepCap == nil { // the cache could not tell these values from others
		return 0, fmt.Errorf("%w: the definition lacks its preprocessed commitment", errProtocol)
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
