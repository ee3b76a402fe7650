package bundle

import (
	"bytes"
	"errors"
	"io"
	"testing"

	"rpp-node/prover/definition/container"
)

// fileOf is a bundle of the statements, with empty proofs.
func fileOf(t *testing.T, stated ...Statement) []byte {
	t.Helper()
	var children [][]byte
	for _, s := range stated {
		f := container.File{
			Family: s.Family, Variant: s.Variant, Profile: "fast", Hash: "keccak", Field: "koalabear",
			LogHeights: make([]int, len(s.Publics)), Publics: s.Publics,
		}
		children = append(children, f.Encode())
	}
	file, err := Encode(children)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestLinksAreCheckedBeforeProofs(t *testing.T) {
	c := chain(t, "pruning", "block-16", 5)
	calls := 0
	count := func(*container.File) error { calls++; return nil }
	for name, way := range map[string]struct {
		verify func([]byte) (Span, error)
		early  int // children verified before the broken link is seen
	}{
		"memory": {func(b []byte) (Span, error) { return Verify(b, count) }, 0},
		"file":   {func(b []byte) (Span, error) { return VerifyStream(bytes.NewReader(b), count) }, 0},
		"pipe":   {func(b []byte) (Span, error) { return VerifyStream(bytes.NewBuffer(b), count) }, 2},
	} {
		calls = 0
		want, _ := Check(c)
		if span, err := way.verify(fileOf(t, c...)); err != nil || span != want || calls != len(c) {
			t.Errorf("%s: %v, %v after %d calls", name, span, err, calls)
		}
		calls = 0
		var child *ChildError
		if _, err := way.verify(fileOf(t, c[0], c[1], c[1], c[2])); !errors.Is(err, ErrLink) || !errors.As(err, &child) || child.Child != 3 || calls != way.early {
			t.Errorf("%s: %v after %d calls", name, err, calls)
		}
		whole := fileOf(t, c[0], c[1])
		for _, damaged := range [][]byte{whole[:10], whole[:len(whole)-1], append(whole, 0)} {
			if _, err := way.verify(damaged); !errors.Is(err, ErrFile) {
				t.Errorf("%s, %d of %d bytes: %v", name, len(damaged), len(whole), err)
			}
		}
	}
}

func TestStreamStopsAtABadHeader(t *testing.T) {
	const one = "RPPBNDL\x01\x01\x00\x00\x00"
	for _, head := range []string{"RPPBNDL\x01\x00\x00\x00\x00", "RPPBNDL\x02", one + "\xff\xff\xff\x0f", one + "\x00\x00\x10\x00"} {
		rest := bytes.NewBuffer(make([]byte, 2<<20))
		_, err := VerifyStream(io.MultiReader(bytes.NewBufferString(head), rest), nil)
		if read := 2<<20 - rest.Len(); err == nil || read > container.HeaderBytes {
			t.Errorf("%q: %v after %d more bytes", head, err, read)
		}
	}
}
