package device

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/internal/base/wire"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
)

// An aggregate combines many proofs into one, through a tree of recursive proofs. Each node of the tree runs a program
// that verifies the proofs of the node's children. The programs form a fixed set (aggregate.SetOf), so the device
// compiles a program's key itself instead of receiving the key from the worker.

// KeyIDOf returns the ID of the key that a spec needs. The spec of an aggregate's node has the fingerprint of the whole
// set of programs, but each program has its own key, so the program's name is hashed into the ID.
func KeyIDOf(sp *spec.Spec) KeyID {
	k := KeyID{ChainID: sp.ChainID, Fingerprint: sp.Fingerprint}
	if jobspec.KindOf(sp).Recursive {
		k.Fingerprint = programFingerprint(sp.Fingerprint, sp.Variant)
	}
	return k
}

func programFingerprint(set [32]byte, program string) [32]byte {
	return blake3.Sum256(append(set[:], program...))
}

// AppendChild appends the length and the bytes of a child's proof file to the witness of a node's task.
func AppendChild(witness, file []byte) []byte {
	return append(binary.LittleEndian.AppendUint32(witness, uint32(len(file))), file...)
}

// decodeChildren reads what n calls of AppendChild have written.
func decodeChildren(witness []byte, n int) ([][]byte, error) {
	r, children := reader{wire.NewReader(witness)}, make([][]byte, n)
	for i := range children {
		children[i] = r.take(r.count(r.u32(), len(witness)))
	}
	r.End()
	if r.Err() != nil {
		return nil, fmt.Errorf("%w: it does not consist of the proofs of %d children", engine.ErrDigest, n)
	}
	return children, nil
}

// loadProgram compiles a program of this release's set, caches its key, and answers with a Held or a Failed message.
func (s *server) loadProgram(l *Load) error {
	set := aggregate.SetOf(l.ChainID)
	if l.Fingerprint != programFingerprint(set.ID(), l.Variant) {
		return s.write(failureMessage(0, Usage{}, fmt.Errorf("%w: the node does not belong to set %s", errNoKey, set.Root())))
	}
	loaded := loadedKey{fingerprint: l.Fingerprint, chainID: l.ChainID}
	k, err := set.LoadKey(l.Variant, s.cpu, func(peakBytes int64) error {
		// Record the peak of the normal mode, so that other keys are evicted before a node falls back to frugal mode,
		// which is slower but needs less memory.
		loaded.peakBytes = peakBytes
		plans := set.ProgramDimensions(l.Variant, s.cpu.Workers()).Plans(engine.Mode{})
		return s.reserveKeyMemory(plans.Choose(s.o.MemoryLimit).Footprint.Peak)
	})
	if err != nil {
		return s.write(failureMessage(0, Usage{}, err))
	}
	loaded.bytes, loaded.prover = k.Bytes(), programKey{k}
	return s.addKey(loaded, l)
}

// programKey is the prover of the nodes of one program.
type programKey struct{ *aggregate.Key }

var errNodeSplit = fmt.Errorf("%w: a node of an aggregate cannot be split", engine.ErrSpec)

func (k programKey) Make(sp *spec.Spec, witness []byte, o engine.Options) (proof, error) {
	if o.Group != nil {
		return proof{}, errNodeSplit
	}
	children, err := decodeChildren(witness, len(sp.Children))
	if err != nil {
		return proof{}, err
	}
	file, err := k.Key.Make(sp, children, o)
	return proof{file, k.Cells()}, err
}

func (programKey) Help(io.ReadWriteCloser, *spec.Spec, []byte, engine.Options) error {
	return errNodeSplit
}

// PeakBytes returns 0, because addKey already leaves enough memory for a node whenever a key is loaded.
func (programKey) PeakBytes([]byte, int) int64 { return 0 }

// importProof handles an import, a job whose witness is an existing proof. It checks the witness's digest and returns a
// copy. It counts no cells, because an import says nothing about the device's speed.
func importProof(sp *spec.Spec, witness []byte) (proof, error) {
	if d := blake3.Sum256(witness); d != sp.Witness {
		return proof{}, fmt.Errorf("%w: %x, want %x", engine.ErrDigest, d, sp.Witness)
	}
	return proof{file: bytes.Clone(witness)}, nil
}
