package serve

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/relaycost"
	"rpp-node/cmd/rpp-node/internal/buildinfo"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/devices"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// StartCmd runs a voter.
type StartCmd struct {
	runFlags
	Devices *int `help:"Number of CPU devices (proving processes) to run on this voter. Default: 0." placeholder:"N" signed:""`
}

func (c *StartCmd) Help() string {
	return "A voter stores the cluster's state, takes part in leader elections and verifies proofs. It runs until it " +
		"receives SIGTERM or SIGINT, and then lets its devices finish their running jobs. A second signal stops it" +
		" immediately.\n\nExamples:\n  rpp-node start --data a\n  rpp-node start --data b --name b --listen " +
		"127.0.0.1:7410 --join \"$(rpp-node tokens create voter --data a)\""
}

func (c *StartCmd) Run(e *cli.Env) error { return c.run(e, identity.Voter, c.Devices) }

// WorkerCmd runs a worker.
type WorkerCmd struct {
	runFlags
	Devices *int `help:"Number of CPU devices (proving processes) to run. Each device makes one proof at a time. Default: one for every 32 cores, 1 with --threads, or 0 if the worker uses a GPU." placeholder:"N" signed:""`
}

func (c *WorkerCmd) Help() string {
	return "A worker makes proofs for the cluster. It runs until it receives SIGTERM or SIGINT, and then lets its " +
		"devices finish their running jobs. A second signal stops it immediately.\n\nSIGUSR1 tells the worker that" +
		" its machine will soon be reclaimed, as happens to a spot instance. The worker then hands back the jobs " +
		"that it cannot finish in time. With --reclaim-signal TERM, SIGTERM has that meaning instead. See docs/operate/pools.md.\n\nExamples:\n  rpp-node worker --data w --name w --listen 127.0.0.1:7430 " +
		"--join \"$(rpp-node tokens create worker --data a)\"\n  rpp-node worker --data w --devices 2 " +
		"--threads 8 --memory 16GiB\n  rpp-node worker --data w --device cuda:0"
}

func (c *WorkerCmd) Run(e *cli.Env) error { return c.run(e, identity.Worker, c.Devices) }

// runFlags say how a node is run.
type runFlags struct {
	nodeFlags
	entranceFlags
	Join    string        `help:"Join token, used if the data directory does not belong to a cluster yet. A pool worker that the leader has removed also uses it to join again." env:"RPP_JOIN" placeholder:"TOKEN"`
	Threads *int          `help:"Number of threads for each device. Default: all CPU cores, divided among the devices." placeholder:"N"`
	Memory  cli.ByteSize  `help:"Memory limit of each device, such as 4GiB. Default: three quarters of the machine's memory, divided among the devices."`
	Drain   time.Duration `name:"drain-timeout" help:"How long to wait for running jobs to finish after a signal to stop. Default: 1m." default:"1m"`
	Signal  string        `name:"reclaim-signal" help:"Signal that announces that the machine will be reclaimed: USR1, USR2, HUP or TERM. Default: USR1." enum:"USR1,USR2,HUP,TERM" default:"USR1"`
	Notice  time.Duration `name:"reclaim-notice" help:"How long the machine keeps running after the reclaim signal. Default: 2m." default:"2m"`
	Removed uint8         `name:"removed-exit-code" help:"Exit code of a node that an operator has removed from its cluster. With a code of its own, a service manager can restart the node after every other failure. Default: 2." default:"2" env:"RPP_REMOVED_EXIT_CODE" placeholder:"N"`
	JSON    bool          `help:"Print the node's addresses as JSON."`
}

// configuration reads the configuration, and puts the flags for the devices over it.
func (f *runFlags) configuration(e *cli.Env, deviceCount *int) (config.Config, error) {
	k, err := f.load()
	if err != nil {
		return k, err
	}
	if deviceCount != nil {
		k.Devices.Count = *deviceCount
	}
	if f.Threads != nil {
		k.Devices.Threads = *f.Threads
	}
	if f.Memory != 0 {
		k.Devices.Memory = config.Bytes(f.Memory)
	}
	if err := k.Check(); err != nil {
		return k, err
	}
	err = devices.ChooseGPUs(&k.Devices, e.Device)
	return k, err
}

func (f *runFlags) run(e *cli.Env, role identity.Role, deviceCount *int) error {
	signals := listenForSignals(f.Signal)
	defer signals.stop()
	start := newSupervisor(e.Err, signals.end)
	var k config.Config
	start.begin("reading the configuration and the data directory", stallTimeout)
	err := start.run(func(ctx context.Context) (err error) {
		k, err = f.prepare(ctx, e, start, role, deviceCount)
		return err
	})
	for err == nil {
		err = runNode(e, k, f, signals, start)
		if !fault.Is(err, fault.CodeRetired) || f.Join == "" {
			break
		}
		fmt.Fprintf(e.Err, "%s; joining again\n", fault.Of(err).Message)
		start.begin("joining the cluster again", joinStallTimeout)
		err = start.run(func(ctx context.Context) error { return f.rejoin(ctx, k) })
	}
	if errors.As(err, new(stuckError)) {
		return exit.StartUpError(err)
	}
	if fault.Is(err, fault.CodeRevoked) && f.Removed != exit.Usage {
		return exit.WithStatus(err, int(f.Removed))
	}
	return err
}

// prepare joins the cluster if necessary, and returns the node's configuration.
func (f *runFlags) prepare(ctx context.Context, e *cli.Env, start *supervisor, role identity.Role, deviceCount *int) (config.Config, error) {
	load := func() (config.Config, error) { return f.configuration(e, deviceCount) }
	if err := f.belong(ctx, e, start, role, load); err != nil {
		return config.Config{}, err
	}
	k, err := load() // A node that has just joined has a new file.
	if err != nil {
		return k, err
	}
	if lacks := f.lacks(k); lacks != "" {
		fmt.Fprintln(e.Err, "warning:", lacks)
	}
	for _, warning := range append(sizeWarnings(k.Store), f.unapplied(k)...) {
		fmt.Fprintln(e.Err, "warning:", warning)
	}
	return k, nil
}

// rejoin has a pool worker that the leader retired join again with its token.
func (f *runFlags) rejoin(ctx context.Context, k config.Config) error {
	m, err := datadir.ReadMembership(identity.OS, k.Node.Data)
	if err != nil {
		return err
	}
	t, err := readToken(f.Join)
	if err != nil {
		return err
	}
	peers, err := f.entrances()
	if err != nil {
		return err
	}
	_, chosen := chosenAddress(k.Node.Data)
	_, err = f.joinAs(ctx, t, chosen, bootstrap.Joining{
		Data: k.Node.Data, Name: m.Name, Peers: peers, Again: true,
		APIAddress: advertised(k.Listen.API, k.Listen.AdvertiseAPI), GossipAddress: advertised(k.Listen.Gossip, k.Listen.AdvertiseGossip),
	})
	return err
}

// belong makes sure that the data directory is that of a node of the role, joining if it is
// nobody's yet.
func (f *runFlags) belong(ctx context.Context, e *cli.Env, start *supervisor, role identity.Role, load func() (config.Config, error)) error {
	k, err := load()
	if err != nil {
		return err
	}
	m, err := datadir.ReadMembership(identity.OS, k.Node.Data)
	switch {
	case errors.Is(err, datadir.ErrNotMember) && f.Join != "":
		t, err := readToken(f.Join)
		if err != nil {
			return err
		}
		if t.Role != role {
			return exit.UsageError(fmt.Errorf("--join: the token is for %s, but this command runs %s", t.Role.One(), role.One()))
		}
		peers, err := f.entrances()
		if err != nil {
			return err
		}
		start.begin("joining the cluster", joinStallTimeout)
		_, err = f.joinNode(ctx, t, load, peers)
		return err
	case errors.Is(err, datadir.ErrNotMember) && interrupted(k.Node.Data):
		return fmt.Errorf("%s: 'rpp-node init' or 'join' was interrupted: run it again: %w", k.Node.Data, err)
	case err != nil:
		return fmt.Errorf("%s: %w", k.Node.Data, err)
	case m.Role != role.String():
		return exit.UsageError(fmt.Errorf("%s has the role %s in cluster %s, but this command runs a %s", k.Node.Data, m.Role, m.Cluster, role))
	case f.Join != "":
		// A service's command line has it for good, so one that has been used is no mistake.
		if t, err := readToken(f.Join); err == nil && t.Cluster != m.Cluster {
			return exit.UsageError(fmt.Errorf("--join: the token is for cluster %s, but %s belongs to cluster %s: name another directory with --data", t.Cluster, k.Node.Data, m.Cluster))
		}
		fmt.Fprintf(e.Err, "--join is ignored: %s is already node %s of cluster %s; to join as another node, name a new directory with --data\n", k.Node.Data, m.Name, m.Cluster)
	}
	return nil
}

// nodeAddresses is what a node that runs prints.
type nodeAddresses struct {
	Node    string `json:"node"`
	Role    string `json:"role"`
	Cluster string `json:"cluster"`
	ID      string `json:"id"`
	API     string `json:"api"`
	Gossip  string `json:"gossip"`
	HTTP    string `json:"http"`
	PID     int    `json:"pid"`
}

// runNode runs a node until a signal or a fault ends it.
func runNode(e *cli.Env, k config.Config, f *runFlags, signals *signals, start *supervisor) error {
	peers, err := remote.ParseAddresses("--peers", f.Peers)
	if err != nil {
		return err
	}
	var n *node.Node
	start.begin("reading the data directory", stallTimeout)
	err = start.run(func(ctx context.Context) (err error) {
		n, err = openNode(ctx, e, start, k, f.omittedKeys(), peers)
		return err
	})
	if errors.Is(err, errAborted) { // This is a clean stop, unlike an interrupted join.
		fmt.Fprintln(e.Err, err)
		return nil
	}
	if err != nil {
		return err
	}
	m := n.Membership()
	a := nodeAddresses{
		Node: n.Name(), Role: m.Role, Cluster: m.Cluster, ID: n.ID().String(), API: n.APIAddress(), Gossip: n.GossipAddress(), HTTP: n.HTTPAddress(), PID: os.Getpid(),
	}
	if f.JSON {
		err = output.WriteJSON(e.Out, &a)
	} else {
		_, err = fmt.Fprintf(e.Out, "%s (%s of cluster %s) runs: API %s, gossip %s, status http://%s/status/node\n", a.Node, a.Role, a.Cluster, a.API, a.Gossip, a.HTTP)
	}
	if err != nil {
		e.Log.Warn("cannot write the node's addresses to standard output", "error", err) // it serves all the same
	}
	cause := signals.await(e, n, f)
	var end chan os.Signal
	if cause != nil { // Otherwise await is still listening for a second signal.
		end = signals.end
	}
	return errors.Join(cause, closeNode(newSupervisor(e.Err, end), n, time.Duration(k.Advanced.Election)))
}

// closeNode stops a node. Its error never counts as an aborted or failed start.
func closeNode(stop *supervisor, n *node.Node, election time.Duration) error {
	stop.begin("shutting down", stallTimeout+raftStopFactor*election)
	err := stop.run(func(context.Context) error { return n.Close() })
	if errors.Is(err, errAborted) || errors.As(err, new(stuckError)) {
		return errors.New(err.Error())
	}
	return err
}

// raftStopFactor is how many election timeouts Raft may need to stop.
const raftStopFactor = 5

// openNode starts a node.
func openNode(ctx context.Context, e *cli.Env, start *supervisor, k config.Config, omittedKeys, peers []string) (*node.Node, error) {
	cli.DefaultGCPercent(100) // A node makes no proofs itself.
	host.LimitGarbage()
	m, err := datadir.ReadMembership(identity.OS, k.Node.Data)
	if err != nil {
		return nil, err
	}
	if err := host.CheckNotRunning(k.Node.Data); err != nil {
		return nil, exit.StartUpError(err)
	}
	log := nodeLog(e, k.Log).With("node", m.Name)
	start.begin("looking for GPUs", gpuStallTimeout)
	gpuInfos, about := devices.NodeGPUs(k.Devices, log)
	s := devices.Shares(k.Devices, m.Role == identity.Worker.String(), len(gpuInfos))
	s.Keys = int64(k.Store.KeyCache)
	layout := devices.NewLayout(m.Name, e.CPUDevice(), s, gpuInfos, k.Devices.GPUSlots)
	for i := range gpuInfos {
		about.Devices[i].Name = layout.Name(s.Count + i)
	}
	n, err := node.Open(ctx, node.Config{
		Config: k, Version: buildinfo.Version, Build: buildinfo.ID(), Log: log, Now: time.Now, Rand: rand.Reader, Disk: identity.OS,
		Starting: func(step string) { start.begin(step, stallTimeout) }, Progress: start.noteProgress,
		Listen: hosts.Listen, Dial: transport.TCP, OmittedKeys: omittedKeys,
		Device:           func(ctx context.Context, i int) (worker.Device, error) { return layout.Open(ctx, i, log) },
		MeasureRelayTime: func() (float64, error) { return relaycost.Measure(time.Now) },
		Reference: func(ctx context.Context) (worker.Device, error) {
			return devices.OpenReference(ctx, host.TotalMemory(), log)
		},
		MemoryBytes: host.TotalMemory(), LiveBytes: host.LiveHeapBytes,
		Devices: layout.Count(), GPUs: about, Peers: peers,
	})
	if err != nil {
		return nil, exit.StartUpError(err)
	}
	return n, nil
}

// nodeLog is a node's structured log.
func nodeLog(e *cli.Env, l config.Log) *slog.Logger {
	var level slog.Level
	if err := level.UnmarshalText([]byte(l.Level)); err != nil {
		level = slog.LevelInfo // Check has seen it
	}
	if e.LogLevel == "debug" {
		level = slog.LevelDebug
	}
	o := &slog.HandlerOptions{Level: level}
	if l.Format == "json" {
		return slog.New(withoutRepeats(slog.NewJSONHandler(e.Err, o)))
	}
	return slog.New(withoutRepeats(slog.NewTextHandler(e.Err, o)))
}
