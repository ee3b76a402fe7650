package remote

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
)

// LongTimeout is the least time for which a call that waits for other nodes may make no progress.
const LongTimeout = 10 * time.Minute

// ShortTimeout replaces the default of --timeout for a call that a command can do without.
const ShortTimeout = 2 * time.Second

// Flags select the identity with which a command calls a cluster, and the addresses that it calls.
type Flags struct {
	As   string   `help:"Directory with your identity, created by 'rpp-node join'. Default: the identity in --data, or the identity that 'rpp-node identity' shows." env:"RPP_IDENTITY" placeholder:"DIR" type:"path"`
	API  []string `name:"api" help:"API addresses of the nodes to call; one address is enough. Default: the addresses stored in the identity directory." env:"RPP_API" placeholder:"HOST:PORT,..."`
	Data string   `help:"Data directory of a node on this machine, or an identity directory. A voter's operator identity is created on first use. Default: ./rpp-node if it contains a node, otherwise /var/lib/rpp." env:"RPP_DATA" placeholder:"DIR" type:"path"`
	JSON bool     `help:"Print the result as JSON."`

	Timeout time.Duration `help:"How long a call to the cluster may make no progress, for example while no node answers or there is no leader. A transfer that advances has no limit. Default: 30s." default:"30s"`

	retryFor time.Duration // see CallMany
	observer bool          // see ReadOnly
	selected selection
}

// IdentityDir returns the directory of the selected identity.
func (f *Flags) IdentityDir() string {
	if f.As != "" {
		return f.As
	}
	return datadir.OperatorDir(f.DataDir())
}

func (f *Flags) DataDir() string {
	if f.Data != "" {
		return f.Data
	}
	return DefaultDataDir()
}

// VotingKeysDir returns the directory of the selected identity's voting keys.
func (f *Flags) VotingKeysDir() string { return filepath.Join(f.IdentityDir(), "validator") }

// IdentityFiles lists the files of the identity and of the node, which no output may overwrite. Other
// files in their directories, such as an earlier backup, are the user's files.
func (f *Flags) IdentityFiles() (files []overwrite.File) {
	paths := []string{f.VotingKeysDir(), datadir.RootFile(f.DataDir())}
	for _, d := range []datadir.Dir{datadir.Dir(f.IdentityDir()), datadir.Dir(f.DataDir())} {
		paths = append(paths, d.Identity(), d.MembershipFile(), d.PeersFile(), d.GossipKeysFile(), d.StoreKeyFile())
	}
	node := datadir.Dir(f.DataDir())
	for _, path := range append(paths, node.Raft(), node.Data()) {
		files = append(files, overwrite.File{Role: "--as or --data", Path: path, Tree: true})
	}
	return files
}

// Open returns a client for the cluster. The caller must close it.
func (f *Flags) Open() (*caller.Caller, error) { return f.OpenWith(false) }

// OpenWith is like Open. If waitOnOverload is true, the client waits while the cluster is overloaded.
func (f *Flags) OpenWith(waitOnOverload bool) (*caller.Caller, error) {
	with, err := f.Options()
	if err != nil {
		return nil, err
	}
	with.WaitOnOverload = waitOnOverload
	with.Retrying = f.noteRetry
	with.NotFollowed = f.noteRecovered
	with.NotStored = noteNotStored
	with.RetryFor = f.retryFor
	f.noteStoppedNode()
	ctx, stop := cli.SignalContext()
	defer stop()
	if f.As == "" {
		return f.callLocally(ctx, with)
	}
	c, err := caller.OpenRenewed(ctx, with)
	if errors.Is(err, datadir.ErrNotMember) {
		return nil, f.NotJoined()
	}
	return c, f.ExplainUnreachable(err)
}

// Options returns the settings for calling the cluster with the selected identity.
func (f *Flags) Options() (caller.Options, error) {
	if err := f.announce(); err != nil {
		return caller.Options{}, err
	}
	addresses, err := f.addresses()
	return caller.Options{
		Dir: f.IdentityDir(), Addresses: addresses, Disk: identity.OS, Now: time.Now, Rand: rand.Reader, Dial: Dial, StallLimit: f.StallLimit(),
	}, err
}

// StallLimit returns the limit of --timeout. Every call of a client from Open has this limit, unless its context sets another.
func (f *Flags) StallLimit() api.StallLimit {
	return api.StallLimit{After: max(f.Timeout, time.Nanosecond), Name: "--timeout"} // Zero would mean no limit.
}

// LongStallLimit returns the limit of calls that wait for other nodes. --timeout can only raise it.
func (f *Flags) LongStallLimit() api.StallLimit {
	limit := f.StallLimit().AtLeast(LongTimeout)
	limit.Name = cmp.Or(limit.Name, "a longer --timeout raises it")
	return limit
}

// WhileBusy returns a context whose calls wait for a busy cluster for one --timeout per job, because the cluster may
// admit a request only when it has proved some of the jobs before it.
func (f *Flags) WhileBusy(ctx context.Context, jobs int) context.Context {
	limit := f.StallLimit()
	limit.Busy = time.Duration(jobs) * f.Timeout
	return api.WithStallLimit(ctx, limit)
}

// addresses are those to call: the ones asked for, or what the node whose operator calls
// knows of the voters; none leaves it to the identity's directory.
func (f *Flags) addresses() ([]string, error) {
	asked, err := ParseAddresses("--api", f.API)
	if err != nil || len(asked) > 0 || f.As != "" {
		return asked, err
	}
	own, err := datadir.ReadMembership(identity.OS, datadir.OperatorDir(f.DataDir()))
	if err != nil {
		return nil, nil
	}
	if m, err := datadir.ReadMembership(identity.OS, f.DataDir()); err == nil {
		return append(own.Voters, m.Voters...), nil
	}
	return nil, nil
}

// ParseAddresses parses the addresses of a flag or its environment variable. It accepts a trailing
// newline, because the value may come from a file.
func ParseAddresses(flag string, list []string) (clean []string, err error) {
	for _, text := range list {
		if strings.TrimSpace(text) == "" {
			continue
		}
		a, err := hosts.Address(text, false)
		if err != nil {
			return nil, exit.UsageError(fmt.Errorf("%s: %w", flag, err))
		}
		clean = append(clean, a)
	}
	return clean, nil
}

// ShellArgs returns the flags that select the same identity, for use in a suggested command.
func (f *Flags) ShellArgs() string {
	to := ""
	if len(f.API) > 0 {
		to = " --api " + cli.ShellQuote(strings.Join(f.API, ","))
	}
	if f.As == "" {
		return to + " --data " + cli.ShellQuote(f.DataDir())
	}
	return to + " --as " + cli.ShellQuote(f.As)
}

// Call opens a client and runs do, until do returns or a signal arrives. --timeout limits the time for which each call
// or stream makes no progress, so a loop in do needs its own end.
func (f *Flags) Call(do func(context.Context, *caller.Caller) error) error {
	return f.CallUnbounded(func(ctx context.Context, to *caller.Caller) error {
		return do(api.WithStallLimit(ctx, f.StallLimit()), to)
	})
}

// CallLong is like Call, for calls that wait for other nodes. Such a call has LongStallLimit, but
// --timeout still limits its retries.
func (f *Flags) CallLong(do func(context.Context, *caller.Caller) error) error {
	return f.CallMany(func(ctx context.Context, to *caller.Caller) error {
		return do(api.WithStallLimit(ctx, f.LongStallLimit()), to)
	})
}

// CallMany is like CallUnbounded, but --timeout also limits the retries of streams and of calls with a longer limit.
func (f *Flags) CallMany(do func(context.Context, *caller.Caller) error) error {
	f.retryFor = f.Timeout
	return f.CallUnbounded(do)
}

// CallUnbounded is like Call, but its streams may stay silent for any time.
func (f *Flags) CallUnbounded(do func(context.Context, *caller.Caller) error) error {
	c, err := f.Open()
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, stop := cli.SignalContext()
	defer stop()
	return ContextError(ctx, f.ExplainUnreachable(do(ctx, c)))
}

// ContextError returns the interruption that cancelled ctx, if there was one, instead of the error
// that it caused.
func ContextError(ctx context.Context, err error) error {
	if err == nil || ctx.Err() == nil {
		return err
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return ctx.Err()
	}
	if known := cli.InterruptError(""); errors.As(err, &known) {
		return known
	}
	if errors.Is(err, api.ErrUncertain) {
		return cli.InterruptError("interrupted; the command may still take effect")
	}
	return cli.InterruptError("interrupted")
}

// Show prints a response: m as JSON with --json, and the formatted text otherwise.
func (f *Flags) Show(e *cli.Env, m proto.Message, format string, args ...any) error {
	if f.JSON {
		return output.WriteJSON(e.Out, output.ProtoJSON(m))
	}
	_, err := fmt.Fprintf(e.Out, format+"\n", args...)
	return err
}

// HealthTimeout returns the time after which a node that does not answer counts as unhealthy.
func HealthTimeout() time.Duration { return Stretched(5 * time.Second) }

// Stretch multiplies the time for which commands wait for a node, unless a flag sets that time. Only tests change it,
// because their nodes may share a busy machine.
var Stretch = 1

// Stretched applies Stretch to a limit.
func Stretched(limit time.Duration) time.Duration { return limit * time.Duration(Stretch) }

// ClusterStatus asks any node for the status of the cluster.
func ClusterStatus(ctx context.Context, c *caller.Caller) (*rppv1.StatusResponse, error) {
	resp, err := c.Cluster.Status(ctx, &rppv1.StatusRequest{})
	if err != nil {
		return nil, api.FromError(err)
	}
	return resp, nil
}
