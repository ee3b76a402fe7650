package serve

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/local"
	"rpp-node/cluster/process/rusage"
	"rpp-node/cluster/worker"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/buildinfo"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/devices"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/cmd/rpp-node/internal/webconsole"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/store/tempfile"
)

// DevCmd runs a cluster in one process.
type DevCmd struct {
	Voters  int    `help:"Number of voters, from 1 to 9. Default: 3." default:"3"`
	Workers int    `help:"Number of workers, from 0 to 16. Default: 2." default:"2"`
	Threads int    `help:"Number of threads for each device (proving process). Default: 0, which divides all CPU cores among the devices." default:"0"`
	Data    string `help:"Directory to store the cluster in, so that a later run continues with the same cluster. Default: a temporary directory that is deleted on exit." placeholder:"DIR" type:"path"`
	JSON    bool   `help:"Print the addresses and identity directories as JSON."`
}

func (c *DevCmd) Help() string {
	return "The cluster works as it would on separate machines, with certificates, encrypted gossip, on-disk stores " +
		"and device processes. It listens on free ports of the loopback interface, and runs until it receives " +
		"SIGTERM or SIGINT (Ctrl-C).\n\nWhile it runs, your other commands use it without any flag, unless you have an identity of " +
		"another cluster; see 'rpp-node identity'. They submit jobs as its validator, and administer it as its operator." +
		"\n\nExamples:\n  rpp-node dev\n  rpp-node dev --voters 1 --workers 1 --data " +
		"devcluster"
}

// devResult is what the command prints.
type devResult struct {
	Cluster   string    `json:"cluster"`
	Data      string    `json:"data" type:"path"`
	Nodes     []devNode `json:"nodes"`
	API       []string  `json:"api"`
	Operator  string    `json:"operator"`
	Validator string    `json:"validator"`
	Console   string    `json:"console"`
}

type devNode struct {
	Name string `json:"name"`
	API  string `json:"api"`
	HTTP string `json:"http"`
}

// LoopbackMbit is the speed that a cluster on one machine assumes between its workers, so that the network does not count
// against a split.
const LoopbackMbit = 100_000

// devCluster is the name of every development cluster.
const devCluster = "dev"

// devTenant is whose jobs the validator of 'rpp-node dev' submits.
const devTenant = "dev"

// devElection is the election timeout of 'rpp-node dev'. Its voters share one process and cannot fail alone, so a
// short timeout would only cause elections when the devices keep the machine busy.
const devElection = time.Second

func adaptToDev(_ string, k *config.Config) {
	k.Limits.SplitMbit = LoopbackMbit
	k.Advanced.Election = config.Duration(devElection)
}

func (c *DevCmd) Run(e *cli.Env) error {
	if c.Voters < 1 || c.Voters > 9 || c.Workers < 0 || c.Workers > 16 {
		return exit.UsageError(fmt.Errorf("--voters must be 1 to 9 (got %d), and --workers must be 0 to 16 (got %d)", c.Voters, c.Workers))
	}
	announcement := announceDev()
	defer announcement.withdraw()
	dir := c.Data
	if dir == "" {
		temporary, remove, err := tempfile.Dir("dev")
		if err != nil {
			return exit.StartUpError(err)
		}
		defer remove()
		dir = temporary
	}
	ctx, stop := cli.SignalContext()
	defer stop()
	o, err := LocalOptions(e, dir, devCluster, c.Voters, c.Workers, c.Threads)
	if err != nil {
		return err
	}
	// Healthy nodes warn about each other while they start, and log errors while they all stop at once.
	var level slog.LevelVar
	level.Set(slog.LevelError)
	o.Log = c.log(e, &level)
	o.Adapt = adaptToDev
	cluster, err := local.Start(ctx, o)
	if err != nil {
		return exit.StartUpError(err)
	}
	defer cluster.Close()
	level.Set(slog.LevelWarn)
	defer level.Set(slog.LevelError + 1)
	v, err := cluster.Validator(ctx, devTenant)
	if err != nil {
		return exit.StartUpError(err)
	}
	v.Close()
	if problem := awaitHealth(ctx, leaderStatus(cluster)); ctx.Err() != nil {
		return exit.StartUpError(ctx.Err())
	} else if problem != "" {
		_ = output.Line(e.Err, 0, "warning: the cluster is not healthy after %s: %s; see 'rpp-node status'", devHealthTimeout, problem)
	}
	address, end, err := webconsole.ServeLocal(ctx, e, dir, cluster.Addresses())
	if err != nil {
		return err
	}
	defer end()
	r := devResult{
		Cluster: devCluster, Data: dir, API: cluster.Addresses(), Operator: datadir.OperatorDir(filepath.Join(dir, "voter-1")), Validator: filepath.Join(dir, "validator-"+devTenant),
		Console: address,
	}
	for _, name := range cluster.Names() {
		n := cluster.Node(name)
		r.Nodes = append(r.Nodes, devNode{name, n.APIAddress(), n.HTTPAddress()})
	}
	announcement.ready(&r)
	defer announcement.withdraw() // Commands must not call a cluster that is shutting down.
	if err := c.print(e, &r, announcement.obstacle(&r)); err != nil {
		return err
	}
	return awaitEnd(ctx, cluster)
}

// log returns the nodes' log, which has the given level unless --log-level asks for more.
func (c *DevCmd) log(e *cli.Env, level slog.Leveler) func(string) *slog.Logger {
	return func(node string) *slog.Logger {
		if e.LogLevel != "off" {
			return nodeLog(e, config.Log{Level: e.LogLevel, Format: "text"}).With("node", node)
		}
		return slog.New(withoutRepeats(slog.NewTextHandler(e.Err, &slog.HandlerOptions{Level: level}))).With("node", node)
	}
}

func (c *DevCmd) print(e *cli.Env, r *devResult, obstacle string) error {
	if c.JSON {
		return output.WriteJSON(e.Out, r)
	}
	w := tabwriter.NewWriter(e.Out, 0, 0, 2, ' ', 0)
	for _, n := range r.Nodes {
		fmt.Fprintf(w, "%s\tAPI %s\tstatus http://%s/status/cluster\n", n.Name, n.API, n.HTTP)
	}
	fmt.Fprintln(w, "web console (the link works once):", r.Console)
	if err := w.Flush(); err != nil {
		return err
	}
	program, identity := cli.ShellQuote(programPath()), cli.ShellQuote(absolute(r.Validator))
	variables := fmt.Sprintf("RPP_AS=%s RPP_API=%s", identity, strings.Join(r.API, ","))
	next := fmt.Sprintf("  %[1]s circuits sample mine\n  %[1]s submit mine\n  %[1]s verify mine\n  %[1]s status\n", program)
	if obstacle == "" {
		_, err := fmt.Fprintf(e.Out, "for a Rust program: export %s\nthe cluster is running, and your commands use it; try:\n%s", variables, next)
		return err
	}
	if !remote.CrateVariableSuffices() {
		variables = "RPP_IDENTITY=" + identity + " " + variables
	}
	_, err := fmt.Fprintf(e.Out, "commands without --as do not use this cluster: %s\nthe operator's identity is in %s\n"+
		"the cluster is running; to use it from a shell or a Rust program:\n  export %s\n%s",
		plaintext.Screen(obstacle, output.MaxMessageBytes), absolute(r.Operator), variables, next)
	return err
}

// absolute returns a path that is valid in every working directory, if the current directory is known.
func absolute(path string) string {
	if whole, err := filepath.Abs(path); err == nil {
		return whole
	}
	return path
}

// programPath returns the name with which this program was started if that name is in PATH, and otherwise its absolute path.
func programPath() string {
	if name := os.Args[0]; filepath.Base(name) == name {
		return name
	}
	return absolute(os.Args[0])
}

// awaitEnd waits for a signal, or for a node that cannot go on.
func awaitEnd(ctx context.Context, c *local.Cluster) error {
	faulted := make(chan error, len(c.Names()))
	for _, name := range c.Names() {
		n := c.Node(name)
		go func() {
			select {
			case <-n.Faulted():
				if fault.Is(n.Fault(), fault.CodeRevoked) {
					return // on purpose: the others go on
				}
				faulted <- fmt.Errorf("%s cannot continue: %w", n.Name(), n.Fault())
			case <-ctx.Done():
			}
		}()
	}
	select {
	case err := <-faulted:
		return err
	case <-ctx.Done():
		return nil
	}
}

// LocalOptions returns the options for a cluster that runs in this process. Its devices are child
// processes of this program.
func LocalOptions(e *cli.Env, dir, name string, voters, workers, threadsEach int) (local.Options, error) {
	dev, err := cli.CPU(threadsEach)
	if err != nil {
		return local.Options{}, err
	}
	s := devices.Share{Threads: dev.Workers()}
	if threadsEach == 0 {
		s.Threads = max(s.Threads/max(workers, 1), 1)
	}
	// Nodes that come and go on purpose complain of each other; who wants to hear it says so.
	log := func(node string) *slog.Logger {
		if e.LogLevel == "off" {
			return slog.New(slog.DiscardHandler)
		}
		return nodeLog(e, config.Log{Level: e.LogLevel, Format: "text"}).With("node", node)
	}
	if limits := rusage.UnusualLimits(); limits != "" {
		fmt.Fprintln(e.Err, "warning: resource limits can stop the cluster or its jobs:", limits)
	}
	progress := terminal.NewNotes(e.Err)
	return local.Options{
		Dir: dir, Cluster: name, Voters: voters, Workers: workers, Version: buildinfo.Version, Build: buildinfo.ID(), Log: log,
		Device: func(ctx context.Context, node string, i int) (worker.Device, error) {
			return devices.Open(ctx, fmt.Sprintf("%s/%d", node, i), e.Device, s, log(node))
		},
		Reference: func(ctx context.Context) (worker.Device, error) {
			return devices.OpenReference(ctx, host.TotalMemory(), log("reference"))
		},
		MemoryBytes: host.TotalMemory(),
		Progress:    progress.Say,
	}, nil
}
