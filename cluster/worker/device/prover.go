package device

import (
	"io"

	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

// prover proves tasks with one loaded key. Its implementations are familyKeys for a built-in circuit family, circuitKey
// for a registered (user-defined) circuit, and programKey for the recursive proofs of an aggregate.
type prover interface {
	// Make computes a proof, either alone or as the coordinator of o.Group. sp is the statement to prove.
	Make(sp *spec.Spec, witness []byte, o engine.Options) (proof, error)
	// Help works as a helper in a split proof, for the coordinator at the other end of the stream.
	Help(stream io.ReadWriteCloser, sp *spec.Spec, witness []byte, o engine.Options) error
	// PeakBytes returns the memory that must be available, if necessary by evicting other keys, to prove the witness.
	PeakBytes(witness []byte, workers int) int64
	// Release frees the key.
	Release()
}

// proof is the file that a task has made, and its work in trace cells. A helper's proof is the zero value.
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
	// The circuit's preprocessed values reach this process in a memory file, in a message (a frame), or through a pipe.
	values *mappedFile // the memory file of the preprocessed values, or nil; the key may use them in place
	buffer []uint32    // holds the values that came in a frame, if the key uses them in place
	// streamed says that the values came through a pipe, so the worker may have to download them for another key.
	streamed bool
	// witnessInfo describes the running task's witness, except for its bytes. It is set only on the copy of the key
	// that server.runProver makes for a task, and is zero in the key cache.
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
	return encodeProof(family.Make(k.Keys, sp, witness, o))
}

func (k familyKeys) Help(stream io.ReadWriteCloser, sp *spec.Spec, witness []byte, o engine.Options) error {
	return family.Help(stream, k.Keys, sp, witness, o)
}

// PeakBytes returns 0, because addKey already leaves enough memory for the variant's largest proof whenever a key is
// loaded.
func (familyKeys) PeakBytes([]byte, int) int64 { return 0 }
