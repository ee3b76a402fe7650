package secrecy

import (
	"os"
	"os/signal"
	"syscall"
)

// SilenceDumpSignals makes SIGQUIT and SIGABRT end the process without a stack trace, and with
// the exit status of the signal. The Go runtime would exit with the status of a usage error.
func SilenceDumpSignals() {
	received := make(chan os.Signal, 1)
	signal.Notify(received, syscall.SIGQUIT, syscall.SIGABRT)
	go func() { os.Exit(128 + int((<-received).(syscall.Signal))) }() // the status that a shell reports for a signal
}
