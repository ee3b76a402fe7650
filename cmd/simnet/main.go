// Command simnet tests a cluster with scenarios. It requests proofs of quorums, tries to get forged
// quorums accepted, and subjects the nodes to operator actions and failures. docs/chain/simnet.md is its
// manual.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cmd/simnet/internal/harness"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/plaintext"
)

// Exit codes, as those of rpp-node.
const (
	exitOK      = 0
	exitFailed  = 1 // a gate, or a forgery that was accepted
	exitUsage   = 2
	exitStartUp = 3
	exitRuntime = 4
)

type cli struct {
	Run     runCmd     `cmd:"" default:"withargs" help:"Run a test scenario against a cluster and write a summary."`
	Analyze analyzeCmd `cmd:"" aliases:"analyse" help:"Check summaries against limits. Prints an ERROR line for each failed check, and exits with 1 if any check fails."`
	Device  deviceCmd  `cmd:"" hidden:"" help:"Run one device of a worker, communicating over standard input and output."`
}

// env is what commands see of the world.
type env struct{ out, err io.Writer }

// usageError is a mistake of whoever calls.
type usageError struct{ error }

func (e usageError) Unwrap() error { return e.error }

// errFailed says that a run was not good; all has been said.
var errFailed = errors.New("failed")

func main() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(20) // large buffers lie outside the Go heap
	}
	memory.UseClock(time.Now)
	os.Exit(run(os.Args[1:], &env{os.Stdout, os.Stderr}))
}

// run executes one command line and returns its exit code.
func run(args []string, e *env) int {
	var c cli
	code := -1
	parser, err := kong.New(&c, kong.Name("simnet"),
		kong.Description("Tests a proving cluster by running scenarios.\n\nExit codes: 0 success, 1 a check failed or a forgery was"+
			" accepted, 2 usage error, 3 start-up error, 4 runtime error."),
		kong.Writers(e.out, e.err), kong.Exit(func(n int) { code = n }), kong.Bind(e))
	if err != nil {
		fmt.Fprintln(e.err, "simnet:", err)
		return exitStartUp
	}
	if len(args) == 0 {
		args = []string{"--help"}
	}
	ctx, err := parser.Parse(args)
	if code >= 0 { // help was asked for and has been printed
		return code
	}
	if err != nil {
		return e.fail(usageError{err})
	}
	if err := ctx.Run(); err != nil {
		return e.fail(err)
	}
	return exitOK
}

// fail says why a command has failed, and returns its exit code.
func (e *env) fail(err error) int {
	if errors.Is(err, errFailed) {
		return exitFailed
	}
	fmt.Fprintln(e.err, "simnet:", plaintext.Screen(err.Error(), 4<<10))
	var usage usageError
	var start *harness.StartError
	switch {
	case errors.As(err, &usage), errors.Is(err, datadir.ErrNotMember):
		return exitUsage
	case errors.As(err, &start):
		return exitStartUp
	}
	return exitRuntime
}

// interruptible is a context that ends with the first SIGINT or SIGTERM; the second ends the
// program.
func interruptible() (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	return ctx, stop
}
