package planner

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"rpp-node/cluster/monitor/load"
	workerdevice "rpp-node/cluster/worker/device"
	"rpp-node/cluster/worker/relaycost"
	"rpp-node/cmd/internal/gpus"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/capacity"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/devices"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/platform/plaintext"
)

// A user's circuit is proved up to repeatsMax times, but no proof starts after repeatsSpan.
const (
	repeatsMax  = 11
	repeatsSpan = 5 * time.Second
)

type capacityMeasureCmd struct {
	Circuits []string `arg:"" optional:"" help:"Circuits to measure: a NAME, which stands for NAME.circuit, NAME.statement and NAME.traces, or a built-in family or family/variant. Default: the default variant of every built-in family."`
	Output   string   `short:"o" help:"File to write the measured proving times to, or - for standard output. Required." required:"" placeholder:"FILE" type:"output" replaces:"recording"`
	Threads  int      `help:"Number of threads to use. Default: 0, which uses all CPU cores." default:"0"`
	JSON     bool     `help:"Print the result as JSON."`
	overwrite.Flag
}

func (c *capacityMeasureCmd) Help() string {
	return "Proves your circuit, or a sample of a built-in circuit, on the device that --device selects. " +
		"Pass the resulting file to 'simulate' or 'plan' with --rates. If the command is interrupted, the file has the circuits " +
		"that were finished. In a TOML file of device kinds, like = \"local\" refers to this machine.\n\nExamples:\n" +
		"  rpp-node capacity measure mine -o rates.jsonl\n" +
		"  rpp-node capacity measure state/block-64 pruning --threads 4 -o rates.jsonl"
}

// builtInSample is a variant to measure.
type builtInSample struct {
	family  string
	variant *circuit.Variant
}

// ownSample is a user's circuit to measure.
type ownSample struct {
	files offline.CircuitFiles
	job   *capacity.Circuit
}

func builtInNamed(name string) (builtInSample, error) {
	family, variant, _ := strings.Cut(strings.ToLower(strings.TrimSpace(name)), "/")
	f, err := circuit.ByName(family)
	if err != nil {
		return builtInSample{}, err
	}
	v, err := f.Variant(cmp.Or(variant, f.Default))
	return builtInSample{f.Name, v}, err
}

// DeclareFiles adds the files that the names stand for.
func (c *capacityMeasureCmd) DeclareFiles(f *overwrite.Files) {
	for _, name := range c.Circuits {
		if files, found := filesNamed(name); found {
			f.Inputs = append(f.Inputs, overwrite.List("<circuits>", files.Circuit, files.Statement, files.Traces)...)
		}
	}
}

// samples resolves the names. The name of a built-in circuit takes precedence over files.
func (c *capacityMeasureCmd) samples(e *cli.Env) (builtIn []builtInSample, own []ownSample, err error) {
	names := c.Circuits
	if len(names) == 0 {
		fmt.Fprintln(e.Err, "note: measuring all built-in families; to measure your own circuit instead, give its NAME as the argument")
		for _, f := range circuit.Families() {
			names = append(names, f.Name)
		}
	}
	for _, name := range names {
		sample, err := builtInNamed(name)
		switch files, found := filesNamed(name); {
		case err == nil:
			if found {
				fmt.Fprintf(e.Err, "note: %s is a built-in circuit; to measure your own, give %s as the argument\n", plaintext.Quote(name), plaintext.Quote(files.Circuit))
			}
			builtIn = append(builtIn, sample)
		case found:
			job, err := (&circuitFlags{Circuit: files.Circuit, Statement: files.Statement}).describe()
			if err != nil {
				return nil, nil, err
			}
			own = append(own, ownSample{files, job})
		default:
			return nil, nil, fmt.Errorf("there is no file %s, and %w", plaintext.Quote(files.Circuit), err)
		}
	}
	return builtIn, own, nil
}

func (c *capacityMeasureCmd) Run(e *cli.Env) error {
	builtIn, own, err := c.samples(e)
	if err != nil {
		return err
	}
	cpu, err := cli.CPU(c.Threads)
	if err != nil {
		return err
	}
	ctx, stop := cli.SignalContext()
	defer stop()
	if old, err := os.Stat(c.Output); err == nil && old.Mode().IsRegular() && !c.JSON {
		_ = output.Line(e.Err, 0, "note: this replaces the times in %s; to keep several circuits in one file, name them all in one command", c.Output)
	}
	m := newMeasurement(c.Output)
	say, end := showProgress(e.Err, c.JSON, "calibrating the device")
	if err = calibrate(ctx, e, cpu, builtIn, m, say); err == nil && len(own) > 0 {
		err = proveOwn(ctx, e, device.NewCPU(min(cpu.Workers(), workerdevice.CircuitThreads)), own, m, say)
	}
	end()
	if err := m.finish(); err != nil {
		return err
	}
	if err != nil {
		if len(m.names) > 0 {
			_ = output.Line(e.Err, 0, "wrote %s with the circuits that were finished: %s", c.Output, strings.Join(m.names, ", "))
		}
		return remote.ContextError(ctx, err)
	}
	if c.JSON {
		return output.WriteJSON(e.Out, map[string]any{"file": c.Output, "kind": capacity.KindOf(m.device), "proof_ms": m.proofMS, "busy_link": m.links})
	}
	t := output.NewTable(e.Out, "CIRCUIT", "ONE PROOF")
	for _, name := range m.names {
		t.Row(name, output.Duration(load.MS(m.proofMS[name]).Duration().Round(time.Millisecond)))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for _, name := range m.names { // A failed write shows again below.
		if link, isOwn := m.links[name]; isOwn {
			_ = output.Line(e.Out, 0, "%s", link.advice(name))
		}
	}
	if len(builtIn) > 0 {
		_ = output.Line(e.Out, 0, "The time of a built-in circuit is one production proof without grinding, plus the mean time of grinding from short searches.")
	}
	return output.Line(e.Out, 0, "wrote %s with the proving times of one %s. Pass it with --rates, and refer to it as like = \"local\" in a file of device kinds.", c.Output, capacity.KindOf(m.device))
}

// calibrate measures the device's general speed, the built-in circuits and the cost of a transfer, as a worker does.
func calibrate(ctx context.Context, e *cli.Env, cpu *device.CPU, samples []builtInSample, m *measurement, say func(string)) error {
	d, err := devices.LocalLayout(e, 1, cpu.Workers()).Open(ctx, 0, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	defer d.Close()
	info := d.Info()
	m.device = load.Device{Name: info.Name, Kernels: info.Kind, Threads: info.Threads, MemoryBytes: uint64(info.MemoryBytes), Splits: true, Rates: map[string]float64{}}
	if m.device.Rates[spec.Registered], err = d.Calibrate(ctx, spec.Registered); err != nil {
		return err
	}
	for _, s := range samples {
		name := s.family + "/" + s.variant.Name
		say("measuring " + name)
		rate, err := d.Calibrate(ctx, name)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		m.device.Rates[s.family+"/"+s.variant.KeyName()] = rate
		if err := m.add(name, 1000*float64(s.variant.Cells())/rate); err != nil {
			return err
		}
	}
	relayTime, err := relaycost.Measure(time.Now)
	m.device = m.device.WithRelayTime(relayTime)
	return err
}

// proveOwn measures users' circuits in this process, on the threads that a device gives them.
// The device process must have ended, because a GPU may be exclusive.
func proveOwn(ctx context.Context, e *cli.Env, cpu *device.CPU, samples []ownSample, m *measurement, say func(string)) (err error) {
	proving := *e
	if e.GPU != nil { // It is only described so far.
		if proving.GPU, err = gpus.Open(e.Device, host.AvailableMemory); err != nil {
			return err
		}
		defer func() {
			if ctx.Err() == nil { // An interrupted proof may still use the GPU.
				offline.WarnUnlessOnGPU(&proving)
				_ = proving.GPU.Close()
			}
		}()
	}
	for _, s := range samples {
		say("measuring " + s.files.Circuit)
		prove, err := s.files.ProofTimer(&proving, cpu)
		if err != nil {
			return err
		}
		times, err := repeat(ctx, prove)
		if len(times) > 0 {
			err = cmp.Or(m.addProofs(s.files.Circuit, s.job, times), err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// repeat returns the times of several proofs, also with an error. It omits the first proof, which warms the process up,
// unless that is the only proof. The prover cannot be cancelled, so an interrupted proof runs until the process ends.
func repeat(ctx context.Context, prove func() (time.Duration, error)) (times []time.Duration, err error) {
	type result struct {
		took time.Duration
		err  error
	}
	for began := time.Now(); err == nil && len(times) < repeatsMax && time.Since(began) < repeatsSpan; {
		done := make(chan result, 1)
		go func() {
			took, err := prove()
			done <- result{took, err}
		}()
		select {
		case <-ctx.Done():
			err = ctx.Err()
		case r := <-done:
			if err = r.err; err == nil {
				times = append(times, r.took)
			}
		}
	}
	if len(times) > 1 {
		times = times[1:]
	}
	return times, err
}
