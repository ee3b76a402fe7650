// Command rpp-node is the only program of the product. It runs the nodes of a cluster, calls
// their API, and proves and verifies on one machine. README.md introduces it.
//
// This package lists the commands, parses the command line and runs the selected command. The
// commands and their shared code are in the packages under internal. The tests here run the
// whole program.
package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/process/crash"
	"rpp-node/cmd/rpp-node/internal/admin"
	"rpp-node/cmd/rpp-node/internal/bench"
	"rpp-node/cmd/rpp-node/internal/buildinfo"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/demo"
	"rpp-node/cmd/rpp-node/internal/devices"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/help"
	"rpp-node/cmd/rpp-node/internal/incident"
	"rpp-node/cmd/rpp-node/internal/jobs"
	"rpp-node/cmd/rpp-node/internal/keycmd"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/pipe"
	"rpp-node/cmd/rpp-node/internal/planner"
	_ "rpp-node/cmd/rpp-node/internal/prefault"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/cmd/rpp-node/internal/serve"
	"rpp-node/cmd/rpp-node/internal/validator"
	"rpp-node/cmd/rpp-node/internal/webconsole"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/poseidon2"
)

//go:generate go run . keys manifest --update ../../docs/keys-manifest.json
//go:generate go run . man --markdown ../../docs/cli.md

// globalFlags are the flags of every command.
type globalFlags struct {
	LogLevel string `name:"log-level" enum:"off,info,debug" default:"off" env:"RPP_LOG_LEVEL" help:"Level of the structured log on standard error: off, info or debug. Default: off. Lines from the prover and the verifier have target=plonky3."`

	ShowVersion versionFlag `name:"version" help:"Print the version and the device, as 'rpp-node version' does."`

	Device string `name:"device" default:"cpu" help:"Hardware to compute on. Default: cpu, which uses the fastest instruction set of this CPU, or the set that RPP_KERNELS names (avx512, avx2, neon or portable). With AVX-512, a measurement chooses between two kernels for Poseidon2, unless RPP_KERNELS is avx512-float or avx512-integer. To choose a set here, use cpu-avx512, cpu-avx2, cpu-neon or cpu-portable. For a GPU, use cuda, opencl, a numbered GPU such as cuda:1, or a UUID that 'gpu list' shows. Every choice gives the same proof."`
}

// commands is the table of contents of the command line.
type commands struct {
	globalFlags

	Init      serve.InitCmd      `cmd:"" group:"run" help:"Create a cluster and the data directory of its first voter."`
	Join      serve.JoinCmd      `cmd:"" group:"run" help:"Join a cluster with a token, as a node or as a user."`
	Preflight serve.PreflightCmd `cmd:"" group:"run" help:"Check this machine before you start a node."`
	Start     serve.StartCmd     `cmd:"" group:"run" help:"Run a voter, which stores and schedules jobs."`
	Worker    serve.WorkerCmd    `cmd:"" group:"run" help:"Run a worker, which makes proofs."`
	Dev       serve.DevCmd       `cmd:"" group:"run" help:"Run a development cluster in one process on loopback."`

	Submit    jobs.SubmitCmd         `cmd:"" group:"use" help:"Have a cluster prove your circuit or a witness."`
	Jobs      jobs.Cmd               `cmd:"" group:"use" help:"List, show, watch, fetch, cancel and delete jobs."`
	Status    admin.ClusterStatusCmd `cmd:"" group:"use" help:"Show the health of a cluster."`
	Validator validator.Cmd          `cmd:"" group:"use" help:"Aggregate proofs; manage voting keys; check health."`
	Identity  admin.IdentityCmd      `cmd:"" group:"use" help:"Show or change the identity that commands use."`
	Renew     admin.RenewCmd         `cmd:"" group:"use" help:"Renew a user's certificate."`

	Cluster  admin.ClusterCmd      `cmd:"" group:"operate" help:"Manage members, settings, upgrades and backups."`
	Tenants  admin.TenantsCmd      `cmd:"" group:"operate" help:"List, limit and suspend tenants; report their usage."`
	Tokens   admin.TokensCmd       `cmd:"" group:"operate" help:"Create, list and revoke join tokens."`
	Console  webconsole.ConsoleCmd `cmd:"" group:"operate" help:"Open the cluster's web console in a browser."`
	Keys     keycmd.Cmd            `cmd:"" group:"operate" help:"Derive, list, verify and rotate the keys of circuits."`
	Capacity planner.Cmd           `cmd:"" group:"operate" help:"Report device use, forecast load and plan a fleet."`
	Root     admin.RootCmd         `cmd:"" group:"operate" help:"Show, use or replace the root certificate authority."`
	Recover  serve.RecoverCmd      `cmd:"" group:"operate" help:"Rebuild a cluster from a backup after losing its majority."`

	Diag     incident.DiagCmd     `cmd:"" group:"investigate" help:"Find out why proofs are slow."`
	Incident incident.Cmd         `cmd:"" group:"investigate" help:"Freeze a circuit family and verify its proofs again."`
	Audit    admin.AuditCmd       `cmd:"" group:"investigate" help:"Show, export and verify a node's audit log."`
	Evidence incident.EvidenceCmd `cmd:"" group:"investigate" help:"Collect or verify a signed archive of a cluster's state."`

	Demo      demo.Cmd             `cmd:"" group:"local" help:"Show a split proof and the recovery from crashes."`
	Prove     offline.ProveCmd     `cmd:"" group:"local" help:"Prove your circuit or a witness on this machine."`
	Aggregate offline.AggregateCmd `cmd:"" group:"local" help:"Turn any number of proofs into one proof."`
	Verify    offline.VerifyCmd    `cmd:"" group:"local" help:"Verify a proof file offline."`
	Witness   offline.WitnessCmd   `cmd:"" group:"local" help:"Create sample witnesses and check witnesses."`
	GPU       devices.GPUCmd       `cmd:"" group:"local" name:"gpu" help:"List and test the GPUs of this machine."`

	Circuits circuitsCmd `cmd:"" group:"develop" help:"Sample, inspect, register and list circuits."`
	Pipe     pipe.Cmd    `cmd:"" group:"develop" help:"Run the proving engine for the Rust crate."`
	Bench    bench.Cmd   `cmd:"" group:"develop" help:"Benchmark the prover."`

	Version    versionCmd         `cmd:"" group:"about" help:"Print the version, features and devices."`
	Help       helpCmd            `cmd:"" group:"about" help:"Show the help of a command."`
	Completion help.CompletionCmd `cmd:"" group:"about" help:"Print a shell completion script."`
	Man        help.ManCmd        `cmd:"" group:"about" help:"Print or write manual pages."`

	// Hidden commands need a group too, or the help gets an empty heading for them.
	Complete    help.CompleteCmd       `cmd:"" group:"about" hidden:"" help:"Print the completions of the last word. The scripts of 'completion' run this command."`
	Interop     offline.InteropCmd     `cmd:"" group:"about" hidden:"" help:"Prove and verify rpp-circuit-1 files."`
	Participant offline.ParticipantCmd `cmd:"" group:"about" hidden:"" help:"Compute shards for the proofs of another process, over standard input and output."`
	ServeDevice devices.ProcessCmd     `cmd:"" name:"device" group:"about" hidden:"" help:"Run one device of a worker, over standard input and output."`
}

// circuitsCmd has all commands about circuits: those that work on files, and those that call a cluster.
type circuitsCmd struct {
	List jobs.AllCircuitsCmd `cmd:"" help:"List your circuits in the cluster, and the built-in circuits."`
	offline.CircuitsCmd
	jobs.RegistrationCmds
	admin.CircuitSettingsCmds
}

func main() {
	crash.Protect()
	memory.UseClock(time.Now)
	poseidon2.UseClock(time.Now)
	os.Exit(run(os.Args[1:], &cli.Env{Out: os.Stdout, Err: os.Stderr, Exit: os.Exit}))
}

// newParser makes the parser of a grammar, which is usually a *commands; exit is told the code that help ends with.
func newParser(grammar any, e *cli.Env, exit func(int), more ...kong.Option) (*kong.Kong, error) {
	return kong.New(grammar, append(append(cli.Mappers(), more...),
		kong.Name("rpp-node"),
		kong.Description("A distributed cluster that makes Plonky3 proofs. The proofs of the built-in families are succinct, not hiding: "+
			"they are quick to verify, but may reveal information about their input data. A proof of your own circuit hides "+
			"that data if its configuration uses hiding FRI.\n\nExit codes: 0 success, 1 a proof or check was "+
			"rejected, 2 usage or configuration error, 3 start-up error, 4 runtime error."),
		kong.Writers(e.Out, e.Err),
		kong.Exit(exit),
		kong.Bind(e),
		kong.ConfigureHelp(helpOptions),
		kong.Help(printHelp),
		commandGroups,
		cli.Placeholders(),
	)...)
}

// newLineParser is newParser with only the top-level command that args begin with, because reading even the tags of the
// other commands would take a tenth of the start-up time. Commands that describe other commands get the whole tree.
func newLineParser(c *commands, args []string, e *cli.Env, exit func(int), more ...kong.Option) (*kong.Kong, error) {
	if len(args) == 0 || args[0] == "man" || args[0] == "complete" {
		return newParser(c, e, exit, more...)
	}
	for field, value := range reflect.ValueOf(c).Elem().Fields() {
		_, isCommand := field.Tag.Lookup("cmd")
		if isCommand && args[0] == cmp.Or(field.Tag.Get("name"), strings.ToLower(field.Name)) {
			only := kong.DynamicCommand(args[0], field.Tag.Get("help"), field.Tag.Get("group"), value.Addr().Interface(), string(field.Tag))
			return newParser(&c.globalFlags, e, exit, append(more, only)...)
		}
	}
	return newParser(c, e, exit, more...)
}

// forgetOtherCommands leaves them to the collector: their flags and help take a megabyte, which
// would be part of every proof's peak.
func forgetOtherCommands(ctx *kong.Context) {
	for n := ctx.Selected(); n != nil && n.Parent != nil; n = n.Parent {
		n.Parent.Children = []*kong.Node{n}
	}
}

// run executes one command line and returns its exit code.
func run(args []string, e *cli.Env) int {
	cli.NormaliseVariables()
	if isPlainPipe(args) {
		return conclude(e, "pipe", runPlainPipe(e))
	}
	var c commands
	code := -1
	parser, err := newLineParser(&c, args, e, func(n int) { code = n }, acceptEquivalents(args))
	if err != nil {
		fmt.Fprintln(e.Err, "rpp-node:", err)
		return exit.StartUp
	}
	ctx, err := parser.Parse(args)
	if code >= 0 { // help was asked for and has been printed
		return code
	}
	if longer := expandJobShorthand(err); longer != nil {
		return run(longer, e)
	}
	if err == nil {
		err = cli.ExpandArgument(ctx)
	}
	if err == nil {
		err = e.CheckFlagEffects(ctx)
	}
	if err == nil {
		remote.Select(ctx)
		err = e.PrepareOutputs(ctx)
	}
	if err != nil {
		if level := os.Getenv(cli.LogLevelVariable); level != "" && level == c.LogLevel && strings.HasPrefix(err.Error(), "--log-level") {
			err = fmt.Errorf("environment variable %s: %w", cli.LogLevelVariable, err)
		}
		if !helpForGroup(e, err) {
			e.Fail("E200-usage", suggest(explainArguments(err)))
		}
		return exit.Usage
	}
	cli.PaceCollector(ctx)
	err = c.apply(e, ctx.Command())
	if err == nil {
		err = e.OpenGPU(cli.CommandName(ctx.Selected()))
	}
	if e.GPU != nil {
		defer e.GPU.Close()
	}
	if buildinfo.NeedsBackend(ctx.Command()) {
		forgetOtherCommands(ctx)
	}
	if err == nil {
		err = e.Run(ctx)
	}
	return conclude(e, ctx.Command(), cli.NameFlag(ctx, err))
}

// apply carries the flags out for a command.
func (f globalFlags) apply(e *cli.Env, command string) error {
	e.Log, e.Device, e.LogLevel = cli.NewLogger(e.Err, f.LogLevel), f.Device, f.LogLevel
	if _, backends := buildinfo.Features(buildinfo.Tags()); len(backends) == 0 && buildinfo.NeedsBackend(command) {
		return buildinfo.ErrNoBackend
	}
	return cli.UseDevice(f.Device)
}

// conclude reports the error of a command, and returns the exit code.
func conclude(e *cli.Env, command string, err error) int {
	if err == nil {
		return exit.OK
	}
	if status, ok := errors.AsType[exit.Status](err); ok {
		return int(status)
	}
	cli.LogFailure(e.Log, command, err)
	code, exitCode := exit.Classify(err)
	e.Fail(code, err)
	return exitCode
}
