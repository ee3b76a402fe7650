package cli

import (
	"testing"
)

func TestByteSize(t *testing.T) {
	for text, want := range map[string]ByteSize{
		"300MiB": 300 << 20, "2GiB": 2 << 30, "1.5GiB": 3 << 29, "100 KiB": 100 << 10, "4096": 4096, "7B": 7, "1TiB": 1 << 40,
		"2G": 2 << 30, "2Gi": 2 << 30, "2gib": 2 << 30, " 2 GiB\r\n": 2 << 30, "512m": 512 << 20, "2GB": 2e9, "300MB": 300e6,
	} {
		var b ByteSize
		if err := b.UnmarshalText([]byte(text)); err != nil || b != want {
			t.Errorf("%q is %d, %v, want %d", text, b, err, want)
		}
	}
	for _, text := range []string{"", "MiB", "-1MiB", "0", "0.5", "2iB", "2GG", "2Gbit", "1,5G", "NaN", "InfGiB", "1e30", "99999999TiB", "x"} {
		var b ByteSize
		if err := b.UnmarshalText([]byte(text)); err == nil {
			t.Errorf("%q is taken for %d bytes", text, b)
		}
	}
}
