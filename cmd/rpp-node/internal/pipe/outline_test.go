package pipe

import (
	"bytes"
	"encoding/binary"
	"net"
	"os"
	"slices"
	"strings"
	"testing"

	"rpp-node/cluster/test/poll"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/system"
)

// outlineOf returns the outline frame of a job.
func outlineOf(j *job) []byte {
	f, s := j.sys.Ext.Base, j.sys
	table := air.NewBuilder(f, "", j.trace.Width, 0).Table()
	c := lookup.Pack(&air.Circuit{Field: f, Tables: []air.Table{table}}, nil)
	body := definition.EncodeBody(must(system.NewCustom(c, s.Ext, s.Hash, s.FRI, s.Protocol())))
	frame := binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(nil, 2), 0)
	return appendString(appendString(frame, string(body)), string(definition.EncodeStatement(j.st)))
}

// announce begins a call with an outline.
func (c *client) announce(j *job, outline []byte) (shared *os.File, socket *net.UnixConn) {
	shared = c.share(j, nil)
	socket = c.connect(shared)
	c.t.Cleanup(func() {
		shared.Close()
		socket.Close()
	})
	must(0, writeFrame(socket, frameOutline, outline))
	return shared, socket
}

func (c *client) awaitNoEarlyMemory() {
	poll.True(c.t, "the early commitment has given its memory back", func() bool {
		b := c.server.budget
		b.mu.Lock()
		defer b.mu.Unlock()
		return b.ledger.early == 0
	})
}

func TestTracesAreExtendedBeforeTheRequest(t *testing.T) {
	c, j := serveWith(t, &Server{MemoryBytes: 1 << 30, Available: func() int64 { return 0 }}), newJob(13, 64, 0)
	shared, socket := c.announce(j, outlineOf(j))
	awaitFrame(socket, frameStage)
	if host.MapsSharedTraces {
		original := field.Bytes(j.trace.Values)
		poll.True(t, "the engine overwrites the trace", func() bool {
			now := make([]byte, len(original))
			must(shared.ReadAt(now, definition.Alignment))
			return !bytes.Equal(now, original)
		})
	}
	must(0, writeFrame(socket, frameRequest, j.request(actionProve)))
	if a := converse(j, shared, socket); !bytes.Equal(a.payload, c.prove(j).payload) {
		t.Errorf("the proof differs, and ends with frame %d", a.last)
	}
	c.awaitNoEarlyMemory()
}

func TestOutlineIsIgnoredWhereItCannotHelp(t *testing.T) {
	j := newJob(13, 64, 0)
	unreadable := bytes.Replace(outlineOf(j), []byte("RPPCIRC"), []byte("RPPCIRX"), 1)
	for name, r := range map[string]struct {
		limit, available int64
		outline          []byte
	}{
		"a limit":               {limit: 1 << 30, outline: outlineOf(j)},
		"little memory":         {available: 100 << 20, outline: outlineOf(j)},
		"an unknown definition": {outline: unreadable},
	} {
		c := serveWith(t, &Server{MemoryBytes: 1 << 30, LimitBytes: r.limit, Available: func() int64 { return r.available }})
		shared, socket := c.announce(j, r.outline)
		must(0, writeFrame(socket, frameRequest, j.request(actionProve)))
		if a := converse(j, shared, socket); a.last != frameProof || slices.Contains(a.stages, string(stageOutline)) {
			t.Errorf("%s: frame %d after the stages %v", name, a.last, a.stages)
		}
	}
}

func TestRequestMustMatchItsOutline(t *testing.T) {
	j := newJob(4, 3, 0)
	for name, r := range map[string]struct {
		outline, request []byte
		words            string
	}{
		"another blow-up": {outlineOf(newJobWith(4, 3, 0, 2, system.Hiding{})), j.request(actionProve), "another scheme"},
		"a check":         {outlineOf(j), j.request(actionCheck), "must be followed"},
		"a long outline":  {append(outlineOf(j), 0), nil, "malformed"},
	} {
		c := serveWith(t, &Server{MemoryBytes: 1 << 30, Available: func() int64 { return 0 }})
		shared, socket := c.announce(j, r.outline)
		if r.request != nil {
			must(0, writeFrame(socket, frameRequest, r.request))
		}
		if a := converse(j, shared, socket); a.last != frameError || !strings.Contains(string(a.payload), r.words) {
			t.Errorf("%s: frame %d, %q", name, a.last, a.payload)
		}
		c.awaitNoEarlyMemory()
	}
}

func TestCallThatStallsAfterItsOutlineDelaysNoOtherCall(t *testing.T) {
	c, j := serveWith(t, &Server{MemoryBytes: 1 << 30, Available: func() int64 { return 0 }}), newJob(13, 64, 0)
	_, stalled := c.announce(j, outlineOf(j))
	awaitFrame(stalled, frameStage)
	c.prove(j)
	stalled.Close()
	c.awaitNoEarlyMemory()
}
