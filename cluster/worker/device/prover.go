package device

import (
	"io"

	"rpp-node/prover/custom"
	"rpp-node/prover/engine"
	"rpp-node/prover/family"
	"rpp-node/prover/memory"
	"rpp-node/prover/registered"
	"rpp-node/prover/spec"
)

// prover is a loaded key, of a built-in family, of a registered circuit or of a program of aggregates.
type prover interface {
	Make(sp *spec.Spec, witness []byte, o engine.Options) (proof, error)
	Help(stream io.ReadWriteCloser, sp *spec.Spec, witness []byte, o engine.Options) error
	// PeakBytes is the memory for which other keys must make room before a witness is proved.
	PeakBytes(witness []byte, workers int) int64
	Release()
}

// proof is the file that a task has made, and the work that it took. A helper's proof is the zero value.
type proof struct {
	file  []byte
	cells uint64
}

func encodeProof(made *engine.Made, err error) (proof, error) {
	if err != nil {
		return proof{}, err
	}
	return proof{made.File.Encode(), made.Cells}, nil
}

// circuitKey is the prover of a registered circuit.
type circuitKey struct {
	custom.JobKey
	values *mappedFile // nil unless the preprocessed values are large; the key may use them in place
	buffer []uint32    // holds the values that came in a frame, if the key uses them in place
	// streamed says that the values came through a pipe, so the worker may have to download them for another key.
	streamed bool
	// witnessInfo is what the device knows about the witness of the task at hand, without its bytes. It is zero in the list of keys.
	witnessInfo registered.Witness
}

func (k circuitKey) Release() {
	k.JobKey.Release()
	k.releaseValues()
}

func (k circuitKey) releaseValues() {
	memory.Put(k.buffer)
	if k.values != nil {
		k.values.close()
	}
}

func (k circuitKey) Make(sp *spec.Spec, witness []byte, o engine.Options) (proof, error) {
	k.witnessInfo.Bytes = witness
	return encodeProof(k.JobKey.Make(sp, k.witnessInfo, o))
}

func (k circuitKey) Help(stream io.ReadWriteCloser, sp *spec.Spec, witness []byte, o engine.Options) error {
	k.witnessInfo.Bytes = witness
	return k.JobKey.Help(stream, sp, k.witnessInfo, o)
}

// familyKeys is the prover of a built-in family's variant.
type familyKeys struct{ *family.Keys }

func (k familyKeys) Make(sp *spec.Spec, witness []byte, o engine.Options) (proof, error) {
	order, err := k.order(sp, witness, o)
	if err != nil {
		return proof{}, err
	}
	return encodeProof(order.Make(o))
}

func (k familyKeys) Help(stream io.ReadWriteCloser, sp *spec.Spec, witness []byte, o engine.Options) error {
	order, err := k.order(sp, witness, o)
	if err != nil {
		return err
	}
	return order.Help(stream, o)
}

func (k familyKeys) order(sp *spec.Spec, witness []byte, o engine.Options) (*family.Order, error) {
	order, err := family.OrderOf(k.Keys, sp, witness, o.Device)
	if err != nil {
		return nil, err
	}
	order.Group = engine.DriverGroup(o.Group, sp)
	return order, nil
}

// PeakBytes is 0, because room for the variant's largest proof is made whenever a key is loaded.
func (familyKeys) PeakBytes([]byte, int) int64 { return 0 }
