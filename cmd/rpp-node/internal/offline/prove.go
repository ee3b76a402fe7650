package offline

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/internal/gpus"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/keycmd"
	"rpp-node/cmd/rpp-node/internal/memorylimit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/interop"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
)

// ProveCmd proves a witness of a family, or the traces of a user's own circuit.
type ProveCmd struct {
	Name string `arg:"" optional:"" type:"path" help:"What to prove: a NAME, which stands for NAME.circuit, NAME.statement and NAME.traces, or a witness file of a built-in family."`

	Family   string       `help:"Circuit family of the witness; see 'rpp-node circuits list'. Default: the family named in the witness file."`
	Witness  string       `help:"Witness file (the input of the proof), JSON or binary. Required unless the argument or --circuit is given." type:"path"`
	Out      string       `short:"o" help:"Proof file to write. Default: NAME.proof. Required without the argument." type:"output" replaces:"proof"`
	Upstream string       `name:"upstream-out" help:"Also write the proof to this file in Plonky3's own encoding. The instance, which 'interop verify' needs, is written to the same path with the suffix .instance.json." type:"output" replaces:"proof"`
	Bare     bool         `help:"Write only the proof, in Plonky3's encoding, without the names and the statement that a proof file has. A proof of your own circuit is always written in this way."`
	Profile  string       `help:"Profile (set of proof parameters): production, production-fast, or the development profiles fast and bench. Default: production." default:"production"`
	Hash     string       `help:"Hash function for the Merkle trees and the transcript: poseidon2 or keccak. Default: poseidon2." default:"poseidon2"`
	ChainID  uint64       `name:"chain-id" help:"ID of the chain that the proof is bound to. Default: 0, which is for development." default:"0"`
	Keys     string       `help:"Directory with stored proving and verifying keys. Default: derive the keys from the circuit." env:"RPP_KEYS" type:"path"`
	Floor    *float64     `name:"security-floor" placeholder:"100" help:"Minimum proven bits of security; a weaker proof is refused. Default: 100, or no minimum if --profile names a development profile (fast or bench)."`
	Threads  int          `help:"Number of threads to use. Default: 0, which uses all CPU cores." default:"0"`
	Shards   int          `name:"log-shards" help:"Base-2 logarithm of the number of shards (row ranges) into which the proving work is divided. Default: 0, which is one shard." default:"0"`
	Memory   cli.ByteSize `name:"memory-limit" help:"Keep the memory below this size, such as 300MiB. The command switches to --frugal if that is necessary, and refuses a proof that still does not fit. Default: no limit."`
	Frugal   bool         `help:"Use less memory but more time, by recomputing rows instead of storing them. Overrides --log-shards."`
	JSON     bool         `help:"Print the result as JSON."`
	Verbose  bool         `help:"Also show the time of each stage, the protocol and the table of soundness bounds."`

	Participants int `help:"Number of processes that compute each proof together, ideally a power of two. Each process uses --threads threads; without --threads, they share the CPU cores. Default: 1." default:"1"`

	Circuit   string `help:"Definition file of your own circuit, to prove instead of a built-in family. The output is a bare Plonky3 proof. No minimum security applies unless you pass --security-floor." type:"path"`
	Statement string `help:"With --circuit: the statement file, which contains the public values and the table heights." type:"path"`
	Traces    string `help:"With --circuit: the traces file, which contains the values of the circuit's tables." type:"path"`
	SeedFile  string `name:"seed-file" help:"With a hiding --circuit: a file with the seed of the masks, as 32 raw bytes or 64 hexadecimal digits. The same seed and inputs give the same proof. The seed must be random, and as secret as the witness. Default: a new seed from the operating system for each proof." type:"path"`

	cli.WeaknessFlags
	cli.ProfileFlags
}

// ExpandArgument sets the flags that the argument stands for.
func (c *ProveCmd) ExpandArgument(ctx *kong.Context) error {
	if c.Name == "" {
		return nil
	}
	stem, err := ExpandInput(ctx, c.Name)
	if stem != "" {
		cli.DefaultFlag(ctx, "out", stem+".proof")
	}
	return err
}

// DeclareFiles adds the instance file of --upstream-out.
func (c *ProveCmd) DeclareFiles(f *overwrite.Files) {
	if c.Upstream != "" {
		f.Outputs = append(f.Outputs, upstreamInstance(c.Upstream))
	}
}

func upstreamInstance(proof string) overwrite.File {
	return overwrite.File{Role: "--upstream-out", Path: proof + ".instance.json", Kind: fileio.Kinds["instance"]}
}

func (c *ProveCmd) Help() string {
	return "With --circuit and without --device, the environment variable RPP_GPU may name a GPU. The CPU proves a circuit " +
		"that the GPU does not support.\n\nExamples:\n" +
		"  rpp-node circuits sample mine\n" +
		"  rpp-node prove mine\n" +
		"  rpp-node witness sample --family pruning --seed 1 -o block.json\n" +
		"  rpp-node prove block.json\n" +
		"  rpp-node prove block.json --profile fast -o quick.proof\n" +
		"  rpp-node prove block.json --participants 2 -o same.proof\n" +
		"  rpp-node prove block.json --device cuda -o same.proof\n" +
		"  rpp-node prove --circuit mine.circuit --statement mine.statement --traces mine.traces -o mine.proof"
}

// ErrNoInput is the error of a command that is not told what to prove.
var ErrNoInput = exit.UsageError(errors.New("nothing to prove: give the NAME of your circuit's files or a witness file as the argument, or use --circuit or --witness"))

// proveResult is what the command prints.
type proveResult struct {
	Family      string             `json:"family"`
	Variant     string             `json:"variant"`
	Version     uint32             `json:"version"` // of the circuit
	Profile     string             `json:"profile"`
	Hash        string             `json:"hash"`
	ChainID     uint64             `json:"chain_id"`
	Device      string             `json:"device"`
	Fingerprint string             `json:"fingerprint"`
	ProofBytes  int                `json:"proof_bytes"`
	FileBytes   int                `json:"file_bytes"`
	ProveMS     float64            `json:"prove_ms"`
	Stages      map[string]float64 `json:"stages_ms"`
	PeakBytes   int64              `json:"peak_memory_bytes"`
	Frugal      bool               `json:"frugal"`
	Pages       string             `json:"pages"`
	Soundness   soundness.Report   `json:"soundness"`
	Helpers     []ParticipantStats `json:"helpers,omitempty"`
	GPU         *gpu.Usage         `json:"gpu,omitempty"`
}

// ProofJob is one proof to make.
type ProofJob struct {
	Input   *family.Prepared
	Profile soundness.Profile
	Hash    merkle.Kind
	chainID uint64
	keys    string
	Floor   float64
	shards  int
	memory  cli.ByteSize
	frugal  bool
	helpers []*split.Peer
	Dev     *device.CPU
	gpu     shard.Accelerator
	on      string // the name of either
	Show    io.Writer
	notes   io.Writer // for the reason of a slower plan, which is printed even if Show is nil
	Brief   bool      // whether Show gets only the progress line and warnings
	Log     *slog.Logger
}

// proved is a proof just made.
type proved struct {
	*engine.Made
	sys   *system.System
	mode  engine.Mode
	Took  float64
	Watch *Stages
}

// Run makes the keys and proves.
func (j *ProofJob) Run() (*proved, error) {
	watch := NewStages(j.Show, j.Input.Variant.Family)
	watch.log, watch.Brief = j.Log, j.Brief
	if j.Show != nil && !j.Brief {
		fmt.Fprintf(j.Show, "%s/%s: %s profile, %s tree, on %s; deriving its key\n", j.Input.Variant.Family, j.Input.Variant.Name, j.Profile.Name, j.Hash, cmp.Or(j.on, j.Dev.Name()))
	}
	defer watch.run()()
	vk, pk, err := keycmd.ProvingKey(j.Input.Variant, j.Profile, j.Hash, j.chainID, j.keys, j.Dev)
	if err != nil {
		return nil, err
	}
	mode, limit, err := j.chooseMode(pk.Sys)
	if err != nil {
		return nil, err
	}
	o := engine.Options{Device: j.Dev, Plan: shard.DefaultPlan(), MemoryLimit: limit, Begin: watch.Begin, Frugal: mode.Frugal}
	o.Plan.LogShards = j.shards
	if mode.GPU {
		o.Accelerator = j.gpu
	}
	made, err := j.Input.Prove(&family.Keys{VK: vk, PK: pk, Floor: j.Floor, Checked: j.warn}, j.chainID, o, j.helpers...)
	if err != nil {
		return nil, memorylimit.Explain(witnessError(lowerFloor(err)))
	}
	return &proved{Made: made, sys: pk.Sys, mode: mode, Took: watch.total(), Watch: watch}, nil
}

// chooseMode returns the mode that fits the memory, and the limit of the proof. A proof with helpers has no limit, and so no choice.
func (j *ProofJob) chooseMode(s *system.System) (_ engine.Mode, limit int64, _ error) {
	want := engine.Mode{Frugal: j.frugal, GPU: j.gpu != nil}
	if len(j.helpers) > 0 {
		return want, 0, nil
	}
	plans := family.DimensionsOf(s, j.Input.Variant, j.Dev.Workers()).Plans(want)
	plan, err := memorylimit.ChoosePlan(plans, j.memory, 0, cmp.Or(j.notes, j.Show))
	return plan.Mode, memorylimit.Effective(plan, j.memory), err
}

// warn says so if the proof to come is for development only.
func (j *ProofJob) warn(r soundness.Report) {
	if err := j.Profile.CheckFloor(r, soundness.DefaultFloor); err != nil && j.Show != nil {
		fmt.Fprintf(j.Show, "warning: for development only: %v\n", err)
	}
}

// Verify checks the proof that was just made.
func (p *proved) Verify() error {
	return verifier.VerifyBytes(p.sys, &verifier.Statement{LogHeights: p.File.LogHeights, Publics: p.File.Publics}, p.File.Proof, codec.MaxProofBytes)
}

func (c *ProveCmd) Run(e *cli.Env, ctx *kong.Context) error {
	if c.Circuit != "" {
		if err := c.checkCircuitFlags(ctx, e); err != nil {
			return err
		}
		return c.proveCircuit(e, ctx)
	}
	if c.Witness == "" && !cli.HasFlag(ctx, "statement") && !cli.HasFlag(ctx, "traces") {
		return ErrNoInput
	}
	if err := cmp.Or(cli.RefuseFlags(ctx, "this flag needs --circuit", "statement", "traces", "seed-file", "accept-weakness"), cli.RequireFlags(ctx, "witness", "out")); err != nil {
		return err
	}
	return c.proveFamily(e)
}

func (c *ProveCmd) proveFamily(e *cli.Env) error {
	profile, hash, err := cli.ProfileAndHash(c.Profile, c.Hash)
	if err != nil {
		return err
	}
	dev, err := ThreadsPerParticipant(c.Threads, c.Participants)
	if err != nil {
		return err
	}
	if c.Participants > 1 && (c.Memory != 0 || c.Frugal) {
		return exit.UsageError(errors.New("--participants: cannot be used with --memory-limit or --frugal, which apply only to a single process"))
	}
	if c.Frugal && e.GPU != nil {
		return cli.ErrFrugalGPU
	}
	in, err := LoadWitness(c.Family, c.Witness)
	if err != nil {
		return err
	}
	if e.GPU != nil { // before the stopwatch starts
		if err := gpus.CheckEarly(e.GPU, gpu.Scheme{Field: field.KoalaBear.Name(), Degree: profile.Degree, Hash: hash, BuiltIn: true}); err != nil {
			return err
		}
	}
	var others Participants
	defer others.Stop()
	if err := others.Start(c.Participants-1, in.Variant, c.Profile, c.Hash, c.ChainID, dev); err != nil {
		return err
	}
	show := e.Err
	if c.JSON {
		show = nil
	}
	job := ProofJob{
		Input: in, Profile: profile, Hash: hash, chainID: c.ChainID, keys: c.Keys, frugal: c.Frugal, helpers: others.All,
		Floor: SecurityFloor(c.Floor, c.Profile), shards: c.Shards, memory: c.Memory, Dev: dev, Show: show, notes: e.Err, Brief: !c.Verbose, Log: e.Log,
	}
	job.gpu, job.on = e.Prover(dev)
	p, err := job.Run()
	if err != nil {
		return err
	}
	if !p.mode.GPU {
		job.on = dev.Name()
	}
	v := in.Variant
	e.Log.Info("proved", "family", v.Family, "variant", v.Name, "profile", profile.Name, "hash", c.Hash, "chain_id", c.ChainID, "device", job.on,
		"fingerprint", fmt.Sprintf("%x", p.File.Fingerprint), "ms", p.Took, "bytes", len(p.File.Proof))
	b := p.File.Proof
	if !c.Bare {
		b = p.File.Encode()
	}
	if err := fileio.Write(c.Out, b); err != nil {
		return err
	}
	if c.Upstream != "" {
		if err := writeUpstream(c.Upstream, p); err != nil {
			return err
		}
	}
	r := proveResult{
		Family: v.Family, Variant: v.Name, Version: v.Version, Profile: profile.Name, Hash: c.Hash, ChainID: c.ChainID, Device: job.on,
		Fingerprint: fmt.Sprintf("%x", p.File.Fingerprint), ProofBytes: len(p.File.Proof), FileBytes: len(b),
		ProveMS: p.Took, Stages: p.Watch.Took, PeakBytes: host.PeakMemory(), Pages: memory.Pages(), Soundness: p.Report,
		Frugal: p.mode.Frugal, Helpers: others.Report(e.Err), GPU: e.GPUUsage(),
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	fmt.Fprintf(e.Out, "proved %s/%s in %.0f ms: %s\n", v.Family, v.Name, r.ProveMS, in.Witness.Summary())
	return printWritten(e.Out, c.Out, r.FileBytes, p.Report, c.Verbose)
}

// writeUpstream writes the bare proof and, beside it, its instance without traces: with
// the exported circuit they are all that upstream's verifier needs.
func writeUpstream(name string, p *proved) error {
	instance, err := interop.EncodeInstance(p.sys.Ext.Base, p.sys.Circuit.Name, &interop.Instance{LogHeights: p.File.LogHeights, Publics: p.File.Publics})
	if err != nil {
		return err
	}
	if err := fileio.Write(name+".instance.json", instance); err != nil {
		return err
	}
	return fileio.Write(name, p.File.Proof)
}
