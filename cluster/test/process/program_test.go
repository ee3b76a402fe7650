//go:build linux

package process

import (
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
)

// program builds the program once, and returns its path.
func program(t testing.TB) string {
	path, err := build()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

var build = sync.OnceValues(func() (string, error) {
	// The folder stays, so that an unchanged program is not linked again. Each checkout has its own folder, so that
	// the tests of one cannot replace the program of another.
	source, err := os.Getwd()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(os.TempDir(), fmt.Sprintf("rpp-processtest-%d-%08x", os.Getuid(), crc32.ChecksumIEEE([]byte(source))))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	path := filepath.Join(dir, "rpp-node")
	out, err := exec.Command("go", "build", "-o", path, "rpp-node/cmd/rpp-node").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("building the program: %w\n%s", err, out)
	}
	return path, nil
})
