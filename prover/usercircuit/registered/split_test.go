package registered

import (
	"bytes"
	"errors"
	"os"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
)

func TestSplitTakesADefinitionFileAsItIs(t *testing.T) {
	for _, name := range goldenNames(t) {
		want, _ := golden(name)
		file := must(os.ReadFile("../../definition/testdata/" + name + ".circuit"))
		s := must(definition.Decode(file))
		s.PrepCap = nil
		for what, file := range map[string][]byte{"the file": file, "the file without the commitment": definition.Encode(s)} {
			if body, values, err := Split(file); err != nil || !bytes.Equal(body, want.body) || !bytes.Equal(values, want.values) {
				t.Errorf("%s: %s gives %d and %d bytes (%v)", name, what, len(body), len(values), err)
			}
		}
		for _, other := range [][]byte{want.body, file[:20], append(bytes.Clone(want.body), 7)} {
			if body, values, err := Split(other); err != nil || !bytes.Equal(body, other) || values != nil {
				t.Errorf("%s: %d bytes that are no file give %d and %d bytes (%v)", name, len(other), len(body), len(values), err)
			}
		}
		if s.HasPreprocessed() {
			if _, _, err := Split(append(definition.Encode(s), 0)); !errors.Is(err, ErrDefinition) {
				t.Errorf("%s: too many values: %v", name, err)
			}
		}
	}
}

func TestSplitRefusesACostlyCommitment(t *testing.T) {
	s := newScene(20).system()
	s.PrepCap = nil
	if engine.KeyBytes(s) > maxCommitBytes {
		t.Fatal("the limit on memory would refuse the definition too")
	}
	if _, _, err := Split(definition.Encode(s)); !errors.Is(err, ErrLimit) {
		t.Errorf("got %v, want a refusal", err)
	}
}
