package pipe

import (
	"bytes"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/usercircuit/shapetest"
)

const (
	seedA = "the first seed has 32 bytes, too"
	seedB = "a second seed with 32 bytes, too"
)

func newHidingJob(logRows int) *job {
	return newJobWith(logRows, 3, 0, 2, system.Hiding{RandomCodewords: 4})
}

func TestTheSeedDecidesAHidingProof(t *testing.T) {
	c, j := start(t), newHidingJob(5)
	prove := func(seed string) []byte { return c.proveWith(j, j.requestWith(fields{seed: seed})).payload }
	first, other, again := prove(seedA), prove(seedB), prove(seedA)
	if bytes.Equal(first, other) || !bytes.Equal(first, again) {
		t.Errorf("another seed gives the same proof: %v; the same seed does: %v", bytes.Equal(first, other), bytes.Equal(first, again))
	}
}

func TestHidingCallsAreRefused(t *testing.T) {
	c, j := start(t), newHidingJob(5)
	for seed, want := range map[string]string{"": "no seed", seedA[:31]: "malformed", strings.Repeat("ab", 16): "must be random"} {
		a := c.call(j, j.requestWith(fields{seed: seed}))
		text := string(a.payload)
		if a.last != frameError || class(a.payload[0]) != classInvalid || !strings.Contains(text, want) || strings.Contains(text, seedA[:8]) {
			t.Errorf("frame %d, %.300q, want an error with %q", a.last, text, want)
		}
	}
}

func TestCheckRefusesTracesThatSendNoBlinding(t *testing.T) {
	table := shapetest.Table{LogRows: 6, Free: 2, Derived: 1, Terms: 1, Degree: 2}
	d := shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 2, LogArity: 1, Queries: 2, Hides: true, Blinded: true,
		Tables: []shapetest.Table{table, table},
	}
	c, j := start(t), &job{sys: d.System(t), st: d.Statement()}
	traces := d.Traces(rand.New(rand.NewPCG(1, 2)))
	check := func(accept string) answer {
		shared := must(os.CreateTemp(t.TempDir(), "traces"))
		defer shared.Close()
		must(0, definition.WriteTraces(shared, traces))
		socket := c.openWith(shared, j.requestWith(fields{action: actionCheck, accept: accept}))
		defer socket.Close()
		return converse(j, shared, socket)
	}
	if a := check(""); a.last != frameProof {
		t.Errorf("blinded traces: %q", a.payload)
	}
	for _, trace := range traces {
		for r := range trace.Height() {
			trace.Row(r)[trace.Width-1] = 0 // the count of the blinding message
		}
	}
	if a := check(""); a.last != frameError || !strings.Contains(string(a.payload), "the traces do not blind bus") {
		t.Errorf("frame %d, %q, want a refusal of the traces", a.last, a.payload)
	}
	if a := check("revealed-bus"); a.last != frameProof {
		t.Errorf("an accepted weakness: %q", a.payload)
	}
	traces[0].Row(3)[table.Free] ^= 1
	if a := check(""); !strings.Contains(string(a.payload), "row 3") {
		t.Errorf("got %q, want the broken row", a.payload)
	}
}
