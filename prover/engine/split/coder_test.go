package split

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"rpp-node/prover/field"
)

// An element of degree 4 has a fifth word in memory, which its encoding leaves out.
func TestElementsAreEncodedWithoutTheirUnusedWords(t *testing.T) {
	x := field.KoalaBear4
	values := []field.E{{1, 2, 3, 4}, {5, 6, 7, 8}, {9, 10, 11, field.Elem(x.Base.Modulus() - 1)}}
	var want []byte
	for i := range values {
		want = append(want, field.Bytes(values[i][:x.D])...)
	}
	encoded := encodeFrame(func(c *coder) { visitExts(c, x, values) })
	payload := encoded[headerBytes : len(encoded)-digestBytes]
	if !bytes.Equal(payload, want) {
		t.Fatalf("the encoding is %x, want %x", payload, want)
	}
	got := make([]field.E, len(values))
	read := func(c *coder) { visitExts(c, x, got) }
	if err := decode(payload, read); err != nil || !slices.Equal(got, values) {
		t.Errorf("decoding gives %v and the error %v", got, err)
	}
	if err := decode(payload[:len(payload)-1], read); !errors.Is(err, ErrFrame) {
		t.Errorf("a short message gives the error %v", err)
	}
	copy(payload[len(payload)-field.WordBytes:], field.Bytes([]field.Elem{field.Elem(x.Base.Modulus())}))
	if err := decode(payload, read); !errors.Is(err, ErrFrame) || !slices.Equal(got, make([]field.E, len(values))) {
		t.Errorf("a word at the modulus gives %v and the error %v", got, err)
	}
}
