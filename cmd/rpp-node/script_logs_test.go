package main

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// hangTimeout returns the time after which a wait counts as hung. That time ends before the timeout of 'go test', whose
// panic would print no node's log.
func hangTimeout(t *testing.T, most time.Duration) time.Duration {
	if end, limited := t.Deadline(); limited {
		return min(most, time.Until(end)*19/20)
	}
	return most
}

// logBytesMax is how much of the end of a log a failed test prints.
const logBytesMax = 64 << 10

// printLog prints the end of a node's output.
func printLog(t *testing.T, name string, log io.Reader) {
	text, err := io.ReadAll(log)
	if err != nil {
		t.Logf("cannot read %s: %v", name, err)
	}
	if len(text) > logBytesMax {
		_, text, _ = bytes.Cut(text[len(text)-logBytesMax:], []byte("\n"))
		name = "the end of " + name
	}
	if len(text) > 0 {
		t.Logf("--- %s ---\n%s", name, text)
	}
}

// printLogsOnFailure prints the files *.log of a folder if the test fails.
func printLogsOnFailure(t *testing.T, dir string) {
	t.Cleanup(func() {
		if !t.Failed() {
			return
		}
		names, _ := fs.Glob(os.DirFS(dir), "*.log") // The pattern is valid.
		for _, name := range names {
			if f, err := os.Open(filepath.Join(dir, name)); err == nil {
				printLog(t, name, f)
				f.Close()
			}
		}
	})
}
