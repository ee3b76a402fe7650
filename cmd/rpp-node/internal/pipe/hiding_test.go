package pipe

import (
	"bytes"
	"strings"
	"testing"

	"rpp-node/prover/system"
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
