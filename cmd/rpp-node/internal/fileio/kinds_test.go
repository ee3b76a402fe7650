package fileio

import (
	"bytes"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
)

func section(b []byte) *io.SectionReader {
	return io.NewSectionReader(bytes.NewReader(b), 0, int64(len(b)))
}

// A bare proof has no magic number, so Plonky3's own proofs show that every layout is recognised.
func TestBareProofsAreRecognised(t *testing.T) {
	var files []string
	for _, pattern := range []string{"testdata/vectors/batch2/*.bin", "definition/testdata/*.proof", "usercircuit/testdata/*.proof"} {
		found, err := filepath.Glob("../../../../prover/" + pattern)
		if len(found) == 0 {
			t.Fatalf("no files match %s: %v", pattern, err)
		}
		files = append(files, found...)
	}
	for _, file := range files {
		if b, err := os.ReadFile(file); err != nil || !isProof(section(b)) {
			t.Errorf("%s is not recognised as a proof (%v)", file, err)
		}
	}
}

func TestOtherFilesAreOfNoKind(t *testing.T) {
	random := make([]byte, 1<<16)
	_, _ = rand.NewChaCha8([32]byte{}).Read(random)
	for name, b := range map[string][]byte{
		"indented text":  bytes.Repeat([]byte(" the quick brown fox jumps over the lazy dog\n"), 200),
		"small integers": bytes.Repeat([]byte{1, 0, 0, 0}, 1000),
		"seed":           append([]byte{1}, random[:31]...),
		"random bytes":   random,
		"witness":        []byte(`{"format":"rpp-witness-state-1"}`),
		"instance":       []byte(`{"format":"rpp-instance-1","traces":[]}`),
		"circuit":        []byte(`{"format":"rpp-circuit-1","name":"mine"}`),
		"web page":       []byte("<!DOCTYPE html>\n<html></html>\n"),
	} {
		for kind, matches := range Kinds {
			if kind != "checked-later" && matches(section(b)) {
				t.Errorf("%s would be replaced as %s", name, kind)
			}
		}
	}
}
