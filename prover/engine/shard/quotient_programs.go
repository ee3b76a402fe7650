package shard

import (
	"sync"

	"rpp-node/prover/air/packet"
	"rpp-node/prover/system"
)

// Programs holds the compiled programs of a system's tables. A table has one program for its constraints, including
// those of its lookups, and another for the lookups' fractions. Each is compiled at its first use and then kept with
// the proving key. Programs is safe for concurrent use.
type Programs struct {
	quotient, fractions []func() *packet.Program // by table; no fractions without lookups
	divisions           []func() *packet.Program // the fractions in the form that a GPU runs
}

// NewPrograms prepares to compile the tables of s, which must not change any more.
func NewPrograms(s *system.System) *Programs {
	tables := len(s.Circuit.Tables)
	p := &Programs{fractions: make([]func() *packet.Program, tables), divisions: make([]func() *packet.Program, tables)}
	for i := range s.Circuit.Tables {
		p.quotient = append(p.quotient, sync.OnceValue(func() *packet.Program { return quotientProgram(s, i) }))
		if s.Layout.Tables[i].Width() == 0 {
			continue
		}
		p.divisions[i] = sync.OnceValue(func() *packet.Program { return fractionProgram(s, i, (*lookupGraph).addDivisionOutputs) })
		p.fractions[i] = p.divisions[i]
		if !fractionsAreDivisions {
			p.fractions[i] = sync.OnceValue(func() *packet.Program { return fractionProgram(s, i, (*lookupGraph).addFractionOutputs) })
		}
	}
	return p
}

// Compile compiles the CPU's programs in advance, so that the first proof does not wait for them. Compiling a large table
// takes as long as proving a small table.
func (p *Programs) Compile() {
	for i := range p.quotient {
		p.quotient[i]().Prepare()
		if p.fractions[i] != nil {
			p.fractions[i]().Prepare()
		}
	}
}
