package host

import (
	"os/signal"
	"syscall"
)

// IgnoreHangup keeps the process running when its terminal is closed, its log is rotated, or the
// reader of its log exits. In the last case, the Go runtime would otherwise end the process at the
// next log line.
func IgnoreHangup() { signal.Ignore(syscall.SIGHUP, syscall.SIGPIPE) }

// DisableCoreDumps keeps the memory of this process and its children, which contains keys and
// witnesses, out of core files. Linux pipes a core dump to a handler program even if the limit is
// 0, but not if the limit is 1.
func DisableCoreDumps() { _ = syscall.Setrlimit(syscall.RLIMIT_CORE, &syscall.Rlimit{Cur: 1, Max: 1}) }
