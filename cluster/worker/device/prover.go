package device

import (
	"io"

	"rpp-node/prover/proving"
	"rpp-node/prover/registered"
	"rpp-node/prover/spec"
)

// prover is a loaded key, of a built-in family, of a registered circuit or of a program of aggregates.
type prover interface {
	Make(sp *spec.Spec, witness []byte, o proving.Options) (proof, error)
	Help(seat *proving.Seat, stream io.ReadWriteCloser, sp *spec.Spec, witness []byte, o proving.Options) error
	// PeakBytes is the memory for which other keys must make room before a witness is proved.
	PeakBytes(witness []byte, workers int) int64
	Release()
}

// proof is the file that a task has made, and the work that it took. A helper's proof is the zero value.
type proof struct {
	file  []byte
	cells uint64
}

func encoded(made *proving.Made, err error) (proof, error) {
	if err != nil {
		return proof{}, err
	}
	return proof{made.File.Encode(), made.Cells}, nil
}

// circuitKey is the prover of a registered circuit.
type circuitKey struct{ *registered.Key }

func (k circuitKey) Make(sp *spec.Spec, witness []byte, o proving.Options) (proof, error) {
	return encoded(k.Key.Make(sp, witness, o))
}

// attachedKey is circuitKey for a witness whose digest the worker has checked, and whose file it has sealed.
type attachedKey struct{ circuitKey }

func (k attachedKey) Make(sp *spec.Spec, witness []byte, o proving.Options) (proof, error) {
	return encoded(k.MakeChecked(sp, witness, o))
}

func (k attachedKey) Help(seat *proving.Seat, stream io.ReadWriteCloser, sp *spec.Spec, witness []byte, o proving.Options) error {
	return k.HelpChecked(seat, stream, sp, witness, o)
}

// familyKeys is the prover of a built-in family's variant.
type familyKeys struct{ *proving.Keys }

func (k familyKeys) Make(sp *spec.Spec, witness []byte, o proving.Options) (proof, error) {
	return encoded(proving.Make(k.Keys, sp, witness, o))
}

func (k familyKeys) Help(seat *proving.Seat, stream io.ReadWriteCloser, sp *spec.Spec, witness []byte, o proving.Options) error {
	return seat.Help(stream, k.Keys, sp, witness, o)
}

// PeakBytes is 0, because room for the variant's largest proof is made whenever a key is loaded.
func (familyKeys) PeakBytes([]byte, int) int64 { return 0 }
