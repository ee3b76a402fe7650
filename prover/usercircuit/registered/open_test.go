package registered

import (
	"bytes"
	"slices"
	"testing"

	"rpp-node/prover/definition"
)

// A circuit with two encodings would have a fingerprint that differs from the digest under which it is stored.
func TestOpenAcceptsOnlyBodiesThatEncodeToThemselves(t *testing.T) {
	hiding := newScene(6)
	hiding.hide()
	for _, good := range [][]byte{newScene(2).body(), hiding.body()} {
		accepted := 0
		for at := range good {
			for _, bit := range []byte{1, 2, 128} {
				body := slices.Clone(good)
				body[at] ^= bit
				s, err := Open(body)
				if err != nil {
					continue
				}
				accepted++
				if !bytes.Equal(definition.EncodeBody(s), body) {
					t.Errorf("the body is accepted with bit %d of byte %d flipped, but has another encoding", bit, at)
				}
			}
		}
		if accepted == 0 {
			t.Error("no changed body is a valid circuit")
		}
	}
}
