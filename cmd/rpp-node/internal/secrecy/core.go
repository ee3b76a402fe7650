package secrecy

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// DisableCoreDumps keeps the memory of this process out of core dumps. Call it before the process
// reads a secret. The process cannot raise the limit again, and its children inherit the limit.
func DisableCoreDumps() error {
	err := unix.Setrlimit(unix.RLIMIT_CORE, &unix.Rlimit{})
	if err == nil {
		err = clearDumpable()
	}
	if err != nil {
		return fmt.Errorf("cannot disable core dumps: %w; allow the setrlimit and prctl system calls in the sandbox of this process", err)
	}
	return nil
}
