package config

import (
	"encoding"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pelletier/go-toml/v2"
	"github.com/pelletier/go-toml/v2/unstable"

	"rpp-node/prover/platform/plaintext"
)

// Duration is a time.Duration as Go writes it, such as 1h30m.
type Duration time.Duration

func (d Duration) String() string               { return time.Duration(d).String() }
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText reads what String writes, and shorter forms of it.
func (d *Duration) UnmarshalText(text []byte) error {
	v, err := ParseDuration(string(text))
	*d = Duration(v)
	return err
}

// UnmarshalTOML refuses a number without a unit, which the decoder would store as
// nanoseconds.
func (d *Duration) UnmarshalTOML(value []byte) error { return fromTOML(d, value) }

// ParseDuration reads every duration that a person types, in a flag or a file. It has a unit and is not negative.
// A day, d, is 24 hours.
func ParseDuration(text string) (time.Duration, error) {
	s := strings.ToLower(strings.Join(strings.Fields(text), ""))
	v, err := parseWithDays(s)
	switch {
	case err == nil && v < 0:
		return 0, fmt.Errorf("%s is negative: it must be 0s or more", plaintext.Quote(text))
	case err == nil:
		return v, nil
	case s != "" && strings.Trim(s, "+-0123456789._") == "":
		return 0, fmt.Errorf("%s has no unit: write 1h or 3600s", plaintext.Quote(text))
	}
	return 0, fmt.Errorf("%s is not a duration such as 10s, 1h30m or 7d (the longest unit is d)", plaintext.Quote(text))
}

// leadingDays matches the sign, the days and the remainder of a duration such as 1d12h.
var leadingDays = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^([+-]?)([0-9.]+)d([0-9.].*[a-z])?$`)
})

// parseWithDays is time.ParseDuration for a text that may begin with a number of days.
func parseWithDays(s string) (time.Duration, error) {
	m := leadingDays().FindStringSubmatch(s)
	if m == nil {
		return time.ParseDuration(s)
	}
	// The parser adds up repeated units, and detects an overflow of the sum.
	return time.ParseDuration(m[1] + strings.Repeat(m[2]+"h", 24) + m[3])
}

// Bytes is a number of bytes, written with a binary unit, such as 64MiB.
type Bytes int64

var units = []struct {
	name  string
	bytes Bytes
}{{"TiB", 1 << 40}, {"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}}

func (b Bytes) String() string {
	for _, u := range units {
		if b != 0 && b%u.bytes == 0 {
			return fmt.Sprintf("%d%s", b/u.bytes, u.name)
		}
	}
	return strconv.FormatInt(int64(b), 10)
}

func (b Bytes) MarshalText() ([]byte, error) { return []byte(b.String()), nil }

// UnmarshalText reads a size. It refuses a fraction of a byte, which means that the unit is missing.
func (b *Bytes) UnmarshalText(text []byte) (err error) {
	number, unit := cutSizeUnit(string(text))
	if v, err := strconv.ParseFloat(number, 64); err == nil && unit == 1 && v > math.Floor(v) {
		return fmt.Errorf("%s is not a size such as 512MiB or 4GiB", plaintext.Quote(string(text)))
	}
	*b, err = ParseBytes(string(text))
	return err
}

// UnmarshalTOML takes a number without a unit as well: it counts bytes.
func (b *Bytes) UnmarshalTOML(value []byte) error { return fromTOML(b, value) }

// ParseBytes reads every size that a person types, in a flag, a variable or a file: 4GiB, 1.5 G, 20GB or 1000000.
// As in GNU's tools, G, Gi and GiB are powers of 1024, and GB is a power of 1000. Case does not matter.
func ParseBytes(text string) (Bytes, error) {
	const maxBytes = 1 << 62
	number, unit := cutSizeUnit(text)
	if strings.HasPrefix(number, "-") {
		return 0, fmt.Errorf("%s is negative: a size must be 0 or more", plaintext.Quote(text))
	}
	if v, err := strconv.ParseInt(number, 10, 64); err == nil && v <= maxBytes/unit {
		return Bytes(v * unit), nil
	}
	if v, err := strconv.ParseFloat(number, 64); err == nil && v*float64(unit) <= maxBytes {
		return Bytes(v * float64(unit)), nil
	}
	return 0, fmt.Errorf("%s is not a size such as 512MiB or 4GiB", plaintext.Quote(text))
}

// cutSizeUnit splits a size into its number and the bytes of its unit.
func cutSizeUnit(text string) (number string, unit int64) {
	s := strings.ToLower(strings.TrimSpace(text))
	binary, decimal := int64(1), int64(1)
	for _, prefix := range []string{"k", "m", "g", "t"} {
		binary, decimal = binary<<10, decimal*1000
		for suffix, unit := range map[string]int64{"": binary, "i": binary, "ib": binary, "b": decimal} {
			if number, ok := strings.CutSuffix(s, prefix+suffix); ok {
				return strings.TrimSpace(number), unit
			}
		}
	}
	return strings.TrimSpace(strings.TrimSuffix(s, "b")), 1
}

// fromTOML gives a value of a file, whatever its type there, to the type that reads text.
func fromTOML(to encoding.TextUnmarshaler, value []byte) error {
	var v struct{ Value any }
	err := toml.Unmarshal(append([]byte("Value = "), value...), &v)
	if err == nil {
		err = to.UnmarshalText(fmt.Append(nil, v.Value))
	}
	if err != nil {
		return ValueError(value, err)
	}
	return nil
}

// ValueError is the error of an UnmarshalTOML method. Decode adds the line and the key of the value.
func ValueError(value []byte, err error) error { return unstable.NewParserError(value, "%w", err) }
