package registered

import (
	"bytes"
	"errors"
	"fmt"

	"rpp-node/prover/definition"
	"rpp-node/prover/system"
)

// Open decodes the body of a definition, whose BLAKE3 digest is then the system's fingerprint. It
// does not recompute the preprocessed commitment, which Load does. Every error wraps ErrLimit
// or ErrDefinition.
func Open(body []byte) (*system.System, error) {
	s, err := decodeBody(body)
	if err != nil {
		return nil, err
	}
	if err := Check(s); err != nil {
		return nil, err
	}
	if !bytes.Equal(definition.EncodeBody(s), body) {
		return nil, fmt.Errorf("%w: it is not in the canonical encoding", ErrDefinition)
	}
	return s, nil
}

func decodeBody(body []byte) (*system.System, error) {
	if err := atMost("bytes of the definition", len(body), MaxBodyBytes); err != nil {
		return nil, err
	}
	s, err := definition.DecodeBodyIf(body, checkTables)
	switch {
	case errors.Is(err, ErrLimit):
		return nil, err
	case errors.Is(err, definition.ErrTooLarge):
		return nil, fmt.Errorf("%w: %w", ErrLimit, err)
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrDefinition, err)
	}
	return s, nil
}
