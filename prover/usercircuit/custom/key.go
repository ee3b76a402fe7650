package custom

import (
	"rpp-node/prover/engine"
	"rpp-node/prover/key"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/weakness"
)

// localKey implements Key.
type localKey struct{ *engine.Key }

func (c circuit) KeyMemory(kind engine.KeyKind, workers int) engine.KeyMemory {
	return engine.PlanKey(c.s, kind).Memory(workers)
}

func (c circuit) NewKey(kind engine.KeyKind, cpu *CPU) (Key, error) {
	k, err := engine.BuildKey(c.s, kind, ownCPU(cpu))
	if err != nil {
		return nil, err
	}
	return localKey{k}, nil
}

func (c circuit) ExportKey(kind engine.KeyKind, cpu *CPU, write func(part int, offset int64, data []byte)) (Key, []byte, error) {
	k, err := engine.ExchangeKey(c.s, kind, ownCPU(cpu), engine.KeyExchange{Write: write})
	if err != nil {
		return nil, nil, err
	}
	return localKey{k}, c.s.Codec().EncodeCap(nil, c.s.PrepCap), nil
}

func (c circuit) ExportCommitment(cpu *CPU, auditor engine.Auditor) error {
	return engine.KeyPlan{Sys: c.s}.ExportCommitment(ownCPU(cpu), auditor)
}

func (c circuit) ExportMemory(workers int) engine.KeyMemory {
	return engine.KeyPlan{Sys: c.s}.ExportMemory(workers)
}

func (c circuit) ImportedNodes() int { return engine.KeyPlan{Sys: c.s}.ImportedNodes() }

func (c circuit) ImportKey(kind engine.KeyKind, cpu *CPU, nodes []merkle.Digest) (Key, error) {
	k, err := engine.ExchangeKey(c.s, kind, ownCPU(cpu), engine.KeyExchange{Nodes: nodes})
	if err != nil {
		return nil, err
	}
	return localKey{k}, nil
}

func (k localKey) Circuit() Circuit { return circuit{k.Sys} }

func (k localKey) CheckValues(cpu *CPU) error { return k.Key.CheckValues(ownCPU(cpu)) }

func (k localKey) Prove(p engine.ProvingPlan, t Traces, seed *Seed, o engine.Options) ([]byte, error) {
	own := t.(traces)
	defer own.Release()
	job := engine.Job{Key: k.Key, Policy: engine.Local, Statement: own.st, Traces: own.Traces, Seed: seed, Plan: &p}
	return job.Prove(o)
}

func (k localKey) Diagnose(t Traces, cpu *CPU, accepted weakness.Set, stop func() error) error {
	own := t.(traces)
	defer own.Release()
	return own.Inspect(func(tables []matrix.Matrix) error {
		s := k.SystemWithValues(ownCPU(cpu))
		err := engine.Diagnose(s, own.st, tables, stop)
		if err != nil || accepted.Has(weakness.RevealedBus) {
			return err
		}
		if err := key.Weaknesses(s, own.st, weakness.Of(weakness.RevealedBus)).Refusal(); err != nil {
			return err
		}
		return engine.CheckLinks(s, own.st, tables, stop)
	})
}
