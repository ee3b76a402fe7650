package bench

import (
	"fmt"
	"runtime/metrics"
	"time"

	"rpp-node/cmd/rpp-node/internal/buildinfo"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/memorylimit"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/air"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bench"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/admission"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu"
	"rpp-node/prover/key"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
)

// Cmd measures: a circuit, the families, or two builds in turns.
type Cmd struct {
	Run        benchRunCmd        `cmd:"" default:"withargs" help:"Prove and verify one benchmark circuit, and report the time of each stage."`
	Families   benchFamiliesCmd   `cmd:"" help:"Measure proving and verification times for sample witnesses of the built-in circuit families."`
	Throughput benchThroughputCmd `cmd:"" help:"Measure the proofs per second of this machine or of a GPU, with several proofs in flight."`
	Compare    benchCompareCmd    `cmd:"" help:"Compare the speed and memory of two builds of rpp-node, or of rpp-node and Plonky3's example prover."`
}

// benchRunCmd proves and verifies one benchmark circuit and reports where the time went.
type benchRunCmd struct {
	Circuit string       `help:"Benchmark circuit to prove: fibonacci, poseidon2, keccak-f or p2-lookups. Default: poseidon2." default:"poseidon2"`
	LogRows int          `name:"log-rows" help:"Base-2 logarithm of the number of rows in the tallest tables. Default: 14." default:"14"`
	Profile string       `help:"Profile (set of proof parameters): production, production-fast, or the development profiles fast and bench. Default: bench." default:"bench"`
	Hash    string       `help:"Hash function for the Merkle trees and the transcript: poseidon2 or keccak. Default: poseidon2." default:"poseidon2"`
	Field   string       `help:"Finite field of the proof: koalabear or babybear. Default: koalabear." default:"koalabear"`
	Threads int          `help:"Number of threads to use. Default: 0, which uses all CPU cores." default:"0"`
	Shards  int          `name:"log-shards" help:"Base-2 logarithm of the number of shards (row ranges) into which the proving work is divided. Default: 0, which is one shard." default:"0"`
	Memory  cli.ByteSize `name:"memory-limit" help:"Keep the memory below this size, such as 300MiB. The command switches to --frugal if that is necessary, and refuses a proof that still does not fit. Default: no limit."`
	Frugal  bool         `help:"Use less memory but more time, by recomputing rows instead of storing them. Overrides --log-shards."`
	Span    bool         `help:"Also report the work and the span (the longest chain of dependent work) of each stage, and a model's speed-up of the CPU prover on 2, 8, 16, 32 and 128 cores. This takes seven more proofs, six of them on one thread."`
	JSON    bool         `help:"Print the result as JSON."`

	cli.ProfileFlags
}

func (c *Cmd) Help() string {
	return "Examples:\n  rpp-node bench --circuit poseidon2 --log-rows 14 --json\n  rpp-node bench --circuit keccak-f --log-rows 12 --hash keccak --threads 1\n  rpp-node bench --circuit p2-lookups --log-rows 15 --profile production\n  rpp-node bench --circuit poseidon2 --log-rows 14 --span\n  rpp-node bench compare --base ./rpp-node.old --circuit poseidon2 --log-rows 14"
}

type Result struct {
	Circuit    string             `json:"circuit"`
	LogRows    int                `json:"log_rows"`
	LogHeights []int              `json:"log_heights"` // by table
	Columns    int                `json:"columns"`     // of all tables
	Field      string             `json:"field"`
	Profile    string             `json:"profile"`
	Hash       string             `json:"hash"`
	Device     string             `json:"device"`
	Poseidon2  *poseidon2Kernels  `json:"poseidon2_kernels,omitempty"`
	Threads    int                `json:"threads"`
	KeyMS      float64            `json:"key_ms"` // circuit and proving key, once a process
	TraceMS    float64            `json:"trace_generation_ms"`
	ProveMS    float64            `json:"prove_ms"`
	ProveCPU   float64            `json:"prove_cpu_s"`
	VerifyMS   float64            `json:"verify_ms"` // from the proof's bytes
	DecodeMS   float64            `json:"decode_ms"` // of which decoding took
	PeakBytes  int64              `json:"peak_memory_bytes"`
	Pages      string             `json:"pages"`
	Predicted  int64              `json:"predicted_memory_bytes"`
	Frugal     bool               `json:"frugal"`
	StopMicros float64            `json:"longest_stop_us"` // until all goroutines had stopped for a collection
	ProofBytes int                `json:"proof_bytes"`
	Order      []string           `json:"stage_order"`
	Stages     map[string]float64 `json:"stages_ms"`
	Proven     float64            `json:"proven_bits"`
	Revision   string             `json:"revision"`
	GPU        *gpu.Usage         `json:"gpu,omitempty"`
	Span       *SpanFigures       `json:"span,omitempty"`
}

// longestStop is how long the garbage collector has waited, at most and in microseconds,
// for every goroutine to stop: as long as the longest kernel call, and what the machine's
// other work adds.
func longestStop() float64 {
	sample := []metrics.Sample{{Name: "/sched/pauses/stopping/gc:seconds"}}
	metrics.Read(sample)
	if sample[0].Value.Kind() != metrics.KindFloat64Histogram {
		return 0
	}
	h := sample[0].Value.Float64Histogram()
	for i := len(h.Counts) - 1; i >= 0; i-- {
		if h.Counts[i] > 0 {
			return 1e6 * h.Buckets[i+1] // the bucket's upper bound
		}
	}
	return 0
}

// emptyTraces are matrices for the traces of c, with or without capacity for their extension.
func emptyTraces(c *air.Circuit, logHeights []int, logBlowup int, reserveExtension bool) []matrix.Matrix {
	traces := make([]matrix.Matrix, len(logHeights))
	for i, h := range logHeights {
		capacity := h
		if reserveExtension {
			capacity += logBlowup
		}
		traces[i] = matrix.GetWithin(1<<h, 1<<capacity, c.Tables[i].Width)
	}
	return traces
}

func (c *benchRunCmd) Run(e *cli.Env) error {
	dev, err := cli.CPU(c.Threads)
	if err != nil {
		return err
	}
	b, err := circuit.BenchmarkByName(c.Circuit)
	if err != nil {
		return exit.UsageError(fmt.Errorf("--circuit: %w", err))
	}
	profile, hash, err := cli.ProfileAndHash(c.Profile, c.Hash)
	if err != nil {
		return err
	}
	f := field.ByName(c.Field)
	if f == nil {
		return exit.UsageError(fmt.Errorf("--field %q: must be koalabear or babybear", c.Field))
	}
	if err := b.CheckField(f); err != nil {
		return exit.UsageError(fmt.Errorf("--field: %w", err))
	}
	x := field.ExtOf(f, profile.Degree)
	if x == nil {
		return exit.UsageError(fmt.Errorf("--profile %s: requires an extension field of degree %d, which %s does not have; use --profile bench", c.Profile, profile.Degree, c.Field))
	}
	if err := b.CheckRows(f, c.LogRows); err != nil {
		return exit.UsageError(fmt.Errorf("--log-rows: %w", err))
	}
	if c.Frugal && e.GPU != nil {
		return cli.ErrFrugalGPU
	}
	accelerator, on := e.Prover(dev)
	if e.GPU != nil { // so that compiling is not timed
		if err := e.GPU.CheckField(f); err != nil {
			return err
		}
		e.GPU.Usage()
	}
	chosen := choosePoseidon2(f, hash)
	start := time.Now()
	built := b.Build(f)
	s, err := system.New(&built, x, hash, key.Params(profile), nil)
	if err != nil {
		return err
	}
	k := stark.NewKey(s, dev)
	k.Programs.Compile()
	keyMS := output.MillisSince(start)
	heights := b.LogHeights(c.LogRows)
	dims := engine.Dimensions{Sys: s, Statement: &verifier.Statement{LogHeights: heights}, Workers: dev.Workers(), KeySetupInOtherBytes: true}
	mode, err := memorylimit.ChoosePlan(dims.Plans(engine.Mode{Frugal: c.Frugal, GPU: e.GPU != nil}), c.Memory, 0, e.Err)
	if err != nil {
		return err
	}
	if !mode.GPU {
		accelerator, on = nil, dev.Name()
	}
	limit := memorylimit.Effective(mode, c.Memory)
	keep, err := engine.Admit(mode.Footprint, limit, false /* keep */)
	if err != nil {
		return err
	}
	// Lookup columns are made from the traces after these are extended, so that traces with
	// lookups cannot be extended where they lie, and extra capacity would be of no use.
	reserveExtension := !built.HasLookups() && !mode.GPU && !mode.Frugal
	start = time.Now()
	w := &stark.Witness{Traces: emptyTraces(&built, heights, profile.LogBlowup, reserveExtension), Publics: make([][]field.Elem, len(heights))}
	if b.Defer != nil && shard.FillsPermutations(accelerator, f) {
		w.Deferred = b.Defer(f, w.Traces, dev.For)
	} else {
		w.Publics = b.FillOn(f, w.Traces, dev.For)
	}
	r := Result{
		Circuit: c.Circuit, LogRows: c.LogRows, LogHeights: heights, Columns: offline.DescribeSystem(&built).Columns, Field: c.Field, Profile: c.Profile,
		Hash: c.Hash, Device: on, Threads: dev.Workers(), TraceMS: output.MillisSince(start), Revision: buildinfo.Revision(),
	}
	report, err := key.Analyse(s, heights)
	if err != nil {
		return err
	}
	r.Proven = report.Proven().Bits()
	plan := shard.DefaultPlan()
	plan.LogShards = c.Shards
	r.KeyMS, r.Predicted, r.Poseidon2 = keyMS, mode.Footprint.Peak, chosen
	if limit == 0 {
		r.Predicted = admission.UnlimitedPeak(mode.Footprint)
	}
	r.Frugal = mode.Frugal
	watch := offline.NewStages(e.Err, "bench")
	if c.JSON {
		watch.Out = nil
	}
	cpu, _ := host.ResourceUsage()
	start = time.Now()
	p, err := stark.Prove(k, w, stark.Options{Device: dev, Plan: plan, Begin: offline.NotifyAll(keep, watch.Begin), Consume: true, Frugal: mode.Frugal, Accelerator: accelerator})
	for _, d := range w.Deferred {
		if d != nil {
			d.Given.Put()
		}
	}
	if err != nil {
		return err
	}
	r.ProveMS, r.GPU = output.MillisSince(start), e.GPUUsage()
	memory.Trim() // what the next proof would have used again
	after, peak := host.ResourceUsage()
	r.StopMicros = longestStop()
	r.ProveCPU, r.PeakBytes, r.Pages = after-cpu, peak, memory.Pages()
	r.Stages, r.Order = watch.Took, watch.Order
	format := codec.Format{Ext: x, Hash: hash}
	proof := format.Encode(nil, p)
	r.ProofBytes = len(proof)
	start = time.Now()
	decoded, err := format.Decode(proof, codec.MaxInteropBytes)
	if err != nil {
		return err
	}
	r.DecodeMS = output.MillisSince(start)
	if err := verifier.Verify(s, &verifier.Statement{LogHeights: heights, Publics: w.Publics}, decoded); err != nil {
		return err
	}
	r.VerifyMS = output.MillisSince(start)
	if c.Span {
		o := engine.Options{Plan: plan, Frugal: mode.Frugal, MemoryLimit: int64(c.Memory)}
		if r.Span, err = benchmarkProof(b, k, heights, o).measure(dev); err != nil {
			return memorylimit.Explain(err)
		}
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	fmt.Fprintf(e.Out, "%s 2^%d x %d, %s, %s, %s tree, %s: prove %.0f ms (%.2f CPU s), verify %.1f ms, %d bytes, peak %d MiB\n",
		r.Circuit, r.LogRows, r.Columns, r.Field, r.Profile, r.Hash, output.Count(r.Threads, "thread"), r.ProveMS, r.ProveCPU, r.VerifyMS, r.ProofBytes, r.PeakBytes>>20)
	r.Poseidon2.print(e.Out)
	if c.Span {
		return r.Span.print(e.Out, fmt.Sprintf("%s 2^%d", r.Circuit, r.LogRows))
	}
	return nil
}

// benchmarkProof returns the proof of a benchmark circuit in a process that keeps its memory, as a worker does.
func benchmarkProof(b bench.Benchmark, k *stark.Key, heights []int, o engine.Options) wholeProof {
	return func(dev *device.CPU, begin func(string)) error {
		s := k.Sys
		begin(stageTraces)
		o.Device, o.KeepMemory, o.Begin = dev, true, proverStages(begin)
		fill := func(m engine.Mode) (*stark.Witness, error) {
			traces := emptyTraces(s.Circuit, heights, s.FRI.LogBlowup, !s.Circuit.HasLookups() && !m.Frugal)
			return &stark.Witness{Traces: traces, Publics: b.FillOn(s.Ext.Base, traces, dev.For)}, nil
		}
		job := engine.Job{
			Key: &engine.Key{Key: k}, Policy: engine.BuiltIn,
			Statement: &verifier.Statement{LogHeights: heights}, Traces: engine.GeneratedTraces(fill),
		}
		_, err := job.Prove(o)
		return err
	}
}
