package load

import (
	"maps"
	"slices"
	"strings"
)

// Nearest names the rate that a scheduler would go by for a key: its own, its variant's, its
// family's, or else the fastest. Without any it is empty.
func Nearest(rates map[string]float64, key string) (name string) {
	for ; key != ""; key = key[:max(strings.LastIndexByte(key, '/'), 0)] {
		if rates[key] > 0 {
			return key
		}
	}
	for _, other := range slices.Sorted(maps.Keys(rates)) {
		if rates[other] > rates[name] {
			name = other
		}
	}
	return name
}
