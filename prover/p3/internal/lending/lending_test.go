package lending

import (
	"errors"
	"testing"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/system"
)

// wrongDevice fails its known-answer test. Any other use of it panics.
type wrongDevice struct{ Device }

func (wrongDevice) Test(*system.System) error { return shard.ErrWrong }

func TestGPUThatFailsItsTestMakesNoProof(t *testing.T) {
	g := New(wrongDevice{})
	call := Call{Prove: func(a shard.Accelerator, stop func() error) ([]byte, error) {
		if a != nil {
			t.Error("the proof has the GPU")
		}
		return []byte{1}, stop()
	}}
	if proof, reason, err := Run(t.Context(), g, call); len(proof) != 1 || reason == "" || err != nil {
		t.Errorf("the CPU makes the proof %v for the reason %q: %v", proof, reason, err)
	}
	call.Required = true
	if _, _, err := Run(t.Context(), g, call); !errors.Is(err, ErrNoGPU) {
		t.Errorf("a call that requires the GPU gives %v", err)
	}
}
