package offline

import (
	"fmt"
	"time"

	"rpp-node/cmd/internal/gpus"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/secrecy"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/system/weakness"
)

// ProofTimer returns a function that proves the files as 'prove' does, and discards the proof. The time that it
// returns excludes the reading of the files and the making of the key, because a worker keeps its keys.
func (f CircuitFiles) ProofTimer(e *cli.Env, cpu *device.CPU) (func() (time.Duration, error), error) {
	if err := secrecy.DisableCoreDumps(); err != nil {
		return nil, err
	}
	secrecy.SilenceDumpSignals()
	s, err := readDefinition(f.Circuit)
	if err != nil {
		return nil, err
	}
	st, err := ReadStatement(f.Statement, s)
	if err != nil {
		return nil, err
	}
	c := &ProveCmd{Circuit: f.Circuit, Statement: f.Statement, Traces: f.Traces}
	// Each proof makes its key again, so no key may be compact: that would take the values out of the definition.
	plan, err := c.choosePlan(e, s, st, cpu.Workers(), engine.KeyOrdinary|engine.KeyDivided)
	if err != nil {
		return nil, err
	}
	o := engine.Options{Plan: shard.DefaultPlan()}
	if plan.GPU {
		if err := gpus.CheckEarly(e.GPU, gpus.SchemeOf(s.Scheme())); err != nil {
			return nil, err
		}
		o.Accelerator, _ = e.Prover(cpu)
	}
	return func() (time.Duration, error) {
		watch := NewStages(nil, "circuit")
		_, err := c.makeCircuitProof(s, st, weakness.Leaks, secrecy.NewSeed(), plan, cpu, o, watch) // A discarded proof leaks nothing.
		return time.Duration((watch.total() - watch.Took[stageRead]) * float64(time.Millisecond)), err
	}, nil
}

// WarnUnlessOnGPU prints a note if the CPU has done work that was meant for the open GPU.
func WarnUnlessOnGPU(e *cli.Env) {
	if usage := e.GPUUsage(); usage != nil && usage.Declined != "" {
		fmt.Fprintf(e.Err, "note: %s\n", engine.CPUFallbackNotice(usage.Declined))
	}
}
