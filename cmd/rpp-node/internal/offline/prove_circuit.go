package offline

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/process/crash"
	"rpp-node/cmd/internal/gpus"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/memorylimit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/secrecy"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/gpu"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit/custom"
)

// stageRead is the stage that reads the traces and makes the key.
const stageRead = "read"

// circuitProveResult is what 'prove --circuit' prints.
type circuitProveResult struct {
	Verdict    string             `json:"verdict"`
	Format     string             `json:"format"`
	Kind       string             `json:"kind"`
	Hash       string             `json:"hash"`
	Device     string             `json:"device"`
	ProofBytes int                `json:"proof_bytes"`
	ProveMS    float64            `json:"prove_ms"`
	Stages     map[string]float64 `json:"stages_ms"`
	PeakBytes  int64              `json:"peak_memory_bytes"`
	Soundness  soundness.Report   `json:"soundness"`
	Frugal     bool               `json:"frugal"`
	Hiding     *hidingResult      `json:"hiding,omitempty"`
	GPU        *gpu.Usage         `json:"gpu,omitempty"`
}

// checkCircuitFlags refuses a command line that mixes a user's circuit with a built-in family.
func (c *ProveCmd) checkCircuitFlags(ctx *kong.Context, e *cli.Env) error {
	if c.Frugal && e.GPU != nil {
		return cli.ErrFrugalGPU
	}
	return cmp.Or(
		cli.RefuseFlags(ctx, "this flag is for the built-in families and cannot be used with --circuit",
			"family", "witness", "upstream-out", "profile", "hash", "chain-id", "keys", "participants"),
		cli.RequireFlags(ctx, "statement", "traces", "out"))
}

// proveCircuit proves a statement about a user's own circuit.
func (c *ProveCmd) proveCircuit(e *cli.Env, ctx *kong.Context) error {
	dev, err := cli.CPU(c.Threads)
	if err != nil {
		return err
	}
	if err := secrecy.DisableCoreDumps(); err != nil {
		return err
	}
	secrecy.SilenceDumpSignals()
	s, accepted, err := readAccepting(c.Circuit, &c.WeaknessFlags)
	if err != nil {
		return err
	}
	st, err := ReadStatement(c.Statement, s)
	if err != nil {
		return err
	}
	if err := st.Weaknesses(weakness.Leaks &^ accepted).Refusal(); err != nil {
		return err
	}
	Warn(e.Err, st.Weaknesses(weakness.Unsound&^accepted))
	report, err := st.Soundness()
	if err == nil && c.Floor != nil {
		err = referToWarning(st.CheckFloor(*c.Floor), report.Warning)
	}
	if err != nil {
		return err
	}
	seed, err := c.seed(e, s)
	if err != nil {
		return err
	}
	if name := e.CircuitGPU(ctx); name != "" && e.GPU == nil && !c.Frugal { // the environment has named it
		if e.GPU, err = gpus.Open(name, host.AvailableMemory); err != nil {
			return fmt.Errorf("%s: %w", cli.GPUVariable, err)
		}
		defer e.GPU.Close()
	}
	plan, err := c.choosePlan(e, s, st, dev.Workers(), engine.AnyKey)
	if err != nil {
		return err
	}
	p := s.Scheme()
	if plan.GPU { // before the stopwatch starts
		if err := gpus.CheckEarly(e.GPU, gpus.SchemeOf(p)); err != nil {
			return err
		}
	}
	watch := NewStages(e.Err, "circuit")
	watch.log, watch.Brief = e.Log, !c.Verbose
	if c.JSON {
		watch.Out = nil
	}
	o, on := engine.Options{Plan: shard.DefaultPlan()}, dev.Name()
	o.Plan.LogShards = c.Shards
	if plan.GPU {
		o.Accelerator, on = e.Prover(dev)
	}
	proof, err := c.makeCircuitProof(s, st, accepted, seed, plan, dev, o, watch)
	if err != nil {
		return err
	}
	if err := fileio.Write(c.Out, proof); err != nil {
		return err
	}
	r := circuitProveResult{
		Verdict: "proved", Format: p.Format.String(), Kind: p.Kind.String(), Hash: p.Hash.String(), Device: on,
		ProofBytes: len(proof), ProveMS: watch.total(), Stages: watch.Took, PeakBytes: host.PeakMemory(), Soundness: report,
		Frugal: plan.Frugal, Hiding: describeHiding(s), GPU: e.GPUUsage(),
	}
	if r.GPU != nil && r.GPU.Declined != "" {
		r.Device = dev.Name()
		fmt.Fprintf(e.Err, "note: %s\n", engine.CPUFallbackNotice(r.GPU.Declined))
	}
	e.Log.Info("proved", "circuit", c.Circuit, "ms", r.ProveMS, "bytes", r.ProofBytes)
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	_ = output.Line(e.Out, 0, "proved %s in %.0f ms", c.Circuit, r.ProveMS)
	if c.Verbose {
		fmt.Fprintf(e.Out, "Protocol: %s\n", describeProtocol(s))
	}
	return printWritten(e.Out, c.Out, r.ProofBytes, report, c.Verbose)
}

// seed returns the seed of the masks. The prover ignores it for a circuit that does not hide.
func (c *ProveCmd) seed(e *cli.Env, s custom.Circuit) (*secrecy.Seed, error) {
	if c.SeedFile == "" {
		return secrecy.NewSeed(), nil
	}
	seed, err := secrecy.ReadSeed(c.SeedFile)
	if err != nil {
		return nil, fmt.Errorf("--seed-file: %w", err)
	}
	if !s.Scheme().Hides() {
		fmt.Fprintln(e.Err, "warning: --seed-file has no effect, because the circuit does not hide. The proof may reveal information about the witness.")
	}
	return seed, nil
}

// choosePlan chooses the mode and the kind of key. The prediction needs only the shapes, so a proof that is too large is
// refused before any work.
func (c *ProveCmd) choosePlan(e *cli.Env, s custom.Circuit, st custom.Statement, workers int, keys engine.KeyKind) (engine.ProvingPlan, error) {
	plans := st.Plans(workers, keys, engine.Mode{Frugal: c.Frugal, GPU: e.GPU != nil})
	return memorylimit.ChoosePlan(plans, c.Memory, s.ValuesBytes(), e.Err)
}

func (c *ProveCmd) makeCircuitProof(s custom.Circuit, st custom.Statement, accepted weakness.Set, seed *secrecy.Seed, plan engine.ProvingPlan, cpu *custom.CPU, o engine.Options, watch *Stages) (_ []byte, err error) {
	defer watch.run()()
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the prover failed: %s", crash.Redact(cause))
		}
	}()
	defer memory.Catch(&err)
	onStage, err := engine.Admit(plan.Footprint, memorylimit.Effective(plan, c.Memory), false)
	if err != nil {
		return nil, err
	}
	file, err := fileio.OpenSized(c.Traces, TracesFormat(st))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	watch.Begin(stageRead)
	source := definition.TraceFile{Data: file, Size: file.Size}
	if err := st.CheckTraces(source); err != nil { // before the work of the key
		return nil, fmt.Errorf("%s: %w", c.Traces, err)
	}
	key, err := s.NewKey(plan.Key, cpu)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.Circuit, err)
	}
	defer key.Release()
	o.Device, o.Accepted = cpu, accepted
	o.Begin = NotifyAll(onStage, watch.Begin)
	proof, err := proveFile(file, plan, cpu, func(contents []byte) ([]byte, error) {
		return key.Prove(plan, st.OpenTraces(source, contents, cpu), seed, o)
	})
	if _, unreadable := errors.AsType[*engine.TracesError](err); unreadable {
		return nil, fmt.Errorf("%s: %w", c.Traces, err)
	}
	if errors.Is(err, engine.ErrCommitment) {
		return nil, fmt.Errorf("%s: %w", c.Circuit, err)
	}
	return proof, err
}

// proveFile calls prove, with the contents of the file of traces if a GPU can take them from there without a copy.
func proveFile(file *fileio.Sized, plan engine.ProvingPlan, cpu *custom.CPU, prove func(contents []byte) ([]byte, error)) (proof []byte, err error) {
	if !plan.GPU {
		return prove(nil)
	}
	contents, free, err := file.Map()
	if err != nil {
		return nil, &engine.TracesError{Err: err}
	}
	defer free()
	defer func() {
		if _, faulted := errors.AsType[*memory.FaultError](err); faulted {
			err = &engine.TracesError{Err: fmt.Errorf("%w: %w", definition.ErrFile, err)}
		}
	}()
	defer memory.Catch(&err)
	cpu.GuardFaults()
	memory.GuardFaults(func() { proof, err = prove(contents) })
	return proof, err
}
