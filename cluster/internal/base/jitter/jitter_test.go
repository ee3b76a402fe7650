package jitter

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestSeed(t *testing.T) {
	if New(strings.NewReader("12345678")).Int63() != New(strings.NewReader("12345678")).Int63() {
		t.Error("the same seed gives different numbers")
	}
	for _, r := range []io.Reader{nil, iotest.ErrReader(io.ErrClosedPipe)} {
		if first, second := New(r), New(r); first.Int63() == second.Int63() {
			t.Errorf("two generators that read from %T give the same numbers", r)
		}
	}
}
