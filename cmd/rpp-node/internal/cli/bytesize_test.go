package cli

import (
	"testing"
)

func TestByteSize(t *testing.T) {
	for text, want := range map[string]ByteSize{
		"300MiB": 300 << 20, "2GiB": 2 << 30, "1.5GiB": 3 << 29, "100 KiB": 100 << 10, "4096": 4096, "7B": 7, "1TiB": 1 << 40,
	} {
		var b ByteSize
		if err := b.UnmarshalText([]byte(text)); err != nil || b != want {
			t.Errorf("%q is %d, %v, want %d", text, b, err, want)
		}
	}
	for _, text := range []string{"", "MiB", "-1MiB", "0", "300MB", "NaN", "InfGiB", "1e30", "99999999TiB", "x"} {
		var b ByteSize
		if err := b.UnmarshalText([]byte(text)); err == nil {
			t.Errorf("%q is taken for %d bytes", text, b)
		}
	}
}
