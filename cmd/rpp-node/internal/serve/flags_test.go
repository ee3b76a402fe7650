package serve

import (
	"os"
	"path/filepath"
	"testing"
)

// A home directory in the configuration is the same as one that a shell has expanded.
func TestHomeInConfiguration(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	file := filepath.Join(home, "c.toml")
	if err := os.WriteFile(file, []byte("[node]\ndata = '~/rpp'\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := (&nodeFlags{Config: file}).load()
	if err != nil || c.Node.Data != filepath.Join(home, "rpp") {
		t.Errorf("%q, %v, want %s/rpp", c.Node.Data, err, home)
	}
}
