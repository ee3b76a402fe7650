package pipe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/api"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/internal/gpus"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/pipe/clusterjobs"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/cmd/rpp-node/internal/secrecy"
	"rpp-node/prover/gpu"
)

// Cmd is the command that starts the engine.
type Cmd struct {
	// Unlike other commands, this one ignores RPP_IDENTITY, so that traces leave the machine only on request.
	As         string   `help:"Directory of the identity whose cluster proves the jobs that the crate submits. The crate passes the value of RPP_AS. Default: no cluster." placeholder:"DIR" type:"path"`
	API        []string `name:"api" help:"With --as: API addresses of the nodes to call. Default: the addresses stored in the identity directory." env:"RPP_API" placeholder:"HOST:PORT,..."`
	MaxWorkers uint8    `env:"RPP_MAX_WORKERS" help:"Most workers of the cluster that may share one proof. Default: no limit." placeholder:"N"`

	cli.ProfileFlags
}

func (c *Cmd) Help() string {
	return "The Rust crate rpp-p3 starts 'rpp-node pipe' and communicates with it over a Unix socket on standard " +
		"input. You do not run this command yourself. It exits when that socket is closed. It proves on " +
		"the GPU that --device or the environment variable RPP_GPU names. RPP_CPUPROFILE and RPP_MEMPROFILE set the defaults of " +
		"--cpuprofile and --memprofile. RPP_ACCEPT_WEAKNESS has the names of accepted weaknesses, separated by commas. See " +
		"docs/use/rust.md.\n\nExamples:\n  RPP_NODE=/usr/local/bin/rpp-node cargo run --release\n  RPP_GPU=cuda cargo run --release\n  RPP_AS=me cargo run --release"
}

func (c *Cmd) Run(e *cli.Env, ctx *kong.Context) error { return c.Serve(e, e.CircuitGPU(ctx)) }

// Serve runs the engine, with the named GPU unless the name is empty.
func (c *Cmd) Serve(e *cli.Env, gpuName string) error {
	if err := secrecy.DisableCoreDumps(); err != nil {
		return err
	}
	// A terminal or a service manager sends these signals to the parent too. The parent decides whether its proofs go on.
	signal.Ignore(syscall.SIGINT, syscall.SIGHUP, syscall.SIGTERM)
	server := Server{
		LimitBytes: configuredLimit(e), Available: host.UsableMemory,
		Code: func(err error) string {
			code, _ := exit.Classify(err)
			return code
		},
	}
	server.AcceptWeaknesses = strings.Split(os.Getenv("RPP_ACCEPT_WEAKNESS"), ",")
	parent := os.Getppid()
	server.Orphaned = func() bool { return os.Getppid() != parent }
	server.AfterGreeting = func() {
		server.MemoryBytes = host.TotalMemory()
		if c.As != "" {
			server.Cluster = &clusterjobs.Cluster{Open: c.openCluster, MaxWorkers: uint32(c.MaxWorkers), AttachedBytes: server.attachedBudget()}
		} else if server.GPU != nil { // The client is exporting its first circuit meanwhile.
			server.GPU.startOpening()
		}
	}
	if gpuName != "" {
		server.GPU = NewGPU(func() (GPUDevice, error) { return gpus.Open(gpuName, host.AvailableMemory) })
		server.GPU.name = cmp.Or(gpu.Name(gpuName), gpuName)
		server.GPU.clientAge = parentAge()
		defer server.GPU.Close()
	}
	err := server.Serve(os.Stdin)
	if errors.Is(err, ErrNoSocket) {
		return exit.UsageError(err)
	}
	if errors.Is(err, errRestart) {
		fmt.Fprintln(e.Err, "rpp-node: note:", err)
		return nil
	}
	return err
}

func (c *Cmd) openCluster(ctx context.Context) (*caller.Caller, error) {
	options, err := (&remote.Flags{As: c.As, API: c.API}).Options()
	if err != nil {
		return nil, err
	}
	options.StallLimit = api.StallLimit{After: clusterjobs.OutageTimeout}
	to, err := caller.OpenForService(ctx, options)
	if errors.Is(err, datadir.ErrNotMember) {
		return nil, fmt.Errorf("%s: %w", c.As, identity.ErrNotJoined)
	}
	return to, err
}

// configuredLimit returns the limit that RPP_MEMORY_LIMIT sets, or 0. A wrong value is only a
// warning, because without an engine the crate would fall back to Plonky3, which needs more memory.
func configuredLimit(e *cli.Env) int64 {
	var limit cli.ByteSize
	if text := os.Getenv("RPP_MEMORY_LIMIT"); text != "" {
		if err := limit.UnmarshalText([]byte(text)); err != nil {
			fmt.Fprintf(e.Err, "rpp-node: warning: RPP_MEMORY_LIMIT is ignored: %v\n", err)
		}
	}
	return int64(limit)
}

// RunProfiled also takes the files of the profiles from the environment, because the crate writes the command line.
func (c *Cmd) RunProfiled(e *cli.Env, run func() error) error {
	c.CPUProfile = cmp.Or(c.CPUProfile, c.profileFile(e, "RPP_CPUPROFILE"))
	c.MemProfile = cmp.Or(c.MemProfile, c.profileFile(e, "RPP_MEMPROFILE"))
	if c.MemProfile != "" && c.MemProfile == c.CPUProfile {
		fmt.Fprintln(e.Err, "rpp-node: warning: both profiles name the same file, so only the CPU profile is written")
		c.MemProfile = ""
	}
	return c.ProfileFlags.RunProfiled(e, run)
}

// profileFile returns the file that a variable names, with the process ID in place of %p, or "" for no file. A wrong
// value is only a warning, because without an engine the crate would fall back to Plonky3.
func (c *Cmd) profileFile(e *cli.Env, variable string) string {
	name := strings.ReplaceAll(os.Getenv(variable), "%p", strconv.Itoa(os.Getpid()))
	if on, isSwitch := cli.Switch(name); name == "" || isSwitch && !on {
		return ""
	}
	out := overwrite.File{Role: "the profile", Path: name, Kind: fileio.Kinds["profile"]}
	if err := cmp.Or(fileio.CheckOutput(name), c.CheckExisting(out)); err != nil {
		fmt.Fprintf(e.Err, "rpp-node: warning: %s is ignored: %v\n", variable, err)
		return ""
	}
	return name
}
