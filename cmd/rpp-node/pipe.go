package main

import (
	"errors"
	"os"
	"os/signal"
	"syscall"

	"rpp-node/cmd/rpp-node/internal/pipe"
)

// pipeCmd is the engine of local mode.
type pipeCmd struct{}

func (c *pipeCmd) Help() string {
	return "The Rust crate rpp-p3 starts 'rpp-node pipe' and talks to it over a Unix socket on standard input. " +
		"The command ends when that socket is closed. See docs/plonky3.md.\n\n" +
		"Example:\n  RPP_NODE=/usr/local/bin/rpp-node cargo run --release"
}

func (c *pipeCmd) Run(*env) error {
	// A terminal sends these signals to the parent too. The parent decides whether its proofs go on.
	signal.Ignore(syscall.SIGINT, syscall.SIGHUP)
	server := pipe.Server{MemoryBytes: memoryTotal(), Code: func(err error) string {
		code, _ := classify(err)
		return code
	}}
	err := server.Serve(os.Stdin)
	if errors.Is(err, pipe.ErrNoSocket) {
		return usageError{err}
	}
	return err
}
