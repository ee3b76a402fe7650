package cli

import (
	"os"
	"runtime/debug"
)

// DefaultGCPercent sets the target of the garbage collector, unless the user has set GOGC.
func DefaultGCPercent(percent int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
}
