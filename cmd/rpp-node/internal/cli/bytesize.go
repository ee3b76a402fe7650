package cli

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// ByteSize is a number of bytes on the command line: 300MiB, 2GiB, 1000000.
type ByteSize int64

// byteUnits are the units that a size may have.
var byteUnits = []struct {
	suffix string
	bytes  int64
}{{"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}, {"TiB", 1 << 40}, {"B", 1}, {"", 1}}

// UnmarshalText implements encoding.TextUnmarshaler.
func (b *ByteSize) UnmarshalText(text []byte) error {
	for _, u := range byteUnits {
		digits, ok := strings.CutSuffix(string(text), u.suffix)
		if !ok {
			continue
		}
		n, err := strconv.ParseFloat(strings.TrimSpace(digits), 64)
		if err != nil || !(n > 0) || n*float64(u.bytes) > math.MaxInt64/2 {
			break
		}
		*b = ByteSize(n * float64(u.bytes))
		return nil
	}
	return fmt.Errorf("%q is not a valid size; use a value such as 300MiB or 2GiB", text)
}
