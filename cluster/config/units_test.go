package config

import (
	"encoding/binary"
	"strings"
	"testing"
	"time"
	"unicode/utf16"
)

// A number counts bytes, and never nanoseconds.
func TestNumbersWithoutUnit(t *testing.T) {
	c, err := Read(strings.NewReader("[store]\nquota = 67108864\nmin_free = 0\nkeep_witnesses = 0\n"))
	if err != nil || c.Store.Quota != 64<<20 || c.Store.MinFree != 0 || c.Store.KeepWitnesses != 0 {
		t.Errorf("%v, %+v", err, c.Store)
	}
	_, err = Read(strings.NewReader("[store]\n\nkeep_witnesses = 3600\n"))
	if err == nil || !strings.Contains(err.Error(), "line 3: store.keep_witnesses: ") || !strings.Contains(err.Error(), "write 1h or 3600s") {
		t.Errorf("%v, want the line, the key and what to write", err)
	}
}

func TestParseDuration(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"1h30m": 90 * time.Minute, "0": 0, " 10 s ": 10 * time.Second, "1H": time.Hour, "1.5h": 90 * time.Minute, "250ms": 250 * time.Millisecond,
		"30d": 720 * time.Hour, "+7D": 168 * time.Hour, "1.5d": 36 * time.Hour, "1d 12h": 36 * time.Hour, "0d": 0,
	} {
		if got, err := ParseDuration(text); err != nil || got != want {
			t.Errorf("%q: %s, %v, want %s", text, got, err, want)
		}
	}
	for text, want := range map[string]string{
		"3600": "write 1h or 3600s", "010": "write 1h or 3600s", "-5s": "negative", "1w": "not a duration", "": "not a duration", "\x1b[31m": `"\x1b[31m"`,
		"-1d": "negative", "d": "not a duration", "1d0": "not a duration", "1d-1h": "not a duration", "1d1d": "not a duration", "999999d": "not a duration",
	} {
		if got, err := ParseDuration(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %s, %v, want %q", text, got, err, want)
		}
	}
}

func TestParseBytes(t *testing.T) {
	for text, want := range map[string]Bytes{
		"0": 0, "4096": 4096, "010": 10, "7B": 7, "64MiB": 64 << 20, "1.5GiB": 3 << 29, " 100 kib ": 100 << 10, "1TIB": 1 << 40,
		"16G": 16 << 30, "1_000": 1000, "2Gi": 2 << 30, "300MB": 300e6, ".5GiB": 1 << 29, "1e3MiB": 1000 << 20, "9007199254740993": 1<<53 + 1,
	} {
		if got, err := ParseBytes(text); err != nil || got != want {
			t.Errorf("%q: %d, %v, want %d", text, got, err, want)
		}
	}
	for _, text := range []string{"", "MiB", "-1", "-1MiB", "1.5", "0x10", "2iB", "2Gbit", "1,5G", "NaN", "InfG", "99999999TiB"} {
		if got := Bytes(0); got.UnmarshalText([]byte(text)) == nil {
			t.Errorf("%q is taken for %d bytes", text, got)
		}
	}
}

// A file reads the same however an editor has saved it.
func TestSavedFiles(t *testing.T) {
	const text = "# Größe\r\n[store]\r\nquota = '1GiB'\r\n"
	var little []byte
	for _, u := range utf16.Encode([]rune(text)) {
		little = binary.LittleEndian.AppendUint16(little, u)
	}
	for form, saved := range map[string]string{"plain": text, "with a mark": "\ufeff" + text, "UTF-16": "\xff\xfe" + string(little)} {
		if c, err := Read(strings.NewReader(saved)); err != nil || c.Store.Quota != 1<<30 {
			t.Errorf("%s: %v, quota %s", form, err, c.Store.Quota)
		}
	}
	if _, err := Read(strings.NewReader(string(little))); err == nil || !strings.Contains(err.Error(), "without a byte-order mark") {
		t.Errorf("UTF-16 without a mark: %v", err)
	}
	for _, copied := range []string{"quota\u00a0= '1GiB'", "quota = \u201c1GiB\u201d"} {
		if _, err := Read(strings.NewReader("[store]\n" + copied)); err == nil || !strings.Contains(err.Error(), "line 2") || !strings.Contains(err.Error(), "type plain spaces") {
			t.Errorf("%q: %v", copied, err)
		}
	}
	for _, copied := range []string{"quota\u00a0= '1GiB'", "quota =\u00a0'1GiB'", "\u00a0quota = '1GiB'", "quota = '1GiB'\u00a0"} {
		if _, err := Read(strings.NewReader("[store]\n" + copied)); err == nil || strings.Contains(err.Error(), "U+00C2") || !strings.Contains(err.Error(), "non-breaking space") {
			t.Errorf("%q: %v", copied, err)
		}
	}
	if _, err := Read(strings.NewReader("# Gr\xf6\xdfe\n")); err == nil || !strings.Contains(err.Error(), "save it as UTF-8") {
		t.Errorf("Latin-1: %v", err)
	}
}
