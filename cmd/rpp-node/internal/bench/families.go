package bench

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/buildinfo"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/keycmd"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system/soundness"
)

// benchFamiliesCmd proves and verifies real inputs of the circuit families.
type benchFamiliesCmd struct {
	Family  []string `help:"Circuit families to measure, separated by commas. Default: all families."`
	Variant string   `help:"Variant (circuit size) to measure. Requires exactly one --family. Default: the smallest variant that fits --size."`
	Size    int      `help:"Size of each sample witness, in the family's own unit. Default: 0, which selects the family's default size." default:"0"`
	Runs    int      `help:"Number of proofs for each family. Each proof uses a different sample. Default: 5." default:"5"`
	Seed    uint64   `help:"Random seed of the first sample. Default: 1." default:"1"`
	Profile string   `help:"Profile (set of proof parameters): production, production-fast, or the development profiles fast and bench. Default: production." default:"production"`
	Hash    string   `help:"Hash function for the Merkle trees and the transcript: poseidon2 or keccak. Default: poseidon2." default:"poseidon2"`
	Threads int      `help:"Number of threads to use. Default: 0, which uses all CPU cores." default:"0"`
	Span    bool     `help:"Also report the work and the span (the longest chain of dependent work) of each stage, and a model's speed-up of the CPU prover on 2, 8, 16, 32 and 128 cores. This takes seven more proofs, six of them on one thread."`
	JSON    bool     `help:"Print the result as JSON."`

	Participants int `help:"Number of processes that compute each proof together, ideally a power of two. Each process uses --threads threads; without --threads, they share the CPU cores. Default: 1." default:"1"`

	cli.ProfileFlags
}

func (c *benchFamiliesCmd) Help() string {
	return "The proving time runs from the encoded witness to the encoded proof. The verification time runs from the " +
		"encoded proof to the verdict.\n\nExamples:\n  rpp-node bench families\n  rpp-node bench families --family" +
		" consensus --runs 30 --json"
}

// familyFigures are what the proofs of one family took.
type familyFigures struct {
	Family     string           `json:"family"`
	Variant    string           `json:"variant"`
	Input      string           `json:"input"` // the first one
	Runs       int              `json:"runs"`
	LogRows    int              `json:"log_rows"` // of the tallest table
	Columns    int              `json:"columns"`  // of all tables
	Cells      uint64           `json:"cells"`
	ProveMS    output.Quantiles `json:"prove_ms"`
	VerifyMS   output.Quantiles `json:"verify_ms"`
	ProofBytes output.Quantiles `json:"proof_bytes"`
	PeakBytes  int64            `json:"peak_memory_bytes"`
	Pages      string           `json:"pages"`
	Bits       float64          `json:"proven_bits"`

	Helpers []offline.ParticipantStats `json:"helpers,omitempty"` // over all runs
	GPU     *gpu.Usage                 `json:"gpu,omitempty"`
	Span    *SpanFigures               `json:"span,omitempty"` // of the last sample
}

// familiesResult is what the command prints.
type familiesResult struct {
	Date     string           `json:"date"`
	Revision string           `json:"revision"`
	Device   string           `json:"device"`
	Threads  int              `json:"threads"`
	Profile  string           `json:"profile"`
	Hash     string           `json:"hash"`
	Families []*familyFigures `json:"families"`

	Poseidon2 *poseidon2Kernels `json:"poseidon2_kernels,omitempty"`
}

func (c *benchFamiliesCmd) Run(e *cli.Env) error {
	profile, hash, err := cli.ProfileAndHash(c.Profile, c.Hash)
	if err != nil {
		return err
	}
	if c.Runs < 1 || c.Runs > 10_000 {
		return exit.UsageError(fmt.Errorf("--runs: %d, but it must be from 1 to 10000", c.Runs))
	}
	if c.Size < 0 {
		return exit.UsageError(fmt.Errorf("--size: %d, but it must be 0 or more", c.Size))
	}
	if c.Variant != "" && len(c.Family) != 1 {
		return exit.UsageError(errors.New("--variant: requires exactly one --family"))
	}
	dev, err := offline.ThreadsPerParticipant(c.Threads, c.Participants)
	if err != nil {
		return err
	}
	var families []*circuit.Family
	for _, f := range circuit.Families() {
		if len(c.Family) == 0 {
			families = append(families, &f)
		}
	}
	for _, name := range c.Family {
		f, err := circuit.ByName(name)
		if err != nil {
			return exit.UsageError(fmt.Errorf("--family: %w", err))
		}
		families = append(families, f)
	}
	_, on := e.Prover(dev)
	r := familiesResult{
		Date: time.Now().UTC().Format(time.DateOnly), Revision: buildinfo.Revision(), Device: on, Threads: dev.Workers(), Profile: c.Profile, Hash: c.Hash,
		Poseidon2: choosePoseidon2(field.KoalaBear, hash),
	}
	notes := terminal.NewNotes(e.Err)
	for _, f := range families {
		figures, err := c.measure(e, f, profile, hash, dev, notes.Say)
		if err != nil {
			return fmt.Errorf("%s: %w", f.Name, err)
		}
		r.Families = append(r.Families, figures)
	}
	notes.Clear()
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	return r.print(e)
}

// measure proves and verifies samples of one family.
func (c *benchFamiliesCmd) measure(e *cli.Env, f *circuit.Family, profile soundness.Profile, hash merkle.Kind, dev *device.CPU, say func(string)) (*familyFigures, error) {
	size, err := offline.SampleSize(f, c.Variant, c.Size)
	if err != nil {
		return nil, err
	}
	floor := offline.SecurityFloor(nil, c.Profile)
	accelerator, _ := e.Prover(dev)
	judge := family.NewVerifier(floor)
	var keys *family.Keys
	var others offline.Participants
	defer others.Stop()
	var prove, verify, bytes []float64
	var witness []byte
	r := &familyFigures{Family: f.Name, Runs: c.Runs}
	host.ResetPeakMemory()
	for i := range c.Runs {
		say(fmt.Sprintf("%s, proof %d of %d", f.Name, i+1, c.Runs))
		w, err := f.SampleOf(circuit.SampleOptions{Variant: c.Variant, Size: size, Seed: c.Seed + uint64(i)})
		if err != nil {
			return nil, err
		}
		witness = w.Binary()
		start := time.Now()
		in, err := family.PrepareOn(dev.For, f.Name, witness)
		if err != nil {
			return nil, err
		}
		prepared := output.MillisSince(start)
		if keys == nil {
			if err := others.Start(c.Participants-1, in.Variant, c.Profile, c.Hash, 0, dev); err != nil {
				return nil, err
			}
			vk, pk, err := keycmd.ProvingKey(in.Variant, profile, hash, 0, "", dev)
			if err != nil {
				return nil, err
			}
			keys = &family.Keys{VK: vk, PK: pk, Floor: floor}
			defer keys.Release()
		}
		spec, _, err := in.Spec(keys.VK, 0)
		if err != nil {
			return nil, err
		}
		start = time.Now()
		made, err := in.Prove(keys, 0, engine.Options{Device: dev, Plan: shard.DefaultPlan(), KeepMemory: true, Accelerator: accelerator}, others.All...)
		if err != nil {
			return nil, err
		}
		file := made.File.Encode()
		prove = append(prove, prepared+output.MillisSince(start))
		start = time.Now()
		if err := judge.Judge(keys.VK, spec, file); err != nil {
			return nil, err
		}
		verify, bytes = append(verify, output.MillisSince(start)), append(bytes, float64(len(file)))
		if i == 0 {
			r.Variant, r.Input, r.Cells = in.Variant.Name, w.Summary(), made.Cells
			r.LogRows, r.Columns, r.Bits = slices.Max(made.File.LogHeights), offline.DescribeSystem(in.Variant.Circuit()).Columns, made.Report.Proven().Bits()
		}
	}
	r.ProveMS, r.VerifyMS, r.ProofBytes, r.PeakBytes = output.QuantilesOf(prove), output.QuantilesOf(verify), output.QuantilesOf(bytes), host.PeakMemory()
	r.Pages, r.Helpers, r.GPU = memory.Pages(), others.Report(e.Err), e.GPUUsage()
	if c.Span {
		say(f.Name + ", work and span")
		r.Span, err = familyProof(f.Name, witness, keys).measure(dev)
	}
	return r, err
}

// familyProof returns the proof of a family's witness in a process that keeps its memory, as a worker does.
func familyProof(name string, witness []byte, keys *family.Keys) wholeProof {
	return func(dev *device.CPU, begin func(string)) error {
		begin(stageWitness)
		in, err := family.PrepareOn(dev.For, name, witness)
		if err != nil {
			return err
		}
		begin(stageTraces)
		made, err := in.Prove(keys, 0, engine.Options{Device: dev, Plan: shard.DefaultPlan(), KeepMemory: true, Begin: proverStages(begin)})
		if err == nil {
			made.File.Encode()
		}
		return err
	}
}

func (r *familiesResult) print(e *cli.Env) error {
	fmt.Fprintf(e.Out, "%s, revision %s, %s, %s, %s, %s tree; times in ms\n", r.Date, r.Revision, r.Device, output.Count(r.Threads, "thread"), r.Profile, r.Hash)
	r.Poseidon2.print(e.Out)
	if others := len(r.Families[0].Helpers); others > 0 {
		fmt.Fprintf(e.Out, "%d participants; the threads and the peak memory are those of the first participant\n", 1+others)
	}
	t := output.NewTable(e.Out, "FAMILY", "RUNS", "ROWS", "COLUMNS", "CELLS", "PROVE P50", "P95", "MAX", "VERIFY P50", "P95", "MAX", "BYTES P95", "PEAK", "BITS")
	ms := func(v float64) string { return strings.TrimSuffix(fmt.Sprintf("%.1f", v), ".0") }
	for _, f := range r.Families {
		t.Row(f.Family+"/"+f.Variant, f.Runs, fmt.Sprintf("2^%d", f.LogRows), f.Columns, f.Cells, ms(f.ProveMS.P50), ms(f.ProveMS.P95), ms(f.ProveMS.Max),
			ms(f.VerifyMS.P50), ms(f.VerifyMS.P95), ms(f.VerifyMS.Max), int(f.ProofBytes.P95), output.Bytes(uint64(f.PeakBytes)), fmt.Sprintf("%.2f", math.Floor(f.Bits*100)/100))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for _, f := range r.Families {
		if f.Span == nil {
			continue
		}
		if err := f.Span.print(e.Out, f.Family+"/"+f.Variant); err != nil {
			return err
		}
	}
	return nil
}
