package main

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
)

func fileWith(t *testing.T, name, text string) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// The test is not parallel, because it counts what the process allocates.
func TestLargeJunkIsRefusedByItsHeader(t *testing.T) {
	const size = 60 << 20
	allocating := func(command, file string, stderr io.Writer) (code int, bytes uint64) {
		args := strings.Fields(command)
		for i := range args {
			args[i] = strings.Replace(args[i], "FILE", file, 1)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		code = run(args, &cli.Env{Out: io.Discard, Err: stderr})
		runtime.ReadMemStats(&after)
		return code, after.TotalAlloc - before.TotalAlloc
	}
	for _, c := range []struct{ head, command string }{
		{"RPPBNDL\x01\x00\x00\x00\x00", "verify FILE"},
		{"RPPBNDL\x01\x01\x00\x00\x00\x00\x00\x00\x03", "verify FILE"},
		{"RPPPROOF", "verify FILE"},
		{"", "witness check FILE"},
		{"junk", "prove --family state --witness FILE -o -"},
		{"junk", "submit --witness FILE"},
		{"junk", "validator proofs verify FILE"},
		{"junk", "keys show FILE"},
		{"junk", "evidence verify FILE"},
		{"junk", "audit verify FILE"},
		{"{", "capacity report --load FILE"},
		{`{"format":"rpp-instance-1","traces":[` + strings.Repeat("0,", fileio.HeadBytes), "capacity report --load FILE"},
		{"{", "interop verify FILE FILE FILE"},
	} {
		name := fileWith(t, filepath.Join(t.TempDir(), "junk"), c.head)
		if err := os.Truncate(name, size); err != nil {
			t.Fatal(err)
		}
		// Each command builds its own part of the command-line parser, which costs more under the race detector.
		_, parser := allocating(c.command, name+".missing", io.Discard)
		var said strings.Builder
		code, took := allocating(c.command, name, &said)
		aboutFile := strings.Contains(said.String(), name) || strings.Contains(said.String(), "export")
		if code == exit.OK || !aboutFile || took > parser+size/4 {
			t.Errorf("%s: exit %d after allocating %d MiB: %.200s", c.command, code, took>>20, said.String())
		}
	}
}
