package backup

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"rpp-node/cluster/fault"
)

// A file with a valid header and junk behind it is refused before its state is read into memory.
func TestDamagedBackupIsRefusedWithoutAllocating(t *testing.T) {
	const size = 64 << 20
	head := append([]byte("RPPRAFTB\x01\x00\x00\x00"), make([]byte, 16)...)
	name := filepath.Join(t.TempDir(), "junk")
	if err := os.WriteFile(name, binary.LittleEndian.AppendUint64(head, size), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, length := range []int64{size / 2, 2 * size} {
		if err := os.Truncate(name, length); err != nil {
			t.Fatal(err)
		}
		f, err := os.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err = Open(f)
		runtime.ReadMemStats(&after)
		f.Close()
		if allocated := after.TotalAlloc - before.TotalAlloc; !fault.Is(err, fault.CodeBackup) || allocated > size/8 {
			t.Errorf("a file of %d bytes: %d bytes allocated, error %v", length, allocated, err)
		}
	}
}
