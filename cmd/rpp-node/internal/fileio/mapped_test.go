package fileio

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

func TestMap(t *testing.T) {
	name := filepath.Join(t.TempDir(), "file")
	for _, size := range []int{1, 3 * HeadBytes} {
		want := bytes.Repeat([]byte("RPP"), size)
		if err := os.WriteFile(name, want, 0o600); err != nil {
			t.Fatal(err)
		}
		got, free, err := Map(name, "RPP", int64(len(want)))
		if err != nil || !bytes.Equal(got, want) {
			t.Fatalf("%d bytes were mapped as %d (%v)", len(want), len(got), err)
		}
		free()
		if _, _, err := Map(name, "RPP", int64(len(want))-1); err == nil {
			t.Errorf("%d bytes were accepted beyond the limit", len(want))
		}
	}
}
