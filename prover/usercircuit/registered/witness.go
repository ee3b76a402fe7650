package registered

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/wire"
	"rpp-node/prover/system"
)

const (
	witnessMagic   = "RPPJOBW\x00"
	witnessVersion = 1
	// witnessHeaderBytes holds the magic string, the version and the length of the statement.
	witnessHeaderBytes = len(witnessMagic) + 4 + 4
)

// EncodeWitness returns the witness of a job: one blob with a statement file and a traces file. The
// witness of a hiding circuit also needs a seed, which WitnessPieces adds.
func EncodeWitness(statementFile, tracesFile []byte) []byte {
	start := tracesOffset(len(statementFile))
	b := append(make([]byte, 0, start+len(tracesFile)), witnessMagic...)
	b = binary.LittleEndian.AppendUint32(b, witnessVersion)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(statementFile)))
	return append(append(b, statementFile...)[:start], tracesFile...)
}

// tracesOffset is where the traces file begins. It keeps the words of the tables aligned.
func tracesOffset(statementBytes int) int {
	return witnessHeaderBytes + (statementBytes+field.WordBytes-1)&^(field.WordBytes-1)
}

// witnessBytes is the size of a witness whose traces file has no padding.
func witnessBytes(s *system.System, statementFile []byte, logHeights []int) int64 {
	return int64(tracesOffset(len(statementFile))+seedBytes(s)) + definition.TracesBytes(s, logHeights)
}

func seedBytes(s *system.System) int {
	if s.Hides() {
		return mask.SeedBytes
	}
	return 0
}

// WitnessPieces returns the witness of a job as consecutive pieces. The tables are neither read nor
// copied: they stay in the traces file, whose padding is left out. The seed is used only if the
// circuit hides. The errors are those of Prepare.
func WitnessPieces(s *system.System, statementFile, tracesFile []byte, seed *[mask.SeedBytes]byte) ([][]byte, error) {
	st, err := readStatement(s, statementFile)
	if err != nil {
		return nil, blame(err)
	}
	header, tables, err := definition.SplitTraces(tracesFile, s, st.LogHeights)
	if err != nil {
		return nil, blame(err)
	}
	pieces := append([][]byte{EncodeWitness(statementFile, header)}, tables...)
	switch {
	case !s.Hides():
		return pieces, nil
	case seed == nil:
		return nil, blame(fmt.Errorf("%w: a hiding circuit needs a seed", ErrWitness))
	}
	return append(pieces, seed[:]), nil
}

// AwaitOutline waits for the start of an arriving witness, up to its first table. That part tells the job's size.
func AwaitOutline(witness []byte, a engine.Arrival) error {
	await := func(n int) error { return a.Await(int64(min(n, len(witness)))) }
	if err := await(witnessHeaderBytes); err != nil || len(witness) < witnessHeaderBytes {
		return err
	}
	statementBytes := binary.LittleEndian.Uint32(witness[witnessHeaderBytes-4:])
	// The header of the traces is shorter than the padding that may follow it.
	return await(tracesOffset(int(statementBytes)) + definition.Alignment)
}

// decodeWitness returns the statement file of a witness and all that follows it: the traces file, and
// the seed if there is one. Both stay where they are. Every error wraps ErrWitness.
func decodeWitness(witness []byte) (statementFile, rest []byte, err error) {
	r := wire.NewReader(witness, ErrWitness)
	if string(r.Take(len(witnessMagic), "magic")) != witnessMagic {
		r.Fail("magic", "not a witness blob")
	}
	if v := r.U32("version"); v != witnessVersion {
		r.Fail("version", fmt.Sprintf("%d, but this software version reads version %d", v, witnessVersion))
	}
	statementFile = r.Bytes("statement", MaxWitnessBytes)
	n := len(statementFile)
	if padding := r.Take(tracesOffset(n)-witnessHeaderBytes-n, "padding"); len(bytes.TrimLeft(padding, "\x00")) > 0 {
		r.Fail("padding", "not zero")
	}
	if r.Err() != nil {
		return nil, nil, r.Err()
	}
	return statementFile, witness[len(witness)-r.Left():], nil
}
