package main

import (
	"os"
	"slices"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/pipe"
	"rpp-node/prover/platform/memory"
)

// The first proof of a Rust program waits for 'rpp-node pipe', so that command line skips the parser if there is
// nothing to parse.

// pipeVariables are the variables that the parser reads for the flags of 'pipe'.
var pipeVariables = []string{cli.LogLevelVariable, "RPP_API", "RPP_MAX_WORKERS"}

// defaultFlags is what the parser makes of a line without flags.
var defaultFlags = globalFlags{LogLevel: "off", Device: "cpu"}

func isPlainPipe(args []string) bool {
	isSet := func(name string) bool { return os.Getenv(name) != "" }
	return slices.Equal(args, []string{"pipe"}) && !slices.ContainsFunc(pipeVariables, isSet)
}

func runPlainPipe(e *cli.Env) (err error) {
	defer memory.Catch(&err)
	if err := defaultFlags.apply(e, "pipe"); err != nil {
		return err
	}
	var c pipe.Cmd
	return c.RunProfiled(e, func() error { return c.Serve(e, os.Getenv(cli.GPUVariable)) })
}
