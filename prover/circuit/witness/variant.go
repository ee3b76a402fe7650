package witness

import (
	"fmt"
	"strings"

	"rpp-node/prover/platform/plaintext"
)

// Variant returns the variant of a family that a witness names. The error says which there
// are; the caller wraps it with its own, which says of what.
func Variant[V any](variants []V, nameOf func(V) string, name string) (V, error) {
	var names []string
	for _, v := range variants {
		if nameOf(v) == name {
			return v, nil
		}
		names = append(names, nameOf(v))
	}
	var none V
	return none, fmt.Errorf("%s; available: %s", plaintext.Quote(name), strings.Join(names, ", "))
}
