package host

import (
	"os/signal"
	"syscall"
)

// IgnoreHangup keeps the process running when its terminal is closed, its log is rotated, or the
// reader of its log exits. In the last case, the Go runtime would otherwise end the process at the
// next log line.
func IgnoreHangup() { signal.Ignore(syscall.SIGHUP, syscall.SIGPIPE) }
