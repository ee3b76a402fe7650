//go:build !portable

package crash

import "syscall"

// refuseCoreDump stops the core dumps that ignore the limit: those to a socket, and those to a
// handler program under a limit of 0. It is called only during a crash, because it also denies an
// unprivileged process the files in /proc that measure its peak memory.
//
//go:norace
func refuseCoreDump() { _, _, _ = syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_DUMPABLE, 0, 0) }
