package host

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"rpp-node/cluster/datadir"
)

// CheckNotRunning returns an error that names the process if the node of a data directory is
// running. It asks the kernel which process holds the lock on the node's store; the lock is
// released when that process exits.
func CheckNotRunning(data string) error {
	f, err := os.Open(datadir.LockFile(data))
	if err != nil {
		return nil
	}
	defer f.Close() // this process holds no lock on it that would go with the file
	lock := syscall.Flock_t{Type: syscall.F_WRLCK}
	if err := syscall.FcntlFlock(f.Fd(), syscall.F_GETLK, &lock); err != nil || lock.Type == syscall.F_UNLCK {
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
