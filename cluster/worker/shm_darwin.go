package worker

import (
	"os"
	"syscall"
	"unsafe"
)

// This file has the macOS system calls for POSIX shared memory, on which createSharedMemory builds.

// shmOpen is shm_open(2), which Go's libraries do not offer. The kernel sets close-on-exec, and refuses O_CLOEXEC.
func shmOpen(name string, flags int) (*os.File, error) {
	text, err := syscall.BytePtrFromString(name)
	if err != nil {
		return nil, err
	}
	fd, _, errno := syscall.Syscall(syscall.SYS_SHM_OPEN, uintptr(unsafe.Pointer(text)), uintptr(flags), 0o600)
	if errno != 0 {
		return nil, os.NewSyscallError("shm_open", errno)
	}
	return os.NewFile(fd, name), nil
}

// shmUnlink is shm_unlink(2).
func shmUnlink(name string) error {
	text, err := syscall.BytePtrFromString(name)
	if err != nil {
		return err
	}
	if _, _, errno := syscall.Syscall(syscall.SYS_SHM_UNLINK, uintptr(unsafe.Pointer(text)), 0, 0); errno != 0 {
		return os.NewSyscallError("shm_unlink", errno)
	}
	return nil
}
