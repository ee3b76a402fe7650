package output

import (
	"encoding/hex"
	"fmt"
	"strings"
	"time"
)

// Bytes writes a number of bytes with a unit.
func Bytes(n uint64) string {
	v, unit := float64(n), "B"
	for _, u := range []string{"KiB", "MiB", "GiB", "TiB"} {
		if v < 1024 {
			break
		}
		v, unit = v/1024, u
	}
	if unit == "B" {
		return fmt.Sprintf("%d B", n)
	}
	return fmt.Sprintf("%.1f %s", v, unit)
}

// Timestamp writes a time of the API.
func Timestamp(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04:05.000")
}

// Duration writes a duration as people do: 24h, not 24h0m0s.
func Duration(d time.Duration) string {
	s := d.String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}

func Milliseconds(ms float64) string { return fmt.Sprintf("%.1f ms", ms) }

func ShortHex(b []byte) string { return fmt.Sprintf("%.16s", hex.EncodeToString(b)) }

func MillisSince(since time.Time) float64 { return float64(time.Since(since).Microseconds()) / 1000 }
