package usercircuit

import (
	"bytes"
	"io"
	"testing"

	"rpp-node/prover/usercircuit/shapetest"
)

// countingFile counts the bytes that are read from it.
type countingFile struct {
	io.ReaderAt
	bytes int
}

func (f *countingFile) ReadAt(b []byte, offset int64) (int, error) {
	f.bytes += len(b)
	return f.ReaderAt.ReadAt(b, offset)
}

func TestPreprocessedValuesAreReadOnce(t *testing.T) {
	definition, _, _ := shapetest.Recursion{LogRows: 12, Queries: 1}.Files(t)
	file := &countingFile{ReaderAt: bytes.NewReader(definition)}
	if _, err := Read(file, int64(len(definition))); err != nil {
		t.Fatal(err)
	}
	if file.bytes > len(definition)*5/4 {
		t.Errorf("%d bytes were read from a file of %d bytes", file.bytes, len(definition))
	}
}

func TestLongBodyIsRead(t *testing.T) {
	design := shapetest.B
	design.Tables = []shapetest.Table{{LogRows: 4, Free: 500, Derived: 3000, Terms: 16, Degree: 3}}
	definition, _, _ := design.Files(t)
	if len(definition) <= 1<<20 {
		t.Fatalf("the definition has only %d bytes", len(definition))
	}
	c, err := File(definition)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.HasPrefix(definition, c.Body()) {
		t.Error("the decoded circuit has another body")
	}
}
