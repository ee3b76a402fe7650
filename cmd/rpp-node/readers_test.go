package main

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cmd/rpp-node/internal/evidence"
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
	allocating := func(args []string, stderr io.Writer) (code int, bytes uint64) {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		code = run(args, &env{out: io.Discard, err: stderr})
		runtime.ReadMemStats(&after)
		return code, after.TotalAlloc - before.TotalAlloc
	}
	// Every command builds the parser of the command line, which costs more under the race detector.
	_, parser := allocating([]string{"verify", filepath.Join(t.TempDir(), "missing")}, io.Discard)
	for _, c := range []struct{ head, command string }{
		{"RPPBNDL\x01\x00\x00\x00\x00", "verify FILE"},
		{"RPPBNDL\x01\x01\x00\x00\x00\x00\x00\x00\x03", "verify FILE"},
		{"RPPPROOF", "verify FILE"},
		{"", "witness check FILE"},
		{"junk", "prove --family state --witness FILE -o -"},
		{"junk", "validator proofs submit --witness FILE"},
		{"junk", "validator proofs verify FILE"},
		{"junk", "keys show FILE"},
		{"junk", "evidence verify FILE"},
		{"junk", "audit verify FILE"},
		{"{", "capacity report --load FILE"},
		{`{"format":"rpp-instance-1","traces":[` + strings.Repeat("0,", headBytes), "capacity report --load FILE"},
		{"{", "interop verify FILE FILE FILE"},
	} {
		name := fileWith(t, filepath.Join(t.TempDir(), "junk"), c.head)
		if err := os.Truncate(name, size); err != nil {
			t.Fatal(err)
		}
		args := strings.Fields(c.command)
		for i := range args {
			args[i] = strings.Replace(args[i], "FILE", name, 1)
		}
		var said strings.Builder
		code, took := allocating(args, &said)
		aboutFile := strings.Contains(said.String(), name) || strings.Contains(said.String(), "export")
		if code == exitOK || !aboutFile || took > parser+size/4 {
			t.Errorf("%s: exit %d after allocating %d MiB: %.200s", c.command, code, took>>20, said.String())
		}
	}
}

func TestLogExcerpt(t *testing.T) {
	from := time.Date(2026, 1, 2, 11, 0, 0, 0, time.UTC).UnixMilli()
	for _, form := range []string{
		"time=WHEN level=INFO msg=x\n",
		`{"time":"WHEN","level":"INFO","msg":"time=2026-01-02T11:00:00Z "}` + "\n",
		"Jan 02 10:00:00 host rpp-node[7]: time=WHEN level=INFO\n",
	} {
		at := func(clock string) string { return strings.Replace(form, "WHEN", "2026-01-02T"+clock, 1) }
		want := at("12:00:00.5+01:00") + "\tits stack\n"
		name := fileWith(t, filepath.Join(t.TempDir(), "log"), at("10:00:00Z")+want+at("12:00:00Z"))
		if got, err := logExcerpt(name, from, from+1000); err != nil || string(got) != want {
			t.Errorf("%q, %v, want %q", got, err, want)
		}
	}
	if _, err := logExcerpt(fileWith(t, filepath.Join(t.TempDir(), "log"), "no times\n"), 0, from); !as[usageError](err) {
		t.Errorf("a file that is no log: %v", err)
	}
}

func TestCollectedPathsGetDistinctNames(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "top")
	fileWith(t, filepath.Join(dir, "a/logs/x"), "1")
	fileWith(t, filepath.Join(dir, "b/logs/x"), "2")
	if err := os.Symlink("b/logs", filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	m := &evidence.Manifest{}
	for _, path := range []string{"a/logs", "b/logs/", "a/logs/..", "link", "a/logs/x", "b/logs/x"} {
		if err := addPath(m, dir+"/"+path); err != nil {
			t.Fatal(err)
		}
	}
	var names []string
	for _, f := range m.Files {
		names = append(names, f.Name)
	}
	if want := []string{"files/logs/x", "files/logs-2/x", "files/a/logs/x", "files/link/x", "files/x", "files/x-2"}; !slices.Equal(names, want) {
		t.Errorf("%q, want %q", names, want)
	}
}
