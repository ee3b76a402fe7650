package remote

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
)

// InstalledDataDir is the data directory of the systemd units and the container image. Only tests change it.
var InstalledDataDir = "/var/lib/rpp"

// DefaultDataDir is the data directory of the node on this machine when no flag or variable names one.
func DefaultDataDir() string { return ChooseDataDir(config.Default().Node.Data, InstalledDataDir) }

// ChooseDataDir prefers the local directory, which 'init' creates by default. It chooses the installed
// directory if that holds a node, or may hold one that this user is not allowed to see.
func ChooseDataDir(local, installed string) string {
	if info, err := os.Stat(local); err == nil && info.IsDir() {
		for _, dir := range []string{local, datadir.OperatorDir(local)} {
			if _, err := datadir.ReadMembership(identity.OS, dir); !errors.Is(err, datadir.ErrNotMember) {
				return local
			}
		}
	}
	_, err := datadir.ReadMembership(identity.OS, installed)
	if errors.Is(err, datadir.ErrNotMember) || errors.Is(err, syscall.ENOTDIR) {
		return local
	}
	return installed
}

// ReadOnly marks a command that only reads what every node may read. Such a command uses the
// node's own identity if the data directory has no usable operator, so it needs no quorum.
func (f *Flags) ReadOnly() *Flags {
	f.observer = true
	return f
}

// LocalVoter returns the name of the voter in the data directory. It returns "" if there is none, or if the command names
// addresses, or an identity without a data directory.
func (f *Flags) LocalVoter() string {
	m, err := datadir.ReadMembership(identity.OS, f.DataDir())
	if err != nil || m.Role != identity.Voter.String() || len(f.API) > 0 || f.As != "" && f.Data == "" {
		return ""
	}
	return m.Name
}

// callLocally opens the access of a command without --as: as the operator in the data directory.
// If that operator is missing or expired long ago, the node's identity stands in for it or, on a
// voter, has the cluster admit it.
func (f *Flags) callLocally(ctx context.Context, with caller.Options) (*caller.Caller, error) {
	data := f.DataDir()
	open := caller.OpenRenewed
	if f.observer { // Renewing can take the whole timeout when there is no quorum.
		open = renewBriefly
	}
	c, err := open(ctx, with)
	switch {
	case errors.Is(err, syscall.ENOTDIR):
		return nil, NotDirectoryError(data)
	case errors.Is(err, fs.ErrPermission):
		return nil, exit.UsageError(fmt.Errorf("%w; run the command as root or as the owner of %s, or name your own identity with --as or RPP_IDENTITY", err, data))
	case !errors.Is(err, datadir.ErrNotMember) && !errors.Is(err, caller.ErrExpired):
		return c, err
	}
	m, missing := datadir.ReadMembership(identity.OS, data)
	switch {
	case missing != nil && errors.Is(err, caller.ErrExpired):
		return nil, err
	case errors.Is(missing, datadir.ErrNotMember):
		return nil, f.NoIdentity()
	case missing != nil:
		return nil, missing
	case f.observer:
		with.Dir = data
		return caller.Open(with)
	case m.Role == identity.Worker.String():
		return nil, exit.UsageError(fmt.Errorf("%s is the data directory of a worker, which has no operator: run the command on a voter, or name an identity with --as or RPP_IDENTITY", data))
	}
	return admitOperator(ctx, data, with)
}

// renewBriefly is caller.OpenRenewed for a command that can do without the renewal.
func renewBriefly(ctx context.Context, with caller.Options) (*caller.Caller, error) {
	ctx, cancel := context.WithTimeout(ctx, min(HealthTimeout(), with.StallLimit.After))
	defer cancel()
	return caller.OpenRenewed(ctx, with)
}

// admitOperator gives a voter's data directory an operator, as 'rpp-node renew --data' does.
func admitOperator(ctx context.Context, data string, with caller.Options) (*caller.Caller, error) {
	unlock, err := lockOperator(data)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if c, err := caller.Open(with); err == nil {
		return c, nil // A command that ran at the same time has created it.
	}
	_, err = caller.Readmit(ctx, data, with)
	switch {
	case fault.Is(err, fault.CodeRevoked):
		return nil, err
	case err != nil:
		return nil, fmt.Errorf("%s has no valid operator identity, and the cluster did not issue one: %w. Issuing an identity needs a "+
			"quorum: when a majority of the voters is running, repeat the command or run 'rpp-node renew --data %s'. "+
			"'rpp-node status' and 'rpp-node cluster members' work without a quorum", data, err, cli.ShellQuote(data))
	}
	return caller.Open(with)
}

// lockOperator waits until no other command creates the operator of a data directory. Two commands
// at once could leave the key of one beside the certificate of the other.
func lockOperator(data string) (unlock func(), err error) {
	dir := datadir.OperatorDir(data)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		return nil, errors.Join(fmt.Errorf("lock %s: %w", dir, err), f.Close())
	}
	return func() { f.Close() }, nil
}

// NotDirectoryError returns the error for a data directory that is a file. This happens when the
// program was built into the current directory, because it has the same name as the default data
// directory.
func NotDirectoryError(data string) error {
	return exit.UsageError(fmt.Errorf("%s is a file: name a directory with --data", data))
}
