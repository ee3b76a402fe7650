package remote

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"syscall"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/remembered"
)

// Source says what has selected an identity.
type Source string

// The sources, in the order of their precedence.
const (
	fromIdentityVariable Source = "RPP_IDENTITY"
	fromDataVariable     Source = "RPP_DATA"
	fromDefaultDirectory Source = "the default data directory"
	fromCrateVariable    Source = "RPP_AS"
	FromMemory           Source = "the remembered identity"
	fromDev              Source = "the running development cluster"
)

func (s Source) isVariable() bool {
	return s == fromIdentityVariable || s == fromDataVariable || s == fromCrateVariable
}

// Key returns the name of a source in JSON.
func (s Source) Key() string {
	return cmp.Or(map[Source]string{fromDefaultDirectory: "data-directory", FromMemory: "remembered", fromDev: "dev"}[s], string(s))
}

// Default is an identity that a command without --as and --data may use.
type Default struct {
	Source Source
	Dir    string // of an identity or a node
	Err    error  // why the source cannot be used
}

// String names the cluster, the directory and the source.
func (d Default) String() string {
	if d.Dir == "" {
		return string(d.Source)
	}
	if m, err := MembershipIn(d.Dir); err == nil {
		return fmt.Sprintf("cluster %s through %s (%s)", m.Cluster, d.Dir, d.Source)
	}
	return fmt.Sprintf("%s (%s)", d.Dir, d.Source)
}

// MembershipIn reads the membership of the node or user in a directory, or else that of the directory's operator.
func MembershipIn(dir string) (*datadir.Membership, error) {
	m, err := datadir.ReadMembership(identity.OS, dir)
	if errors.Is(err, datadir.ErrNotMember) {
		return datadir.ReadMembership(identity.OS, datadir.OperatorDir(dir))
	}
	return m, err
}

// FlagsOfEnvironment returns the flags that a command has if its command line has none.
func FlagsOfEnvironment() *Flags {
	return &Flags{As: pathIn(fromIdentityVariable), Data: pathIn(fromDataVariable)}
}

func pathIn(variable Source) string {
	text := os.Getenv(string(variable))
	if path, err := cli.ExpandHome(text); err == nil {
		return path
	}
	return text
}

// Defaults lists the identities that are available without --as and --data, in the order of their precedence. It leaves
// out a development cluster, which comes last.
func (f *Flags) Defaults() (list []Default) {
	if f.As != "" {
		list = append(list, Default{Source: fromIdentityVariable, Dir: f.As})
	}
	if f.Data != "" {
		list = append(list, Default{Source: fromDataVariable, Dir: f.Data})
	} else if dir := DefaultDataDir(); mayHoldIdentity(dir) {
		list = append(list, Default{Source: fromDefaultDirectory, Dir: dir})
	}
	// As in the crate, a word such as "off" is a path only if that directory exists.
	dir := pathIn(fromCrateVariable)
	if on, isSwitch := cli.Switch(dir); dir != "" && (on || !isSwitch || mayHoldIdentity(dir)) {
		list = append(list, Default{Source: fromCrateVariable, Dir: dir})
	}
	switch dir, err := remembered.Identity(); {
	case err != nil:
		err = exit.UsageError(fmt.Errorf("cannot read the remembered identity: %w; replace it with 'rpp-node identity use DIR', or run 'rpp-node identity forget'", err))
		list = append(list, Default{Source: FromMemory, Err: err})
	case dir != "" && mayHoldIdentity(dir):
		list = append(list, Default{Source: FromMemory, Dir: dir})
	case dir != "" && len(list) == 0: // The user means that cluster, so a development cluster must not take its place.
		err = exit.UsageError(fmt.Errorf("the remembered identity is no longer in %s: run 'rpp-node identity use DIR' if it has moved, "+
			"or 'rpp-node identity forget' if you no longer need it", dir))
		list = append(list, Default{Source: FromMemory, Err: err})
	}
	return list
}

// Outranking returns the identity that commands without --as and --data use instead of the identity in dir, if Defaults
// has one.
func Outranking(dir string) (Default, bool) {
	list := FlagsOfEnvironment().Defaults()
	if len(list) == 0 || sameDirectory(list[0].Dir, dir) {
		return Default{}, false
	}
	return list[0], true
}

// CrateVariableSuffices reports whether RPP_AS would select the identity of the commands too.
func CrateVariableSuffices() bool {
	list := FlagsOfEnvironment().Defaults()
	return len(list) == 0 || list[0].Source == fromCrateVariable || list[0].Source == FromMemory
}

// mayHoldIdentity is also true of a directory that this user may not read, such as that of an installed node. A command
// that lacks sudo must fail there, and must not act on another cluster.
func mayHoldIdentity(dir string) bool {
	_, err := MembershipIn(dir)
	return !errors.Is(err, datadir.ErrNotMember) && !errors.Is(err, syscall.ENOTDIR)
}

// NoIdentity returns the error of a command that has found no identity.
func (f *Flags) NoIdentity() error {
	const flags = "name an identity directory with --as, or the data directory of a voter with --data or RPP_DATA"
	if f.Data != "" {
		return exit.UsageError(fmt.Errorf("no identity in %s: %s", f.Data, flags))
	}
	return exit.UsageError(errors.New("no cluster is selected: start a cluster with 'rpp-node dev', join a cluster with 'rpp-node join TOKEN', or " + flags))
}

// NotJoined returns the error of a command whose identity directory holds no identity. It names the flag or the
// variable that has selected the directory.
func (f *Flags) NotJoined() error {
	return notJoinedError{source: cmp.Or(string(f.selected.source), "--as"), dir: f.As}
}

type notJoinedError struct{ source, dir string }

func (e notJoinedError) Error() string {
	return fmt.Sprintf("%s: %s: there is no identity in this directory; check the path, or create an identity with 'rpp-node join TOKEN'", e.source, e.dir)
}

func (notJoinedError) Unwrap() error { return identity.ErrNotJoined }
