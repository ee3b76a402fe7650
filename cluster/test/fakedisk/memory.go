package fakedisk

import (
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// slowLogBytes is the size up to which the syncs of a write-ahead log take time. Pebble holds a mutex while it replaces
// a full log, and virtual time would stand still if that waited for a sync. A log is full with a memtable of 256 KiB.
const slowLogBytes = 128 << 10

// Memory is a file system in memory that knows what was synced.
type Memory struct {
	vfs.FS
	files    *vfs.MemFS
	syncTime atomic.Int64
}

// NewMemory returns an empty disk.
func NewMemory() *Memory { return memoryOf(vfs.NewCrashableMem()) }

func memoryOf(files *vfs.MemFS) *Memory {
	m := &Memory{files: files}
	m.FS = errorfs.Wrap(files, errorfs.InjectorFunc(m.delay))
	return m
}

// Crash returns the disk as a power cut would leave it now, with a random share of the data that was not synced.
func (m *Memory) Crash(rng *rand.Rand) *Memory {
	return memoryOf(m.files.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: rng.IntN(101), RNG: rng}))
}

// SetSyncTime sets how long a sync of a write-ahead log takes. In virtual time, it must be zero while a store opens or
// closes, because Pebble then holds a mutex.
func (m *Memory) SetSyncTime(t time.Duration) { m.syncTime.Store(int64(t)) }

func (m *Memory) delay(op errorfs.Op) error {
	syncTime := time.Duration(m.syncTime.Load())
	if syncTime == 0 || !isSync(op) || !strings.HasSuffix(op.Path, ".log") {
		return nil
	}
	if info, err := m.files.Stat(op.Path); err == nil && info.Size() < slowLogBytes {
		time.Sleep(syncTime)
	}
	return nil
}

func isSync(op errorfs.Op) bool {
	return op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpFileSyncData
}
