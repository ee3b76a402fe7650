package program

import (
	"slices"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/field"
)

// Short names for the machine's types.
type (
	Cell  = machine.Cell
	Block = machine.Block
)

var (
	base     = machine.Field
	one      = base.One()
	minusOne = base.Neg(one)
)

// Advice is a block that the prover chooses. It is not on the bus until one operation takes it.
type Advice struct{ cell Cell }

// Adviser fills in advice during a run. An error ends the run.
type Adviser func(r *Run, out []Block) error

// unitAdvice marks the steps that call an Adviser.
const unitAdvice = machine.Units

// step is an operation, or a call of an adviser, in the order of execution.
type step struct {
	unit    uint8
	section uint16
	index   int32
}

type advice struct {
	first Cell
	count int
	fill  Adviser
}

// Builder records a program.
type Builder struct {
	code     machine.Code
	steps    []step
	advice   []advice
	sections []string
	counters int
	entries  uint32 // of all lists

	results map[machine.ALU]Cell // of the operations so far, without their Out
	sources map[Cell]machine.ALU // the inverse of results
	parts   map[Cell][]Cell
}

// NewBuilder starts a program.
func NewBuilder() *Builder {
	b := &Builder{sections: []string{"start"}, results: map[machine.ALU]Cell{}, sources: map[Cell]machine.ALU{}, parts: map[Cell][]Cell{}}
	b.emitALU(machine.ALU{A: read(machine.Zero), Out: write(b.cell())})
	b.code.Pack = make([]machine.Pack, 1) // for the public values
	return b
}

// Section names the operations that follow, for the error of a run that fails.
func (b *Builder) Section(name string) { b.sections = append(b.sections, name) }

func read(c Cell) machine.Port  { return machine.Port{Cell: c, Mode: machine.Read} }
func write(c Cell) machine.Port { return machine.Port{Cell: c, Mode: machine.Write} }

func (b *Builder) cell() Cell {
	b.code.Cells++
	return Cell(b.code.Cells - 1)
}

func emit[Op any](b *Builder, u machine.Unit, ops *[]Op, o Op) {
	b.steps = append(b.steps, step{uint8(u), uint16(len(b.sections) - 1), int32(len(*ops))})
	*ops = append(*ops, o)
}

func (b *Builder) emitALU(o machine.ALU)   { emit(b, machine.UnitALU, &b.code.ALU, o) }
func (b *Builder) emitPack(o machine.Pack) { emit(b, machine.UnitPack, &b.code.Pack, o) }

// Advise returns n blocks of advice. The adviser may read the cells of all earlier operations.
func (b *Builder) Advise(n int, fill Adviser) []Advice {
	emit(b, unitAdvice, &b.advice, advice{Cell(b.code.Cells), n, fill})
	out := make([]Advice, n)
	for i := range out {
		out[i] = Advice{b.cell()}
	}
	return out
}

// AdviseOne returns one block of advice.
func (b *Builder) AdviseOne(value func(*Run) Block) Advice {
	return b.Advise(1, func(r *Run, out []Block) error {
		out[0] = value(r)
		return nil
	})[0]
}

// Counter names an integer that the advisers of one run share. It starts at zero.
type Counter int

// Counter returns a new counter.
func (b *Builder) Counter() Counter {
	b.counters++
	return Counter(b.counters - 1)
}

// Finish makes a cell the public values, and returns the program. The builder must not be used again.
func (b *Builder) Finish(public Cell) *Program {
	b.code.Pack[0] = machine.Pack{X: read(public)}
	p := &Program{Code: b.code, all: b.code, steps: b.steps, advice: b.advice, sections: b.sections, counters: b.counters, public: public}
	p.Code.ALU = b.liveALU()
	return p
}

// liveALU returns the ALU operations without those whose result nothing reads. Most of these are
// products that a sum or an assertion has absorbed.
func (b *Builder) liveALU() (live []machine.ALU) {
	used := make([]bool, b.code.Cells)
	use := func(cells ...Cell) {
		for _, c := range cells {
			used[c] = true
		}
	}
	use(machine.Zero)
	for _, o := range b.code.Pack {
		use(o.X.Cell, o.Index)
		for _, p := range o.Parts {
			use(p.Cell)
		}
	}
	for _, o := range b.code.Node {
		use(o.Current, o.Bit, o.Sibling.Cell)
	}
	for _, o := range b.code.Sponge {
		for _, p := range o.In {
			use(p.Cell)
		}
	}
	for _, o := range b.code.Dot {
		use(o.Values[0], o.Values[1], o.Alpha, o.Sum)
	}
	for _, o := range slices.Backward(b.code.ALU) {
		if o.Out.Mode == machine.Read || used[o.Out.Cell] {
			use(o.A.Cell, o.B, o.C, o.Out.Cell)
			live = append(live, o)
		}
	}
	slices.Reverse(live)
	return live
}

// Integer is a constant.
func Integer(n int) Value { return Constant(base.FromInt(int64(n))) }

// Constant is an element of the base field.
func Constant(k field.Elem) Value { return Value{Offset: k} }
