package load

import (
	"maps"
	"slices"
	"strings"

	"rpp-node/prover/spec"
)

// Nearest names the rate that a scheduler would go by for a key: its own, its variant's, its
// family's, or else the fastest of a built-in family. Without any it is empty.
func Nearest(rates map[string]float64, key string) (name string) {
	for ; key != ""; key = key[:max(strings.LastIndexByte(key, '/'), 0)] {
		if rates[key] > 0 {
			return key
		}
	}
	for _, other := range slices.Sorted(maps.Keys(rates)) {
		if rates[other] > rates[name] && (other != spec.Registered || len(rates) == 1) {
			name = other
		}
	}
	return name
}
