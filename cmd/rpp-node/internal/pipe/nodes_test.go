package pipe

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/driver"
	"rpp-node/prover/system"
)

// withNodes gives a job the level of its Merkle tree whose nodes have four leaves.
func withNodes(j *job) *job {
	j.nodes = wantedParts(j)[3]
	return j
}

func TestKeyFromNodesGivesTheSameProof(t *testing.T) {
	const limit = 56 << 20
	ordinary, compact := newJob(6, 3, 0), newJobWithKey(12, 3, 64, 0, 4, system.Hiding{})
	if (&Server{LimitBytes: limit}).usualKey(compact.circuit()) != driver.KeyCompact {
		t.Fatal("the second key is not compact")
	}
	for _, j := range []*job{ordinary, compact} {
		prove := func(version byte) answer {
			c := startWith(t, limit, 0)
			c.version = version
			return c.proveWith(j, requestOfVersion9(j))
		}
		older, declined := prove(version9), prove(version10)
		withNodes(j)
		imported := prove(version10)
		if older.neededNodes != 0 || imported.neededNodes*digestBytes != len(j.nodes) {
			t.Errorf("the engine asks for %d nodes in version 9, and for %d in version 10", older.neededNodes, imported.neededNodes)
		}
		if !bytes.Equal(imported.payload, older.payload) || !bytes.Equal(declined.payload, older.payload) {
			t.Error("the proofs differ")
		}
	}
}

func TestNodesAndValuesMustFitTheCommitment(t *testing.T) {
	const mismatch = "do not match the preprocessed commitment"
	for name, wrong := range map[string]struct {
		change func(*job)
		words  string
	}{
		"last node":      {func(j *job) { j.nodes[len(j.nodes)-1] ^= 1 }, mismatch},
		"last value":     {func(j *job) { j.values[len(j.values)-4] ^= 1 }, mismatch},
		"too few nodes":  {func(j *job) { j.nodes = j.nodes[digestBytes:] }, "32 Merkle nodes"},
		"too many nodes": {func(j *job) { j.nodes = slices.Repeat(j.nodes, 2) }, "32 Merkle nodes"},
	} {
		c, j := start(t), withNodes(newJob(6, 3, 0))
		c.version = version10
		wrong.change(j)
		if a := c.call(j, requestOfVersion9(j)); a.last != frameError || !strings.Contains(string(a.payload), wrong.words) {
			t.Errorf("%s: the call ends with frame %d: %.200q", name, a.last, a.payload)
		}
		right := withNodes(newJob(6, 3, 0))
		c.proveWith(right, requestOfVersion9(right))
	}
}

func TestKeyIsFinishedIfItsClientSendsNoNodes(t *testing.T) {
	c, j := start(t), newJob(6, 3, 0)
	c.version = version10
	socket := c.open(j, requestOfVersion9(j))
	for h := must(nextHeader(socket)); h.kind != frameNeedNodes; h = must(nextHeader(socket)) {
		must(h.readContents(socket, h.kind, maxPieceBytes))
		if h.kind == frameNeedValues {
			must(0, writeFrame(socket, frameValues, j.values))
		}
	}
	socket.Close()
	if c.proveWith(j, requestOfVersion9(j)).neededValues {
		t.Error("the next call had to send the values again")
	}
}
