package host

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"rpp-node/cluster/config/datadir"
)

// storeLock asks the kernel which process holds the lock on a node's store. The lock is released when that process
// exits. A process that runs the node itself must not ask, because closing the file would release its lock.
func storeLock(data string) (lock syscall.Flock_t, err error) {
	f, err := os.Open(datadir.LockFile(data))
	if err != nil {
		return lock, err
	}
	defer f.Close()
	lock.Type = syscall.F_WRLCK
	err = syscall.FcntlFlock(f.Fd(), syscall.F_GETLK, &lock)
	return lock, err
}

// Stopped reports whether it is certain that no process runs the node of a data directory.
func Stopped(data string) bool {
	lock, err := storeLock(data)
	return errors.Is(err, fs.ErrNotExist) || err == nil && lock.Type == syscall.F_UNLCK
}

// CheckNotRunning returns an error that names the process if the node of a data directory is running.
func CheckNotRunning(data string) error {
	lock, err := storeLock(data)
	if err != nil || lock.Type == syscall.F_UNLCK {
		return nil
	}
	dir, err := filepath.Abs(data)
	if err != nil {
		dir = data
	}
	if lock.Pid <= 0 {
		return fmt.Errorf("the node in %s is already running, in another container or on another machine", dir)
	}
	return fmt.Errorf("the node in %s is already running, pid %d", dir, lock.Pid)
}
