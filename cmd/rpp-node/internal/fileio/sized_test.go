package fileio

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestOpenSized(t *testing.T) {
	const limit = 3 * HeadBytes
	for _, c := range []struct {
		name, prefix             string
		size, fromFile, fromPipe int
	}{
		{"short", "RPP", 100, 100, 100},
		{"long", "RPP", 2 * HeadBytes, 2 * HeadBytes, 2 * HeadBytes},
		{"above the limit", "RPP", limit + 100, limit + 100, limit + 1},
		{"another prefix", "XYZ", 2 * HeadBytes, 2 * HeadBytes, HeadBytes},
	} {
		t.Run(c.name, func(t *testing.T) {
			content := []byte(c.prefix + strings.Repeat("0123456789", c.size))[:c.size]
			file, pipe := filepath.Join(t.TempDir(), "file"), filepath.Join(t.TempDir(), "pipe")
			if err := os.WriteFile(file, content, 0o600); err != nil {
				t.Fatal(err)
			}
			if err := syscall.Mkfifo(pipe, 0o600); err != nil {
				t.Fatal(err)
			}
			go func() { _ = os.WriteFile(pipe, content, 0o600) }() // It fails if the reader stops early.
			for name, want := range map[string]int{file: c.fromFile, pipe: c.fromPipe} {
				f, err := OpenSized(name, "RPP", limit)
				if err != nil {
					t.Fatal(err)
				}
				got, err := io.ReadAll(io.NewSectionReader(f, 0, f.Size))
				f.Close()
				if err != nil || !bytes.Equal(got, content[:want]) {
					t.Errorf("%s: got %d bytes and error %v, want the first %d bytes", filepath.Base(name), len(got), err, want)
				}
			}
		})
	}
}
