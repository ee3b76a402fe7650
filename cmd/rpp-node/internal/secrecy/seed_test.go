package secrecy

import (
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/cmd/rpp-node/internal/exit"
)

const seedDigits = "fffe20d1e2f3a4b5c6d7e8f9c0dec0de8badf00ddeadbeef0123456789ab0d0a"

func readSeed(t *testing.T, contents string) (*Seed, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	if err := os.WriteFile("seed", []byte(contents), 0o600); err != nil {
		t.Fatal(err)
	}
	return ReadSeed("seed")
}

func TestReadSeed(t *testing.T) {
	raw, _ := hex.DecodeString(seedDigits)
	for name, contents := range map[string]string{
		"raw bytes that look like a BOM and a CRLF": string(raw),
		"digits":              seedDigits,
		"capitals":            strings.ToUpper(seedDigits) + "\n",
		"BOM, space and CRLF": "\xef\xbb\xbf \t" + seedDigits + " \r\n\r\n",
		"UTF-16":              "\xff\xfe" + strings.Join(strings.Split(seedDigits+"\r\n", ""), "\x00") + "\x00",
		"two lines":           seedDigits[:60] + "\n" + seedDigits[60:] + "\n",
		"a prefix":            "0x" + seedDigits,
	} {
		if seed, err := readSeed(t, contents); err != nil || string(seed[:]) != string(raw) {
			t.Errorf("%s: %x, %v", name, seed, err)
		}
	}
	unmarked := strings.Join(strings.Split(seedDigits, ""), "\x00") + "\x00"
	if _, err := readSeed(t, unmarked); !errors.Is(err, exit.ErrSeedFile) || !strings.Contains(err.Error(), "without a byte-order mark") {
		t.Errorf("UTF-16 without a mark: %v", err)
	}
}

// Two files of one length get the same refusal, so the refusal shows nothing of the contents.
func TestRefusalsShowNoContents(t *testing.T) {
	raw, _ := hex.DecodeString(seedDigits)
	for name, contents := range map[string]string{
		"empty":                   "",
		"raw bytes and a newline": string(raw[2:]) + "\xc3\x28\n",
		"too few bytes":           string(raw[:31]),
		"too few digits":          seedDigits[:62],
		"an odd number of digits": seedDigits + "1",
		"a letter":                seedDigits[:63] + "g",
		"two seeds":               seedDigits + "\n" + seedDigits,
		"a long file":             seedDigits + strings.Repeat(" ", 5000) + "1",
	} {
		_, err := readSeed(t, contents)
		_, other := readSeed(t, strings.Repeat("?", len(contents)))
		if !errors.Is(err, exit.ErrSeedFile) || other == nil || err.Error() != other.Error() {
			t.Errorf("%s: %v, and for other contents: %v", name, err, other)
		}
	}
	if _, err := ReadSeed(filepath.Join(t.TempDir(), seedDigits)); !errors.Is(err, exit.ErrSeedFile) || strings.Contains(err.Error(), seedDigits[:8]) {
		t.Errorf("the seed in place of a file name: %v", err)
	}
}

func TestSeedMustLookRandom(t *testing.T) {
	for name, contents := range map[string]string{
		"zero bytes":      string(make([]byte, 32)),
		"zero digits":     strings.Repeat("0", 64),
		"a small number":  strings.Repeat("0", 56) + seedDigits[:8],
		"a repeated word": strings.Repeat("deadbeef", 8),
		"seven bytes":     strings.Repeat("1234567", 5)[:32],
	} {
		if _, err := readSeed(t, contents); !errors.Is(err, exit.ErrSeedFile) || !strings.Contains(err.Error(), "must be random") {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, contents := range []string{string(NewSeed()[:]), strings.Repeat("12345678", 4)} {
		if _, err := readSeed(t, contents); err != nil {
			t.Error(err)
		}
	}
}

func TestSeedsAreFresh(t *testing.T) {
	if a, b := NewSeed(), NewSeed(); [16]byte(a[:16]) == [16]byte(b[:16]) || [16]byte(a[16:]) == [16]byte(b[16:]) {
		t.Error("two seeds share a half")
	}
}
