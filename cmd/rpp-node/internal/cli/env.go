package cli

import (
	"fmt"
	"io"
	"log/slog"

	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/gpu"
	"rpp-node/prover/platform/plaintext"
)

// Env is the environment that a command runs in: its output streams, log and global flags.
type Env struct {
	Out, Err io.Writer
	Log      *slog.Logger   // of prover and verifier
	Device   string         // --device, for device processes
	GPU      *gpu.Device    // what it names, if that is open
	LogLevel string         // --log-level
	Exit     func(code int) // ends the process at once
}

// Fail prints the error code and message of a failed command.
func (e *Env) Fail(code string, err error) {
	fmt.Fprintf(e.Err, "rpp-node: %s: %s\n", code, plaintext.Screen(exit.Explain(err), output.MaxMessageBytes))
}
