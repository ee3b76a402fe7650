package pipe

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"strings"
	"testing"

	"rpp-node/cluster/test/poll"
	"rpp-node/prover/engine"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
)

// startSerial starts an engine that has so little memory that it runs one call at a time.
func startSerial(t *testing.T) *client { return startWith(t, 0, 1) }

// awaitStates waits until the engine's calls have the given states.
func (c *client) awaitStates(states ...claimState) {
	c.t.Helper()
	poll.True(c.t, "the calls reach their states", func() bool {
		b := c.server.budget
		b.mu.Lock()
		defer b.mu.Unlock()
		return slices.EqualFunc(b.ledger.claims, states, func(c *claim, s claimState) bool { return c.state == s })
	})
}

// awaitFrame skips the frames of a call up to a frame of the given type. It declines a request for nodes.
func awaitFrame(socket *net.UnixConn, want frameType) {
	for got := frameType(0); got != want; {
		var header [headerBytes]byte
		must(io.ReadFull(socket, header[:]))
		must(io.CopyN(io.Discard, socket, int64(binary.LittleEndian.Uint64(header[4:]))))
		got = frameType(binary.LittleEndian.Uint32(header[:]))
		if got == frameNeedNodes {
			must(0, writeFrame(socket, frameNodes, nil))
		}
	}
}

// stall begins a call, and sends all of its values except the last byte.
func (c *client) stall(j *job) *net.UnixConn {
	socket := c.open(j, j.request(actionProve))
	awaitFrame(socket, frameNeedValues)
	var frame bytes.Buffer
	must(0, writeFrame(&frame, frameValues, j.values))
	must(socket.Write(frame.Bytes()[:frame.Len()-1]))
	return socket
}

func TestKeyOutlivesItsCancelledCall(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	first := c.stall(j)
	c.awaitStates(running)
	answers := make(chan answer)
	for range 2 {
		go func() { answers <- c.prove(j) }()
	}
	c.awaitStates(running, awaitingKey, awaitingKey)
	must(first.Write(j.values[len(j.values)-1:]))
	first.Close()
	for range 2 {
		if a := <-answers; a.neededValues {
			t.Error("the engine asked for the values again")
		}
	}
}

func TestWaitingCallsCanBeCancelled(t *testing.T) {
	c, j := startSerial(t), newJob(4, 3, 0)
	first := c.stall(j)
	c.awaitStates(running)
	forMemory := c.stall(newJob(4, 3, 1))
	forKey := c.open(j, j.request(actionProve))
	c.awaitStates(running, queued, awaitingKey)
	forMemory.Close()
	forKey.Close()
	c.awaitStates(running)
	first.Close()
	c.prove(j)
}

// A rayon thread can make another call while it computes the values for its first call.
func TestNestedCallsDoNotDeadlock(t *testing.T) {
	c, j := startSerial(t), newJob(4, 3, 0)
	outer := c.open(j, j.request(actionProve))
	defer outer.Close()
	awaitFrame(outer, frameNeedValues)
	c.prove(j)
	must(0, writeFrame(outer, frameValues, j.values))
	awaitFrame(outer, frameProof)
}

// The subtrees of this key are tall enough to omit their lowest levels.
func TestCompactKey(t *testing.T) {
	testenv.Long(t)
	j := newJobWithKey(15, 2, 70, 0, 2, system.Hiding{})
	ample, tight := start(t), startWith(t, 100*mib, 0)
	if ample.server.usualKey(j.circuit()) != engine.KeyOrdinary || tight.server.usualKey(j.circuit()) != engine.KeyCompact {
		t.Fatal("only the key under the tight limit should be compact")
	}
	wrong := *j
	wrong.values = make([]byte, len(j.values))
	if a := tight.call(&wrong, j.request(actionProve)); !strings.Contains(string(a.payload), "do not match") {
		t.Errorf("other values: frame %d, %.200q", a.last, a.payload)
	}
	if !bytes.Equal(ample.prove(j).payload, tight.prove(j).payload) {
		t.Error("the compact key makes another proof")
	}
	j.trace.Row(12345)[0] = 0
	if a := tight.call(j, j.request(actionCheck)); !strings.Contains(string(a.payload), "row 12345") {
		t.Errorf("checking a broken trace: frame %d, %.200q", a.last, a.payload)
	}
}

func TestChangedValuesAreRefusedWithAndWithoutAKey(t *testing.T) {
	c, right, changed := start(t), newJob(4, 3, 0), newJob(4, 3, 0)
	changed.values[0] ^= 1
	for round := range 2 {
		a := c.call(changed, changed.request(actionProve))
		if a.last != frameError || !strings.Contains(string(a.payload), "do not match the preprocessed commitment") {
			t.Fatalf("round %d: the changed values got frame %d", round, a.last)
		}
		if a := c.prove(right); a.neededValues != (round == 0) {
			t.Errorf("round %d: the engine asked for the right values: %v", round, a.neededValues)
		}
	}
}
