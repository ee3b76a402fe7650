package registered

import (
	"encoding/binary"
	"errors"
	"fmt"

	"rpp-node/prover/internal/wire"
)

const (
	witnessMagic   = "RPPJOBW\x00"
	witnessVersion = 1
	// witnessHeaderBytes holds the magic string, the version and the length of the statement.
	witnessHeaderBytes = len(witnessMagic) + 4 + 4
)

// ErrWitness is wrapped by the errors for a witness blob that is malformed.
var ErrWitness = errors.New("invalid witness of a registered circuit")

// EncodeWitness returns the witness of a job: one blob with a statement file and a traces file.
func EncodeWitness(statementFile, tracesFile []byte) []byte {
	b := append(make([]byte, 0, witnessHeaderBytes+len(statementFile)+len(tracesFile)), witnessMagic...)
	b = binary.LittleEndian.AppendUint32(b, witnessVersion)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(statementFile)))
	return append(append(b, statementFile...), tracesFile...)
}

// DecodeWitness returns the two files of a witness, which stay where they are in it. It does not read
// the files. Every error wraps ErrLimit or ErrWitness.
func DecodeWitness(witness []byte) (statementFile, tracesFile []byte, err error) {
	if err := atMost("bytes of the statement and the traces", len(witness), MaxWitnessBytes); err != nil {
		return nil, nil, err
	}
	r := wire.NewReader(witness, ErrWitness)
	if string(r.Take(len(witnessMagic), "magic")) != witnessMagic {
		r.Fail("magic", "not a witness blob")
	}
	if v := r.U32("version"); v != witnessVersion {
		r.Fail("version", fmt.Sprintf("%d, but this software version reads version %d", v, witnessVersion))
	}
	statementFile = r.Bytes("statement", MaxWitnessBytes)
	if r.Err() != nil {
		return nil, nil, r.Err()
	}
	if err := atMost("bytes of the statement", len(statementFile), MaxStatementBytes); err != nil {
		return nil, nil, err
	}
	return statementFile, witness[len(witness)-r.Left():], nil
}
