package host

import (
	"os/signal"
	"syscall"
)

// IgnoreHangup has the process go on when its terminal is closed or a log is rotated, and when
// whoever reads its log goes away: the runtime would end it at the next line.
func IgnoreHangup() { signal.Ignore(syscall.SIGHUP, syscall.SIGPIPE) }

// DisableCoreDumps keeps the memory of this process and its children, with keys and witnesses, out of
// core files. Linux hands a core to a program even if the limit is 0, and not if it is 1.
func DisableCoreDumps() { _ = syscall.Setrlimit(syscall.RLIMIT_CORE, &syscall.Rlimit{Cur: 1, Max: 1}) }
