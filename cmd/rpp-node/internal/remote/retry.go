package remote

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"rpp-node/cluster/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/plaintext"
)

// A command may open several clients, but prints each of these notes only once.
var retryNoted, stopNoted, selectionNoted sync.Once

// NoteRetry prints one line to standard error when the command first retries a call.
func NoteRetry(e *fault.Error) {
	retryNoted.Do(func() { note(fmt.Sprintf("retrying after %s: %s", e.Code, e.Message)) })
}

func note(text string) {
	terminal.EraseLine(os.Stderr)
	fmt.Fprintln(os.Stderr, "note:", plaintext.Screen(text, output.MaxMessageBytes))
}

// stoppedNode returns advice if the command calls through the node in the data directory and that node is not
// running. Otherwise it returns "".
func (f *Flags) stoppedNode() string {
	if f.As != "" || len(f.API) > 0 {
		return ""
	}
	data := f.DataDir()
	m, err := datadir.ReadMembership(identity.OS, data)
	if err != nil {
		return ""
	}
	command := map[string]string{identity.Voter.String(): "start", identity.Worker.String(): "worker"}[m.Role]
	if command == "" || !host.Stopped(data) {
		return ""
	}
	return fmt.Sprintf("the node in %s is not running; start it with 'rpp-node %s --data %s'", data, command, cli.ShellQuote(data))
}

// A node that was started just before the command has startPatience to lock its data directory.
const (
	startPatience = 2 * time.Second
	startPause    = 50 * time.Millisecond
)

// noteStoppedNode says that the node is not running, unless the node starts soon. The command goes on, because other
// voters may answer.
func (f *Flags) noteStoppedNode() {
	if f.stoppedNode() == "" {
		return
	}
	stopNoted.Do(func() {
		if advice := awaitStart(f.stoppedNode, min(startPatience, f.Timeout)); advice != "" {
			note(advice)
		}
	})
}

// awaitStart calls stopped until it returns no advice or the patience ends, and returns the last advice.
func awaitStart(stopped func() string, patience time.Duration) string {
	advice := stopped()
	for ; advice != "" && patience > 0; patience -= startPause {
		time.Sleep(startPause)
		advice = stopped()
	}
	return advice
}

// blameStoppedNode replaces the remedy of a call that reached no node, if the node in the data directory is stopped.
func (f *Flags) blameStoppedNode(err error) error {
	e, ok := errors.AsType[*fault.Error](err)
	if !ok || e.Code != fault.CodeUnreachable {
		return err
	}
	if advice := f.stoppedNode(); advice != "" {
		e.Remedy = advice
	}
	return err
}
