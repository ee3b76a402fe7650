package fileio

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"rpp-node/prover/definition"
)

// fileAndPipe returns the names of a regular file and of a pipe with the same content.
func fileAndPipe(t *testing.T, content []byte) [2]string {
	t.Helper()
	file, pipe := filepath.Join(t.TempDir(), "file"), filepath.Join(t.TempDir(), "pipe")
	if err := errors.Join(os.WriteFile(file, content, 0o600), syscall.Mkfifo(pipe, 0o600)); err != nil {
		t.Fatal(err)
	}
	go func() { _ = os.WriteFile(pipe, content, 0o600) }() // It fails if the reader stops early.
	return [2]string{file, pipe}
}

func announcing(size int64, err error) Format {
	return Format{Limit: 1 << 50, Announced: func(io.ReaderAt) (int64, error) { return size, err }}
}

func TestOpenSized(t *testing.T) {
	const limit = 3 * HeadBytes
	for _, c := range []struct {
		name           string
		format         Format
		size, fromPipe int
		pipeError      error
	}{
		{"short", Format{Limit: limit}, 100, 100, nil},
		{"long", Format{Limit: limit}, 2 * HeadBytes, 2 * HeadBytes, nil},
		{"above the limit", Format{Limit: limit}, limit + 100, limit + 1, nil},
		{"as announced", announcing(limit, nil), limit, limit, nil},
		{"longer than announced", announcing(limit, nil), limit + 1, 0, definition.ErrFile},
		{"another header", announcing(0, definition.ErrMismatch), limit, 0, definition.ErrMismatch},
		{"announces more than any memory", announcing(1<<49, nil), limit, 0, definition.ErrTooLarge},
	} {
		t.Run(c.name, func(t *testing.T) {
			content := []byte(strings.Repeat("0123456789", c.size))[:c.size]
			for i, name := range fileAndPipe(t, content) {
				want, wantError := [2]int{c.size, c.fromPipe}[i], [2]error{nil, c.pipeError}[i]
				f, err := OpenSized(name, c.format)
				if !errors.Is(err, wantError) {
					t.Fatalf("%s: got error %v, want %v", filepath.Base(name), err, wantError)
				} else if err != nil {
					continue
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

func TestReadSizedReportsAFileThatShrinks(t *testing.T) {
	name := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(name, make([]byte, 3*HeadBytes), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := ReadSized(name, Format{Limit: 1 << 20}, func(f io.ReaderAt, size int64) (int, error) {
		if err := os.Truncate(name, HeadBytes); err != nil {
			t.Fatal(err)
		}
		return f.ReadAt(make([]byte, size), 0)
	})
	if !errors.Is(err, definition.ErrFile) || !strings.Contains(err.Error(), "became shorter") {
		t.Error(err)
	}
}
