package remote

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"syscall"
	"time"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/platform/plaintext"
)

// A command may open several clients, but prints each of these notes only once.
var retryNoted, stopNoted, selectionNoted, recoveredNoted, notStoredNoted sync.Once

// quietUntil ends the time in which retries are normal, because the nodes may have started just before the command.
var quietUntil = time.Now().Add(startTimeout)

// NoteRetry prints one line to standard error when the command first retries a call.
func NoteRetry(e *fault.Error) { new(Flags).noteRetry(e) }

// noteRetry also gives the advice for a stopped cluster, so that the user need not wait for the timeout.
func (f *Flags) noteRetry(e *fault.Error) {
	if e.Kind == fault.Unavailable && time.Now().Add(e.RetryAfter).Before(quietUntil) {
		return
	}
	retryNoted.Do(func() {
		note(fmt.Sprintf("retrying after %s: %s", e.Code, e.Message))
		if advice := f.otherCluster(); advice != "" && e.Code == fault.CodeUnreachable {
			note(advice)
		}
	})
}

// noteRecovered says how to move the identity to a recovered cluster.
func (f *Flags) noteRecovered(address string) {
	recoveredNoted.Do(func() {
		note(fmt.Sprintf("the cluster at %s was recovered from a backup, so your identity keeps its stored addresses; "+
			"if that cluster replaces yours, run 'rpp-node renew%s'", address, f.ShellArgs()))
	})
}

// noteNotStored says that a renewed certificate could not be written, because the stored one is renewable only for a time.
func noteNotStored(err error) {
	notStoredNoted.Do(func() {
		note(fmt.Sprintf("the renewed certificate could not be stored (%v); the stored one works until %d days after its expiry, "+
			"so run 'rpp-node renew' on a writable copy by then", err, identity.ReturnMax/(24*time.Hour)))
	})
}

// otherCluster says how to leave a cluster that the command line has not named. Otherwise it returns "".
func (f *Flags) otherCluster() string {
	switch source := f.selected.source; {
	case source == FromMemory:
		return "if you no longer use the cluster of the remembered identity, run 'rpp-node identity forget'"
	case source.isVariable():
		return fmt.Sprintf("if you no longer use the cluster that %s names, unset that variable", source)
	}
	return ""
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

// A node that was started just before the command has startTimeout to lock its data directory.
const (
	startTimeout = 2 * time.Second
	startPause   = 50 * time.Millisecond
)

// noteStoppedNode says that the node is not running, unless the node starts soon. The command goes on, because other
// voters may answer.
func (f *Flags) noteStoppedNode() {
	if f.stoppedNode() == "" {
		return
	}
	stopNoted.Do(func() {
		if advice := awaitStart(f.stoppedNode, min(startTimeout, f.Timeout)); advice != "" {
			note(advice)
		}
	})
}

// awaitStart calls stopped until it returns no advice or the timeout expires, and returns the last advice.
func awaitStart(stopped func() string, timeout time.Duration) string {
	advice := stopped()
	for ; advice != "" && timeout > 0; timeout -= startPause {
		time.Sleep(startPause)
		advice = stopped()
	}
	return advice
}

// ExplainUnreachable fits the remedy of a call that reached no node to the way in which its cluster was selected.
func (f *Flags) ExplainUnreachable(err error) error {
	e, ok := errors.AsType[*fault.Error](err)
	if !ok || e.Code != fault.CodeUnreachable {
		return err
	}
	if advice := f.stoppedNode(); advice != "" {
		e.Remedy = advice
	} else if errors.Is(err, syscall.ECONNREFUSED) {
		e.Remedy = "no node listens at that address, so start the cluster, or pass its present addresses with --api"
	}
	if advice := f.otherCluster(); advice != "" {
		e.Remedy += "; " + advice
	}
	return err
}
