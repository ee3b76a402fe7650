package offline

import (
	"errors"
	"os"
	"os/signal"
	"syscall"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/pipe"
)

// PipeCmd is the engine of local mode.
type PipeCmd struct{}

func (c *PipeCmd) Help() string {
	return "The Rust crate rpp-p3 starts 'rpp-node pipe' and communicates with it over a Unix socket on standard " +
		"input. You do not run this command yourself. It exits when that socket is closed. See " +
		"docs/plonky3.md.\n\nExample:\n  RPP_NODE=/usr/local/bin/rpp-node cargo run --release"
}

func (c *PipeCmd) Run(*cli.Env) error {
	// A terminal sends these signals to the parent too. The parent decides whether its proofs go on.
	signal.Ignore(syscall.SIGINT, syscall.SIGHUP)
	server := pipe.Server{MemoryBytes: host.TotalMemory(), Code: func(err error) string {
		code, _ := exit.Classify(err)
		return code
	}}
	err := server.Serve(os.Stdin)
	if errors.Is(err, pipe.ErrNoSocket) {
		return exit.UsageError(err)
	}
	return err
}
