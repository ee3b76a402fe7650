package program

import (
	"cmp"
	"errors"
	"fmt"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/field"
)

// ErrAssertion is wrapped by the error of a run whose trace the machine would not accept.
var ErrAssertion = errors.New("an assertion of the program fails")

// Program is a finished program.
type Program struct {
	// Code is what the table holds.
	Code machine.Code

	all      machine.Code // with the operations whose results only advisers may read
	steps    []step
	advice   []advice
	sections []string
	counters int
	public   Cell
}

// Run is one execution of a program.
type Run struct {
	// Input is what the advisers take their values from.
	Input  any
	Memory machine.Memory
	// Public holds the public values once the run has ended.
	Public   Block
	counters []int
	failed   error // the first reason
}

// Refuse makes the run fail, but lets it go on.
func (r *Run) Refuse(reason error) { r.failed = cmp.Or(r.failed, reason) }

// Value returns the value that v has in this run.
func (r *Run) Value(v Value) field.E {
	return machine.Ext.AddBase(machine.Ext.MulBase(r.Memory.Ext(v.Cell), v.Factor), v.Offset)
}

// Counter returns the run's instance of a counter.
func (r *Run) Counter(c Counter) *int { return &r.counters[c] }

// Run executes the program. If an adviser fails, there is no run. If an assertion fails, the error
// wraps ErrAssertion and names the first such section, and the run is complete nevertheless.
func (p *Program) Run(input any) (*Run, error) { return p.RunWith(input, nil) }

// RunWith is Run for a dishonest prover. After each adviser, it hands the advice to change, together
// with the name of the section. Tests use it to show that the assertions bind all advice.
func (p *Program) RunWith(input any, change func(section string, advice []Block)) (*Run, error) {
	r := &Run{Input: input, Memory: make(machine.Memory, p.all.Cells), counters: make([]int, p.counters)}
	for _, s := range p.steps {
		if machine.Unit(s.unit) != unitAdvice {
			if !p.execute(s, r.Memory) && r.failed == nil {
				r.Refuse(fmt.Errorf("%w: %s", ErrAssertion, p.sections[s.section]))
			}
			continue
		}
		a := &p.advice[s.index]
		out := r.Memory[a.first:][:a.count]
		if err := a.fill(r, out); err != nil {
			return nil, cmp.Or(r.failed, err)
		}
		if change != nil {
			change(p.sections[s.section], out)
		}
	}
	r.Public = r.Memory[p.public]
	return r, r.failed
}

func (p *Program) execute(s step, m machine.Memory) bool {
	switch machine.Unit(s.unit) {
	case machine.UnitALU:
		return p.all.ALU[s.index].Execute(m)
	case machine.UnitPack:
		return p.all.Pack[s.index].Execute(m)
	case machine.UnitNode:
		return p.all.Node[s.index].Execute(m)
	case machine.UnitSponge:
		return p.all.Sponge[s.index].Execute(m)
	default:
		return p.all.Dot[s.index].Execute(m)
	}
}
