package fileio

import (
	"bytes"
	"testing"
)

func TestMap(t *testing.T) {
	for _, size := range []int{1, 3 * HeadBytes} {
		want := bytes.Repeat([]byte("RPP"), size)
		for _, name := range fileAndPipe(t, want) {
			f, err := OpenSized(name, Format{Limit: int64(len(want))})
			if err != nil {
				t.Fatal(err)
			}
			got, free, err := f.Map()
			if f.Close(); err != nil || !bytes.Equal(got, want) {
				t.Fatalf("%d bytes were mapped as %d (%v)", len(want), len(got), err)
			}
			free()
		}
	}
}
