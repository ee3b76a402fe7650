package signature

import (
	"bytes"
	"errors"
	"flag"
	"os"
	"testing"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/platform/testenv"
)

var update = flag.Bool("update", false, "write the golden file anew")

const goldenFile = "testdata/signature-1.bin"

// The golden file is a key, a message and its signature. Neither the scheme nor the
// encoding may change without a new version of all that holds signatures.
func TestGolden(t *testing.T) {
	k := generate(t, 5*Leaves, Window{First: 1000, Count: 20})
	s := sign(t, k, 5*Leaves+1019, message(2026))
	public := k.Public()
	m := message(2026)
	got := s.AppendCanonical(m.AppendCanonical(public.AppendCanonical(nil)))
	want := testenv.Golden(t, goldenFile, got, *update)
	back, err := Decode(want[2*gadget.DigestBytes:])
	if err != nil || *back != *s {
		t.Errorf("another signature comes back (%v)", err)
	}
}

func TestDecodeRefuses(t *testing.T) {
	good := sign(t, generate(t, 0, Window{Count: 1}), 0, message(1)).AppendCanonical(nil)
	modulus := []byte{1, 0, 0, 0x7f}
	for _, c := range []struct {
		name string
		at   int
		put  []byte
		want error
	}{
		{"leaf", 0, []byte{0, 0, 0, 1}, ErrLeaf},
		{"salt", 4, modulus, ErrElement},
		{"last of the salt", 16, modulus, ErrElement},
		{"value", 20, modulus, ErrElement},
		{"last value", 20 + Chains*gadget.DigestBytes - 4, modulus, ErrElement},
		{"sibling", 20 + Chains*gadget.DigestBytes, modulus, ErrElement},
		{"last sibling", EncodedBytes - 4, modulus, ErrElement},
	} {
		b := bytes.Clone(good)
		copy(b[c.at:], c.put)
		if _, err := Decode(b); !errors.Is(err, ErrInvalid) || !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", c.name, err, c.want)
		}
	}
	for _, b := range [][]byte{nil, good[:len(good)-1], append(bytes.Clone(good), 0)} {
		if _, err := Decode(b); !errors.Is(err, ErrInvalid) {
			t.Errorf("%d bytes: %v", len(b), err)
		}
	}
}

// What is decoded encodes to the same bytes, and Verify has an answer to all of it.
func FuzzDecode(f *testing.F) {
	golden, err := os.ReadFile(goldenFile)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(golden[2*gadget.DigestBytes:])
	f.Add(make([]byte, EncodedBytes))
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := Decode(b)
		if err != nil {
			return
		}
		if !bytes.Equal(s.AppendCanonical(nil), b) {
			t.Error("the encoding is not canonical")
		}
		if err := Verify(gadget.Digest{}, gadget.Digest{}, s); err == nil {
			t.Error("a signature under a key of zeros")
		}
	})
}
