package backup

import (
	"encoding/binary"
	"io"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/fault"
)

const (
	proofsMagic   = "RPPPROOF"
	proofsVersion = 1

	sectionHeadBytes = int64(len(proofsMagic)) + 4
	recordHeadBytes  = 4 + 32
	trailerBytes     = 4 + 8 + 32

	// MaxProofBytes bounds one proof, or one blob of a registered circuit.
	MaxProofBytes = 72 << 20
)

func sectionHead() []byte {
	return binary.LittleEndian.AppendUint32([]byte(proofsMagic), proofsVersion)
}

// trailerHead returns the part of the trailer that precedes its checksum.
func trailerHead(records uint64) []byte {
	return binary.LittleEndian.AppendUint64(make([]byte, 4), records)
}

// Writer adds proofs to a backup.
type Writer struct {
	w     io.Writer
	sum   *blake3.Hasher
	count uint64
}

// NewWriter begins the proofs behind a state that has been written to w already.
func NewWriter(w io.Writer) (*Writer, error) {
	h := blake3.New()
	p := &Writer{w: io.MultiWriter(w, h), sum: h}
	_, err := p.w.Write(sectionHead())
	return p, err
}

// Add writes a proof, or a blob of a registered circuit. The state tells which digest is which.
func (p *Writer) Add(proof []byte) error {
	if len(proof) == 0 || len(proof) > MaxProofBytes {
		return fault.New(fault.CodeBackup, "a proof has an invalid size of %d bytes", len(proof))
	}
	d := blake3.Sum256(proof)
	head := append(binary.LittleEndian.AppendUint32(nil, uint32(len(proof))), d[:]...)
	if _, err := p.w.Write(head); err != nil {
		return err
	}
	p.count++
	_, err := p.w.Write(proof)
	return err
}

// Close ends the file. It does not close w.
func (p *Writer) Close() error {
	if _, err := p.w.Write(trailerHead(p.count)); err != nil {
		return err
	}
	_, err := p.w.Write(p.sum.Sum(nil))
	return err
}
