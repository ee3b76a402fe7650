package device

import (
	"io"

	"rpp-node/prover/proving"
	"rpp-node/prover/spec"
)

// prover is a loaded key, of a built-in family or of a registered circuit.
type prover interface {
	Make(sp *spec.Spec, witness []byte, o proving.Options) (*proving.Made, error)
	Help(seat *proving.Seat, stream io.ReadWriteCloser, sp *spec.Spec, witness []byte, o proving.Options) error
	// PeakBytes is the memory for which other keys must make room before a witness is proved.
	PeakBytes(witness []byte, workers int) int64
	Release()
}

// familyKeys is the prover of a built-in family's variant.
type familyKeys struct{ *proving.Keys }

func (k familyKeys) Make(sp *spec.Spec, witness []byte, o proving.Options) (*proving.Made, error) {
	return proving.Make(k.Keys, sp, witness, o)
}

func (k familyKeys) Help(seat *proving.Seat, stream io.ReadWriteCloser, sp *spec.Spec, witness []byte, o proving.Options) error {
	return seat.Help(stream, k.Keys, sp, witness, o)
}

// PeakBytes is 0, because room for the variant's largest proof is made whenever a key is loaded.
func (familyKeys) PeakBytes([]byte, int) int64 { return 0 }
