package shard

import "rpp-node/prover/air/packet"

// This file gives an accelerator (such as a GPU) the compiled constraint programs of a user's circuit.

// Of returns the programs of a table: that of its quotient, and that of its lookup columns if it has any.
func (p *Programs) Of(table int) []*packet.Program {
	all := []*packet.Program{p.quotient[table]()}
	if p.fractions[table] != nil {
		all = append(all, p.fractions[table]())
	}
	return all
}

// OnGPU is Of with the programs that a GPU runs.
func (p *Programs) OnGPU(table int) []*packet.Program {
	all := []*packet.Program{p.quotient[table]()}
	if p.divisions[table] != nil {
		all = append(all, p.divisions[table]())
	}
	return all
}
