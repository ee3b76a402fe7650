// Command rpp-node is the one binary of the project: it runs the nodes of a cluster, calls
// them, and proves and verifies by itself; see README.md for what is there.
package main

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime/debug"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/prover/gpu"
	"rpp-node/prover/memory"
	"rpp-node/prover/plaintext"
)

// cli is the table of contents of the command line.
type cli struct {
	LogLevel string `name:"log-level" enum:"off,info,debug" default:"off" env:"RPP_LOG_LEVEL" help:"Structured log on standard error: off, info or debug. Lines of prover and verifier have target=plonky3."`

	ShowVersion versionFlag `name:"version" help:"Print version and device, as 'rpp-node version' does."`

	Device string `name:"device" default:"cpu" help:"Kernels to run: cpu (the fastest here, or what RPP_KERNELS names: avx512, avx2, neon, portable), cpu-avx512, cpu-avx2, cpu-neon, cpu-portable, or a GPU: cuda, opencl, cuda:1. None changes a byte."`

	Init   initCmd   `cmd:"" group:"run" help:"Found a cluster: make the data directory of its first voter."`
	Join   joinCmd   `cmd:"" group:"run" help:"Join a cluster with a token, as a node or as a person."`
	Start  startCmd  `cmd:"" group:"run" help:"Run a voter."`
	Worker workerCmd `cmd:"" group:"run" help:"Run a worker."`
	Dev    devCmd    `cmd:"" group:"run" help:"Run voters and workers in one process on loopback."`

	Console   consoleCmd   `cmd:"" group:"operate" help:"Open the cluster in a browser, with your rights."`
	Renew     renewCmd     `cmd:"" group:"operate" help:"Renew a person's certificate."`
	Cluster   clusterCmd   `cmd:"" group:"operate" help:"Operate a cluster: status, tokens, members, backups, quarantine."`
	Validator validatorCmd `cmd:"" group:"use" help:"Have a cluster make proofs, and ask how it is."`
	Preflight preflightCmd `cmd:"" group:"operate" help:"Check what a node needs before it is started."`
	Audit     auditCmd     `cmd:"" group:"operate" help:"Show, export and check a node's audit log."`
	Incident  incidentCmd  `cmd:"" group:"operate" help:"Contain what went wrong: freeze a family, verify its proofs again."`
	Evidence  evidenceCmd  `cmd:"" group:"operate" help:"Pack what shows how a cluster is, signed; check such a bundle."`
	Diag      diagCmd      `cmd:"" group:"operate" help:"Look for the cause of what is slow."`
	Capacity  capacityCmd  `cmd:"" group:"operate" help:"Plan a fleet: what devices do, what more of them would bring, which to have."`
	Recover   recoverCmd   `cmd:"" group:"operate" help:"Bring a cluster back that has lost every voter, from a backup and the sealed root."`
	Root      rootCmd      `cmd:"" group:"operate" help:"Use the sealed root: look at it, sign issuers anew, replace it."`

	Demo     demoCmd     `cmd:"" group:"local" help:"Prove and verify a sample of every family, from nothing but a seed."`
	Prove    proveCmd    `cmd:"" group:"local" help:"Prove a witness of a built-in family, or the traces of your own circuit."`
	Verify   verifyCmd   `cmd:"" group:"local" help:"Verify a proof file, offline."`
	Witness  witnessCmd  `cmd:"" group:"local" help:"Make and check witnesses."`
	Circuits circuitsCmd `cmd:"" group:"local" help:"List, export and inspect circuits."`
	Keys     keysCmd     `cmd:"" group:"local" help:"Derive, list, show, verify and clean keys."`
	Interop  interopCmd  `cmd:"" group:"local" help:"Prove and verify rpp-circuit-1 files, ours or upstream's."`
	Pipe     pipeCmd     `cmd:"" group:"local" help:"Prove for the program that starts this command: the engine behind the Rust crate."`
	Bench    benchCmd    `cmd:"" group:"local" help:"Measure the prover on a benchmark circuit."`
	GPU      gpuCmd      `cmd:"" group:"local" name:"gpu" help:"List and check the GPUs of this machine."`
	Version  versionCmd  `cmd:"" group:"about" help:"Print version, features and devices."`

	Help       helpCmd       `cmd:"" group:"about" help:"Show what a command does, and how it is called."`
	Completion completionCmd `cmd:"" group:"about" help:"Print what makes a shell complete commands, flags and files."`
	Man        manCmd        `cmd:"" group:"about" help:"Print or write manual pages."`

	Complete    completeCmd    `cmd:"" hidden:"" help:"Print what may stand in place of the last word; for the scripts of 'completion'."`
	Participant participantCmd `cmd:"" hidden:"" help:"Take part in the proofs of another process; speaks on standard input and output."`
	ServeDevice serveDeviceCmd `cmd:"" name:"device" hidden:"" help:"Own one device of a worker; speaks on standard input and output."`
}

// env is what commands see of the world.
type env struct {
	out, err io.Writer
	log      *slog.Logger // of prover and verifier
	device   string       // --device, for device processes
	gpu      *gpu.Device  // what it names, if that is open
	logLevel string       // --log-level
}

// gcPercent keeps the Go heap near what is live, a few MiB. The large buffers of a proof
// lie outside of it (prover/memory), so that a collection takes half a millisecond.
const gcPercent = 20

func main() {

	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
	memory.UseClock(time.Now)
	os.Exit(run(os.Args[1:], &env{out: os.Stdout, err: os.Stderr}))
}

// newParser makes the parser of a command line; exit is told the code that help ends with.
func newParser(c *cli, e *env, exit func(int)) (*kong.Kong, error) {
	return kong.New(c, append(typed(),
		kong.Name("rpp-node"),
		kong.Description("A distributed Plonky3 proving cluster. Proofs are succinct, not hiding.\n\nExit codes: 0 ok, 1 proof or check rejected, 2 usage or configuration, 3 start-up, 4 runtime."),
		kong.Writers(e.out, e.err),
		kong.Exit(exit),
		kong.Bind(e),
		kong.ConfigureHelp(helpOptions),
		commandGroups,
	)...)
}

// forgetOtherCommands leaves them to the collector: their flags and help take a megabyte, which
// would be part of every proof's peak.
func forgetOtherCommands(ctx *kong.Context) {
	for n := ctx.Selected(); n != nil && n.Parent != nil; n = n.Parent {
		n.Parent.Children = []*kong.Node{n}
	}
}

// run executes one command line and returns its exit code.
func run(args []string, e *env) int {
	var c cli
	code := -1
	parser, err := newParser(&c, e, func(n int) { code = n })
	if err != nil {
		fmt.Fprintln(e.err, "rpp-node:", err)
		return exitStartUp
	}
	ctx, err := parser.Parse(args)
	if code >= 0 { // help was asked for and has been printed
		return code
	}
	if err == nil {
		err = e.prepareOutputs(ctx)
	}
	if err != nil {
		if !helpForGroup(e, err) {
			e.fail("E200-usage", suggestCommand(err))
		}
		return exitUsage
	}
	e.log, e.device, e.logLevel = newLog(e.err, c.LogLevel), c.Device, c.LogLevel
	err = useDevice(c.Device)
	if _, backends := features(buildTags()); len(backends) == 0 && needsBackend(ctx.Command()) {
		err = errNoBackend
	}
	if err == nil {
		err = e.openGPU(ctx.Command())
	}
	if e.gpu != nil {
		defer e.gpu.Close()
	}
	if needsBackend(ctx.Command()) {
		forgetOtherCommands(ctx)
	}
	if err == nil {
		err = ctx.Run()
	}
	if err != nil {
		var status exitStatus
		if errors.As(err, &status) {
			return int(status)
		}
		logFailure(e.log, ctx.Command(), err)
		code, exit := classify(err)
		e.fail(code, err)
		return exit
	}
	return exitOK
}

// messageMax bounds what an error says: it may repeat what was typed, or a file.
const messageMax = 4 << 10

// fail says why a command has failed.
func (e *env) fail(code string, err error) {
	fmt.Fprintf(e.err, "rpp-node: %s: %s\n", code, plaintext.Screen(explain(err), messageMax))
}

// prepareOutputs looks whether outputs can be written. If one goes to standard output, what
// the command says goes to standard error.
func (e *env) prepareOutputs(ctx *kong.Context) error {
	for _, f := range ctx.Flags() {
		name, ok := f.Target.Interface().(string)
		if f.Tag.Type != "output" || !ok || name == "" {
			continue
		}
		if err := e.prepareOutput(name); err != nil {
			return fmt.Errorf("--%s: %w", f.Name, err)
		}
	}
	return nil
}

func (e *env) prepareOutput(name string) error {
	if fd, ok := descriptor(name); ok && fd == standardOutput {
		e.out = e.err
	}
	return checkOutput(name)
}
