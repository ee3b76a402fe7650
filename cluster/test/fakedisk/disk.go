package fakedisk

import (
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// TotalBytes is the size of every Disk.
const TotalBytes = 1 << 40

// Disk is a file system for node.Config.Stores. It can outlive a node.
type Disk struct {
	vfs.FS

	mu       sync.Mutex
	free     uint64        // guarded by mu
	slowDir  string        // guarded by mu
	syncTime time.Duration // guarded by mu
}

// New returns an empty disk.
func New() *Disk {
	d := &Disk{free: TotalBytes}
	d.FS = errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(d.inject))
	return d
}

// SetFree sets the free space, which writes do not use up. At 0, writes fail with ENOSPC. The deletion of a ballast
// adds its size.
func (d *Disk) SetFree(bytes uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.free = bytes
}

// SetSyncTime sets how long each sync takes in one directory. Virtual time stands still while a goroutine waits for a mutex,
// so it must not be the directory of the data store's own files, which the audit log syncs under a mutex.
func (d *Disk) SetSyncTime(dir string, t time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.slowDir, d.syncTime = dir, t
}

func (d *Disk) syncTimeOf(path string) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !strings.HasPrefix(path, d.slowDir) {
		return 0
	}
	return d.syncTime
}

// GetDiskUsage implements vfs.FS.
func (d *Disk) GetDiskUsage(path string) (vfs.DiskUsage, error) {
	if _, err := d.Stat(path); err != nil {
		return vfs.DiskUsage{}, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return vfs.DiskUsage{AvailBytes: d.free, TotalBytes: TotalBytes, UsedBytes: TotalBytes - d.free}, nil
}

// Remove implements vfs.FS.
func (d *Disk) Remove(name string) error {
	info, err := d.Stat(name)
	if err != nil {
		return err
	}
	if err := d.FS.Remove(name); err != nil {
		return err
	}
	if filepath.Base(name) == "BALLAST" {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.free = min(d.free+uint64(info.Size()), TotalBytes)
	}
	return nil
}

func (d *Disk) inject(op errorfs.Op) error {
	if isSync(op) {
		time.Sleep(d.syncTimeOf(op.Path))
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.free == 0 && (op.Kind == errorfs.OpFileWrite || op.Kind == errorfs.OpFileWriteAt) {
		return syscall.ENOSPC
	}
	return nil
}
