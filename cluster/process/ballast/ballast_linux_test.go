package ballast

import (
	"bytes"
	"fmt"
	"os"
	"runtime"
	"testing"
)

func residentBytes(t *testing.T) int {
	text, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		t.Fatal(err)
	}
	var mapped, resident int
	if _, err := fmt.Sscan(string(text), &mapped, &resident); err != nil {
		t.Fatal(err)
	}
	return resident * os.Getpagesize()
}

func TestBallastOnUsedPagesIsNotResident(t *testing.T) {
	runtime.KeepAlive(bytes.Repeat([]byte{1}, Bytes/8))
	runtime.GC()
	before := residentBytes(t)
	b := New()
	if grown := residentBytes(t) - before; len(b) != Bytes || grown > Bytes/2 {
		t.Errorf("a ballast of %d MiB has made %d MiB resident", len(b)>>20, grown>>20)
	}
	runtime.KeepAlive(b)
}
