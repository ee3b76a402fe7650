package custom

import (
	"slices"

	"rpp-node/prover/driver"
	"rpp-node/prover/proving"
	"rpp-node/prover/stark"
)

// localKey implements Key.
type localKey struct {
	*proving.Custom
	compact *driver.CompactKey // nil for an ordinary key
}

func (c circuit) KeyBytes() int64 { return proving.KeyBytes(c.s) }

func (c circuit) KeyMemory(leastOmittedBytes int64, workers int) driver.KeyMemory {
	return driver.PlanKey(c.s, leastOmittedBytes).Memory(workers)
}

func (c circuit) NewKey(leastOmittedBytes int64, cpu *CPU) (Key, error) {
	plan := driver.PlanKey(c.s, leastOmittedBytes)
	if plan.Compact == nil {
		ordinary, err := proving.NewCustom(c.s, ownCPU(cpu))
		if err != nil {
			return nil, err
		}
		return &localKey{Custom: ordinary}, nil
	}
	compact := driver.NewCompactKey(plan, ownCPU(cpu))
	if !slices.Equal(compact.Prep.Tree.Top(), c.s.PrepCap) {
		compact.Release()
		return nil, proving.ErrCommitment
	}
	return &localKey{&proving.Custom{Key: compact.Key}, compact}, nil
}

func (k *localKey) Circuit() Circuit { return circuit{k.Sys} }

func (k *localKey) Prove(t Traces, seed *Seed, o Options) ([]byte, error) {
	own := t.(traces)
	return k.ProveChecked(own.st, own.tables, seed, stark.Options{
		Device: ownCPU(o.Device), Accelerator: ownAccelerator(&o), Plan: o.Plan, Frugal: o.Frugal, Begin: o.Begin, Stop: o.Stop,
	})
}

func (k *localKey) Diagnose(t Traces, cpu *CPU, stop func() error) error {
	own, checker := t.(traces), k.Custom
	if k.compact != nil { // the check needs the preprocessed values
		checker = &proving.Custom{Key: &stark.Key{Sys: k.compact.WithValues(ownCPU(cpu))}}
	}
	return checker.Diagnose(own.st, own.tables, stop)
}

func (k *localKey) Release() {
	if k.compact != nil {
		k.compact.Release()
	} else {
		k.Custom.Release()
	}
}
