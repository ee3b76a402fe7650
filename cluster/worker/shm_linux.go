//go:build portable

package worker

import (
	"os"
	"syscall"
)

// The build tag "portable" selects the code for macOS, which uses POSIX shared memory. This file lets that code run on
// Linux. shm_darwin.go has the same functions for macOS.

// shmDir is the file system in memory that holds the POSIX shared memory objects of Linux.
const shmDir = "/dev/shm"

// shmOpen is shm_open(3).
func shmOpen(name string, flags int) (*os.File, error) {
	return os.OpenFile(shmDir+name, flags|syscall.O_NOFOLLOW, 0o600)
}

// shmUnlink is shm_unlink(3).
func shmUnlink(name string) error { return os.Remove(shmDir + name) }
