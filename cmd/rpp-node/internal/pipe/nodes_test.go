package pipe

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/engine"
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
	if (&Server{LimitBytes: limit}).usualKey(compact.circuit()) != engine.KeyCompact {
		t.Fatal("the second key is not compact")
	}
	for _, j := range []*job{ordinary, compact} {
		declined := startWith(t, limit, 0).prove(j)
		imported := startWith(t, limit, 0).prove(withNodes(j))
		if imported.neededNodes*digestBytes != len(j.nodes) {
			t.Errorf("the engine asks for %d nodes, want %d", imported.neededNodes, len(j.nodes)/digestBytes)
		}
		if !bytes.Equal(imported.payload, declined.payload) {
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
		wrong.change(j)
		if a := c.call(j, j.request(actionProve)); a.last != frameError || !strings.Contains(string(a.payload), wrong.words) {
			t.Errorf("%s: the call ends with frame %d: %.200q", name, a.last, a.payload)
		}
		right := withNodes(newJob(6, 3, 0))
		c.prove(right)
	}
}

func TestKeyIsFinishedIfItsClientSendsNoNodes(t *testing.T) {
	c, j := start(t), newJob(6, 3, 0)
	socket := c.open(j, j.request(actionProve))
	for h := must(nextHeader(socket)); h.kind != frameNeedNodes; h = must(nextHeader(socket)) {
		must(h.readContents(socket, h.kind, maxPieceBytes))
		if h.kind == frameNeedValues {
			must(0, writeFrame(socket, frameValues, j.values))
		}
	}
	socket.Close()
	if c.prove(j).neededValues {
		t.Error("the next call had to send the values again")
	}
}
