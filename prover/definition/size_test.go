package definition

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// endless is a file that is followed by zeros without an end.
type endless struct {
	file []byte
	read int64 // the end of the furthest read
}

func (e *endless) ReadAt(p []byte, at int64) (int, error) {
	clear(p)
	copy(p, e.file[min(at, int64(len(e.file))):])
	e.read = max(e.read, at+int64(len(p)))
	return len(p), nil
}

func TestFilesAnnounceTheirSizes(t *testing.T) {
	paths, err := filepath.Glob("testdata/*.circuit")
	if len(paths) == 0 {
		t.Fatalf("no golden definitions (%v)", err)
	}
	for _, path := range paths {
		circuit, err1 := os.ReadFile(path)
		statement, err2 := os.ReadFile(strings.TrimSuffix(path, "circuit") + "statement")
		traces, err3 := os.ReadFile(strings.TrimSuffix(path, "circuit") + "traces")
		s, err4 := Decode(circuit)
		if err := errors.Join(err1, err2, err3, err4); err != nil {
			t.Fatal(err)
		}
		st, err := DecodeStatement(statement, s)
		if err != nil {
			t.Fatal(err)
		}
		for i, c := range []struct {
			file []byte
			size func(io.ReaderAt) (int64, error)
			want int
		}{
			{circuit, BodySize, len(EncodeBody(s))},
			{circuit, Size, len(circuit)},
			{statement, func(f io.ReaderAt) (int64, error) { return StatementSize(f, s) }, len(statement)},
			{traces, func(f io.ReaderAt) (int64, error) { return TracesSize(f, s, st.LogHeights) }, len(traces) + Alignment - 1},
		} {
			stream := &endless{file: c.file}
			for _, file := range []io.ReaderAt{bytes.NewReader(c.file), stream} {
				if got, err := c.size(file); err != nil || got != int64(c.want) {
					t.Errorf("%s, case %d: got %d bytes (%v), want %d", path, i, got, err, c.want)
				}
			}
			if stream.read > int64(4*len(c.file)+4096) {
				t.Errorf("%s, case %d: %d bytes were read for a file of %d", path, i, stream.read, len(c.file))
			}
			if _, err := c.size(bytes.NewReader(c.file[:13])); !errors.Is(err, ErrFile) {
				t.Errorf("%s, case %d: a truncated file: %v", path, i, err)
			}
		}
	}
}
