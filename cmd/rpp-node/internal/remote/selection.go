package remote

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/remembered"
)

// selection records how Select has chosen an identity. Some commands with Flags also work without a cluster, so the
// notice and the error wait for the first call.
type selection struct {
	source Source // empty if a flag has named the identity
	notice string
	err    error
}

// devPause is the time between two checks of a development cluster that is starting.
const devPause = 50 * time.Millisecond

// devGrace is how long a command without any identity waits for a development cluster to announce its start.
const devGrace = 500 * time.Millisecond

// stateOfDev observes the development cluster. Only tests change it.
var stateOfDev = remembered.StateOfDev

// offlineGroups begin the commands that may have no use for a cluster, and so must not spend devGrace.
var offlineGroups = []string{"audit ", "capacity plan", "capacity simulate", "keys list", "root ", "validator vrf "}

// tenantCommands begin the commands that act as a tenant, and so use the validator of a development cluster.
var tenantCommands = []string{"submit", "jobs ", "circuits register", "circuits registered", "circuits show", "circuits remove", "validator "}

func beginsWithAny(command string, beginnings []string) bool {
	return slices.ContainsFunc(beginnings, func(beginning string) bool { return strings.HasPrefix(command, beginning) })
}

// readingCommands are the last words of the commands that need not name the remembered cluster each time.
var readingCommands = []string{"status", "members", "users", "list", "registered", "get", "show", "watch", "fetch", "usage"}

// optionalCluster is a command that may have an answer without a cluster. It then waits for no development cluster.
type optionalCluster interface {
	NeedsCluster(line *kong.Context) bool
}

func (f *Flags) clusterFlags() *Flags { return f }

// Select completes the Flags of the selected command, if it has them. Only this function applies RPP_AS, the
// remembered identity and the development cluster, so Flags that other code creates never use them.
func Select(ctx *kong.Context) {
	if ctx.Selected() == nil {
		return
	}
	c, ok := ctx.Selected().Target.Addr().Interface().(interface{ clusterFlags() *Flags })
	if !ok {
		return
	}
	f, command := c.clusterFlags(), cli.CommandName(ctx.Selected())
	if !cli.HasFlag(ctx, "timeout") {
		f.Timeout = Stretched(f.Timeout)
	}
	onlyReads := slices.Contains(readingCommands, command[strings.LastIndex(command, " ")+1:])
	if !(cli.HasFlag(ctx, "as") && f.As != "" || cli.HasFlag(ctx, "data") && f.Data != "") {
		timeout := LongTimeout
		if cli.HasFlag(ctx, "timeout") {
			timeout = f.Timeout
		}
		actsAsTenant := beginsWithAny(command, tenantCommands) && command != "validator proofs preload" && !cli.HasFlag(ctx, "tenant")
		if optional, ok := c.(optionalCluster); ok && !optional.NeedsCluster(ctx) {
			timeout = 0
		} else if cli.HasFlag(ctx, "cluster") || !beginsWithAny(command, offlineGroups) {
			f.ExpectDev()
		}
		chosen, others := f.SelectDefault(actsAsTenant, timeout)
		f.selected.notice = noticeOf(chosen, others, onlyReads)
	} else if !cli.HasFlag(ctx, "as") && f.As != "" {
		f.selected.source = fromIdentityVariable // It also outranks --data.
	}
	f.exchangeDirectories(command, onlyReads)
}

// HasCluster reports whether a flag or Select has chosen an identity.
func (f *Flags) HasCluster() bool { return f.As != "" || f.Data != "" || f.selected.source != "" }

// ExpectDev waits briefly for a development cluster to announce its start, if no other identity is available. In
// 'rpp-node dev & rpp-node status', either process may run first.
func (f *Flags) ExpectDev() {
	if !remembered.IsOn() || len(f.Defaults()) > 0 {
		return
	}
	for end := time.Now().Add(devGrace); stateOfDev() == remembered.DevStopped && time.Now().Before(end); {
		time.Sleep(devPause)
	}
}

// SelectDefault applies the first available identity, and returns it with the identities that it outranks. Its source
// is empty if there is none. A development cluster has a validator for commands that act as a tenant, and an operator.
func (f *Flags) SelectDefault(actsAsTenant bool, timeout time.Duration) (chosen Default, others []Default) {
	list := f.Defaults()
	if stateOfDev() != remembered.DevStopped {
		list = append(list, Default{Source: fromDev})
	}
	if len(list) == 0 {
		return Default{}, nil
	}
	switch chosen = list[0]; chosen.Source {
	case fromCrateVariable, FromMemory:
		if roleIn(chosen.Dir) == identity.Voter.String() {
			f.Data = chosen.Dir
		} else {
			f.As = chosen.Dir
		}
	case fromDev:
		var dev remembered.Dev
		dev, chosen.Err = awaitDev(timeout)
		if chosen.Dir = dev.Operator; actsAsTenant {
			chosen.Dir = dev.Validator
		}
		if f.As = chosen.Dir; len(f.API) == 0 {
			f.API = dev.API // The cluster has new ports after each start.
		}
	}
	f.selected = selection{source: chosen.Source, err: chosen.Err}
	return chosen, slices.DeleteFunc(list[1:], func(d Default) bool { return sameDirectory(d.Dir, chosen.Dir) })
}

// awaitDev waits until the development cluster is ready, so that a command may follow 'rpp-node dev &' at once.
func awaitDev(timeout time.Duration) (remembered.Dev, error) {
	if stateOfDev() == remembered.DevStarting {
		if timeout == 0 {
			return remembered.Dev{}, exit.UsageError(errors.New("the development cluster is still starting"))
		}
		note("waiting for the development cluster to start")
	}
	for end := time.Now().Add(timeout); ; time.Sleep(devPause) {
		switch state := stateOfDev(); {
		case state == remembered.DevReady:
			return remembered.ReadDev()
		case state == remembered.DevStopped:
			return remembered.Dev{}, exit.UsageError(errors.New("the development cluster has stopped; read the output of 'rpp-node dev', and start it again"))
		case time.Now().After(end):
			return remembered.Dev{}, exit.UsageError(fmt.Errorf("the development cluster has not started within %s; read the output of 'rpp-node dev', or raise --timeout", timeout))
		}
	}
}

// noticeOf says which cluster a command calls, if the user may expect another cluster. Otherwise it is empty.
func noticeOf(chosen Default, others []Default, onlyReads bool) string {
	for _, other := range others {
		if !chosen.Source.isVariable() || other.Source == fromCrateVariable { // A user who sets a variable means to override the rest.
			return fmt.Sprintf("using %s, not %s", chosen, other.Source)
		}
	}
	if chosen.Source == FromMemory && !onlyReads {
		return "using " + chosen.String()
	}
	return ""
}

// exchangeDirectories lets --data name a user's identity, and --as a voter's data directory. The operator of a
// voter has more rights than the voter, so a command that may change something says that it acts as that operator.
func (f *Flags) exchangeDirectories(command string, onlyReads bool) {
	if f.As == "" {
		if role := roleIn(f.DataDir()); role != "" && role != identity.Voter.String() && role != identity.Worker.String() {
			f.As = f.DataDir()
		}
		return
	}
	// 'renew --as' renews the identity in exactly that directory, and the other commands give both flags a meaning.
	keepsAs := command == "renew" || f.Data != "" && (command == "audit verify" || strings.HasPrefix(command, "root "))
	if roleIn(f.As) == identity.Voter.String() && !keepsAs {
		f.As, f.Data = "", f.As
		if !onlyReads && f.selected.notice == "" {
			f.selected.notice = fmt.Sprintf("%s is the data directory of a voter, so the command acts as its operator", f.Data)
		}
	}
}

// roleIn returns the role of the identity in a directory, or an empty string.
func roleIn(dir string) string {
	m, err := datadir.ReadMembership(identity.OS, dir)
	if err != nil {
		return ""
	}
	return m.Role
}

func sameDirectory(a, b string) bool {
	first, err := os.Stat(a)
	second, other := os.Stat(b)
	return err == nil && other == nil && os.SameFile(first, second)
}

// announce prints the notice of the selection once, or returns its error.
func (f *Flags) announce() error {
	if f.selected.err == nil && f.selected.notice != "" {
		selectionNoted.Do(func() { note(f.selected.notice) })
	}
	return f.selected.err
}
