package cli

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// ByteSize is a number of bytes in a flag or an environment variable, such as 300MiB, 2G or 1000000.
// As in GNU's tools, G, Gi and GiB are powers of 1024, and GB is a power of 1000. Case does not matter.
type ByteSize int64

// UnmarshalText implements encoding.TextUnmarshaler.
func (b *ByteSize) UnmarshalText(text []byte) error {
	size := strings.ToLower(strings.TrimSpace(string(text)))
	digits, unit := strings.TrimSuffix(size, "b"), 1.0
	for i, prefix := range []string{"k", "m", "g", "t"} {
		for suffix, base := range map[string]float64{"": 1024, "i": 1024, "ib": 1024, "b": 1000} {
			if rest, ok := strings.CutSuffix(size, prefix+suffix); ok {
				digits, unit = rest, math.Pow(base, float64(i+1))
			}
		}
	}
	if n, err := strconv.ParseFloat(strings.TrimSpace(digits), 64); err == nil && n*unit >= 1 && n*unit <= math.MaxInt64/2 {
		*b = ByteSize(n * unit)
		return nil
	}
	return fmt.Errorf("%q is not a valid size; use a value such as 300MiB or 2GiB", text)
}
