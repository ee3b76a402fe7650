package custom

import (
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/merkle"
)

// localKey implements Key.
type localKey struct{ *engine.Key }

func (c circuit) KeyBytes() int64 { return engine.KeyBytes(c.s) }

func (c circuit) KeyMemory(leastOmittedBytes int64, workers int) driver.KeyMemory {
	return driver.PlanKey(c.s, leastOmittedBytes).Memory(workers)
}

func (c circuit) NewKey(leastOmittedBytes int64, cpu *CPU) (Key, error) {
	k, err := engine.NewCompactKey(c.s, leastOmittedBytes, ownCPU(cpu))
	if err != nil {
		return nil, err
	}
	return localKey{k}, nil
}

func (c circuit) KeyFor(m driver.Mode, cpu *CPU) (Key, error) {
	if !m.Frugal {
		return c.NewKey(NeverCompact, cpu)
	}
	k, err := engine.NewDividedKey(c.s, ownCPU(cpu))
	if err != nil {
		return nil, err
	}
	return localKey{k}, nil
}

func (c circuit) ExportKey(leastOmittedBytes int64, cpu *CPU, write func(part int, offset int64, data []byte)) (Key, []byte, error) {
	k, err := engine.NewCompactKey(c.s, leastOmittedBytes, driver.PlanKey(c.s, leastOmittedBytes).Exporting(ownCPU(cpu), write))
	if err != nil {
		return nil, nil, err
	}
	return localKey{k}, c.s.Codec().EncodeCap(nil, c.s.PrepCap), nil
}

func (c circuit) ImportedNodes() int { return driver.KeyPlan{Sys: c.s}.ImportedNodes() }

func (c circuit) ImportKey(leastOmittedBytes int64, cpu *CPU, nodes []merkle.Digest) (Key, error) {
	k, err := engine.NewCompactKey(c.s, leastOmittedBytes, driver.Importing(ownCPU(cpu), nodes))
	if err != nil {
		return nil, err
	}
	return localKey{k}, nil
}

func (k localKey) Circuit() Circuit { return circuit{k.Sys} }

func (k localKey) Prove(t Traces, seed *Seed, o engine.Options) ([]byte, error) {
	own := t.(traces)
	options := engine.ProverOptions(o)
	if own.early != nil {
		return k.ProveEarly(own.st, own.early, options)
	}
	options.Consume = true
	return k.Key.Prove(own.st, own.tables, seed, options)
}

func (k localKey) Diagnose(t Traces, cpu *CPU, stop func() error) error {
	own := t.(traces)
	defer driver.PutTraces(own.tables)
	return engine.Diagnose(k.SystemWithValues(ownCPU(cpu)), own.st, own.tables, stop)
}
