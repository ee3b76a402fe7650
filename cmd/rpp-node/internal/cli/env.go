package cli

import (
	"fmt"
	"io"
	"log/slog"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/gpu"
	"rpp-node/prover/plaintext"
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

// PrepareOutputs checks that the command's output files can be written. If one of them is standard
// output, it redirects the command's messages to standard error.
func (e *Env) PrepareOutputs(ctx *kong.Context) error {
	for _, f := range ctx.Flags() {
		name, ok := f.Target.Interface().(string)
		if f.Tag.Type != "output" || !ok || name == "" {
			continue
		}
		if err := e.PrepareOutput(name); err != nil {
			return fmt.Errorf("--%s: %w", f.Name, err)
		}
	}
	return nil
}

func (e *Env) PrepareOutput(name string) error {
	if fd, ok := fileio.Descriptor(name); ok && fd == fileio.StdoutFD {
		e.Out = e.Err
	}
	return fileio.CheckOutput(name)
}
