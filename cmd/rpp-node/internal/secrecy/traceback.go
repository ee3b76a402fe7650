package secrecy

import (
	"os"
	"os/signal"
	"syscall"
)

// SilenceDumpSignals makes SIGQUIT and SIGABRT end the process without a stack trace. The Go runtime
// would print registers and arguments, which can hold cells of a trace or masks.
func SilenceDumpSignals() {
	received := make(chan os.Signal, 1)
	signal.Notify(received, syscall.SIGQUIT, syscall.SIGABRT)
	go func() { os.Exit(128 + int((<-received).(syscall.Signal))) }() // the status that a shell reports for a signal
}
