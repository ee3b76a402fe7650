package circuit

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"sync"

	"rpp-node/prover/platform/plaintext"
)

// ErrNoFamily is wrapped by the errors of FamilyOf.
var ErrNoFamily = errors.New("the file does not name a circuit family")

// formatKey finds the format of a JSON witness. It does not parse the text, so that a file with a
// syntax error still reaches its family's decoder, which explains the error.
var formatKey = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`"format"[\s\pZ]*:[\s\pZ]*"([^"]{0,100})"`)
})

// FamilyOf returns the family that a witness file names: by its first bytes if it is binary, and
// by its "format" key if it is JSON. It does not check the rest of the file.
func FamilyOf(witness []byte) (*Family, error) {
	families := Families()
	for i := range families {
		if bytes.HasPrefix(witness, []byte(families[i].magic)) {
			return &families[i], nil
		}
	}
	if plaintext.IsBlank(witness) {
		return nil, fmt.Errorf("%w: it is empty", ErrNoFamily)
	}
	if !plaintext.IsJSON(witness) {
		if line := plaintext.FenceLine(witness); line > 0 {
			return nil, fmt.Errorf("%w: line %d: %s", ErrNoFamily, line, plaintext.FenceAdvice)
		}
		return nil, fmt.Errorf("%w: it is neither JSON nor a binary witness", ErrNoFamily)
	}
	text, err := plaintext.UTF8(witness)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoFamily, err)
	}
	found := formatKey().FindSubmatch(text)
	if found == nil {
		return nil, fmt.Errorf("%w: it has no key \"format\"", ErrNoFamily)
	}
	for i := range families {
		if string(found[1]) == families[i].format {
			return &families[i], nil
		}
	}
	return nil, fmt.Errorf("%w: %s is not a witness format that this software version supports", ErrNoFamily, plaintext.Quote(string(found[1])))
}
