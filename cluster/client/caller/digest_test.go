//go:build unix

package caller

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"rpp-node/cluster/internal/transfer/mapped"
	"rpp-node/prover/usercircuit/registered"
)

func TestDigestOfAMappedFile(t *testing.T) {
	const size = 4 << 20
	contents := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(contents)
	file, err := os.Create(filepath.Join(t.TempDir(), "traces"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, err := file.Write(contents); err != nil {
		t.Fatal(err)
	}
	mapping, err := syscall.Mmap(int(file.Fd()), 0, size, syscall.PROT_READ, syscall.MAP_SHARED)
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Munmap(mapping)
	pieces := [][]byte{[]byte("header"), mapping, make([]byte, 1<<20)}
	if digest, err := digestOf(pieces); err != nil || digest != registered.Digest(pieces) {
		t.Errorf("the digest differs from that of one thread (%v)", err)
	}
	if err := file.Truncate(size / 2); err != nil {
		t.Fatal(err)
	}
	if _, err := digestOf(pieces); !errors.Is(err, mapped.ErrLost) {
		t.Errorf("a file that has shrunk gives the error %v", err)
	}
}
