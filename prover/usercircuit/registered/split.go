package registered

import (
	"bytes"
	"errors"
	"fmt"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
)

// A leader runs Split for a tenant's request, which may cost half a CPU second in all.
const (
	// maxCommitBytes bounds the memory that Split spends on a commitment.
	maxCommitBytes = 64 << 20
	// maxCommitCost bounds engine.KeyCost together with bodyByteCost for each byte of the body, in nanoseconds.
	maxCommitCost, bodyByteCost = 250e6, 12
)

func tooLargeToCommit() error {
	return fmt.Errorf("%w: the definition lacks the commitment to its preprocessed columns, which are too large for a voter "+
		"to compute it; register the file with 'rpp-node circuits register'", ErrLimit)
}

// The flag that follows the body in a definition file.
const withoutValues, withValues = "\x00\x00\x00\x00", "\x01\x00\x00\x00"

// Split returns the body and the preprocessed values of a definition file. If the file leaves out the commitment to its
// values, Split computes the commitment and adds it to the body. Anything but a whole file, such as a body by itself, is
// returned as the body, and is left to Open. Every error wraps ErrLimit or ErrDefinition.
func Split(file []byte) (body, values []byte, err error) {
	size, err := definition.BodySize(bytes.NewReader(file[:min(len(file), MaxBodyBytes)]))
	if err != nil {
		return file, nil, nil
	}
	body, rest := file[:size], file[size:]
	values, hasValues := bytes.CutPrefix(rest, []byte(withValues))
	switch {
	case string(rest) == withoutValues:
		return body, nil, nil
	case !hasValues || len(values) == 0:
		return file, nil, nil
	}
	body, err = withCommitment(body, values)
	return body, values, err
}

// withCommitment returns a body that has the commitment to its preprocessed values.
func withCommitment(body, values []byte) ([]byte, error) {
	s, err := decodeBody(body)
	if err != nil || len(s.PrepCap) > 0 || !s.HasPreprocessed() {
		return body, err
	}
	if err := checkLimits(s); err != nil {
		return nil, err
	}
	if engine.KeyCost(s)+bodyByteCost*float64(len(body)) > maxCommitCost {
		return nil, tooLargeToCommit()
	}
	if err = definition.ReadValues(bytes.NewReader(values), int64(len(values)), s); err == nil {
		err = CommitValues(s, device.NewCPU(1), maxCommitBytes)
	}
	if _, tooLarge := errors.AsType[*engine.MemoryError](err); tooLarge {
		return nil, tooLargeToCommit()
	} else if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDefinition, err)
	}
	return definition.EncodeBody(s), nil
}
