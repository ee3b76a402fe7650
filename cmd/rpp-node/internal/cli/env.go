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

// Env is what commands see of the world.
type Env struct {
	Out, Err io.Writer
	Log      *slog.Logger   // of prover and verifier
	Device   string         // --device, for device processes
	GPU      *gpu.Device    // what it names, if that is open
	LogLevel string         // --log-level
	Exit     func(code int) // ends the process at once
}

// Fail says why a command has failed.
func (e *Env) Fail(code string, err error) {
	fmt.Fprintf(e.Err, "rpp-node: %s: %s\n", code, plaintext.Screen(exit.Explain(err), output.MaxMessageBytes))
}

// PrepareOutputs looks whether outputs can be written. If one goes to standard output, what
// the command says goes to standard error.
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
