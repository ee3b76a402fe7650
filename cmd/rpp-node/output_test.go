package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// With - the output alone is on standard output, wherever that leads; what the command says
// is on standard error.
func TestStandardOutput(t *testing.T) {
	program, err := exec.LookPath("rpp-node") // testscript has put it there
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	sample := program + " witness sample --family pruning --size 3 --seed 1 -o "
	script := sample + "w.json >said\n" +
		sample + "- >a 2>said-a\n" +
		sample + "/dev/stdout 2>said-b | cat >b\n" +
		"echo before >c; " + sample + "/dev/fd/3 3>>c >said-c\n" +
		program + " witness check --family pruning - <a\n"
	cmd := exec.Command("bash", "-e", "-c", script)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil || !strings.HasPrefix(string(out), "ok pruning/") {
		t.Fatalf("%v\n%s", err, out)
	}
	read := func(name string) string {
		b, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	want, said := read("w.json"), read("said")
	for name, want := range map[string]string{"a": want, "b": want, "c": "before\n" + want, "said-a": said, "said-b": said, "said-c": said} {
		if got := read(name); got != want {
			t.Errorf("%s has %d bytes, want %d: %.100q", name, len(got), len(want), got)
		}
	}
}
