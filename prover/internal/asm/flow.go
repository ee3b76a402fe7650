package asm

import "slices"

// A Flow is straight-line vector code, for any of the sets. It is written in any order that needs
// few registers, then interleaved, and its values get their registers. Processors reorder too,
// but they look a few dozen instructions ahead, and one product of a field is that long.
type Flow struct {
	*File
	free   []int
	begin  int // of the steps to come: see Begin
	steps  []*Value
	stored map[string]*Value   // by address: the last store
	loaded map[string][]*Value // and the loads behind it
}

// A Value is a vector, and the instruction that makes it.
type Value struct {
	reg     int
	address string // of one that stays in memory: see Operand
	word    bool   // the address holds one word for all lanes: see Constant
	fixed   bool   // in a register that the flow does not manage

	text  func(d *Value) string
	kind  kind
	in    []*Value
	after []*Value // accesses to memory that come first
	tied  bool     // overwrites in[0], which nothing else reads
	kept  bool     // goes to a register that the flow does not manage: see Assign

	uses   int // by steps that are not placed
	begin  int
	placed bool
	ready  int // the cycle from which it may be used
}

type kind int

const (
	simple kind = iota
	product
	load
	store
)

// A core is what steps are ordered for: how many it starts in a cycle, how many of them products,
// and how long results take.
type core struct {
	width, products int
	latency         [store + 1]int
}

// cores are nobody's, and near to all of their set.
var cores = map[ISA]core{
	AVX2:   {4, 2, [...]int{simple: 1, product: 3, load: 1, store: 3}},
	AVX512: {3, 2, [...]int{simple: 1, product: 5, load: 1, store: 3}},
	NEON:   {3, 1, [...]int{simple: 1, product: 4, load: 3, store: 3}},
}

// lookAhead is how far a step may overtake the first one that waits.
const lookAhead = 160

// Fixed is the value that a register holds throughout.
func Fixed(reg int) *Value { return &Value{reg: reg, fixed: true, placed: true} }

// Flow emits the code that build describes. It leaves the registers below from alone.
func (f *File) Flow(from int, build func(*Flow)) {
	w := &Flow{File: f, stored: map[string]*Value{}, loaded: map[string][]*Value{}}
	for r := from; r < f.Registers(); r++ {
		w.free = append(w.free, r)
	}
	build(w)
	for cycle := 0; len(w.steps) > 0; cycle++ {
		products := cores[f.ISA].products
		for range cores[f.ISA].width {
			if i := w.next(cycle, products == 0); i >= 0 {
				if w.steps[i].kind == product {
					products--
				}
				w.place(i, cycle)
			}
		}
	}
}

// Begin holds the steps that follow back until a cycle. Chains that all begin at once take the
// registers that any of them needs to go on.
func (w *Flow) Begin(cycle int) { w.begin = cycle }

func (w *Flow) step(k kind, text func(d *Value) string, in ...*Value) *Value {
	v := &Value{kind: k, text: text, begin: w.begin}
	for _, x := range in {
		switch {
		case x.address != "":
			w.reads(v, x.address)
		case !x.fixed:
			x.uses++
			v.in = append(v.in, x)
		}
	}
	w.steps = append(w.steps, v)
	return v
}

// Assign makes the step that computes x write to a fixed register, where x outlives the flow. No step may
// read x, and x must depend on every step that reads the register's old value.
func (w *Flow) Assign(to, x *Value) {
	if x.uses > 0 || x.tied || x.fixed {
		panic("asm: this value cannot be assigned to a register")
	}
	x.reg, x.kept = to.reg, true
}

func (v *Value) needsRegister() bool { return v.kind != store && !v.kept }

// reads and writes keep accesses to one address in their order. Addresses are compared as text.
func (w *Flow) reads(v *Value, address string) *Value {
	if s := w.stored[address]; s != nil {
		v.after = append(v.after, s)
	}
	w.loaded[address] = append(w.loaded[address], v)
	return v
}

func (w *Flow) writes(v *Value, address string) *Value {
	v.after = append(v.after, w.loaded[address]...)
	w.reads(v, address)
	w.stored[address], w.loaded[address] = v, nil
	return v
}

// next finds the first step that can start in a cycle, or -1.
func (w *Flow) next(cycle int, multiplied bool) int {
	for i, v := range w.steps[:min(len(w.steps), lookAhead)] {
		switch {
		case multiplied && v.kind == product || v.begin > cycle:
		case slices.ContainsFunc(v.in, func(x *Value) bool { return !x.placed || x.ready > cycle }):
		case slices.ContainsFunc(v.after, func(x *Value) bool { return !x.placed }):
		case w.fits(i):
			return i
		case i == 0:
			panic("asm: the flow, as it is written, needs more registers than there are")
		}
	}
	return -1
}

// fits says whether the steps that step i overtakes still find registers.
func (w *Flow) fits(i int) bool {
	free, used := len(w.free), map[*Value]int{}
	for _, v := range append([]*Value{w.steps[i]}, w.steps[:i]...) {
		for _, x := range v.in {
			if used[x]++; used[x] == x.uses {
				free++
			}
		}
		if v.needsRegister() {
			if free--; free < 0 {
				return false
			}
		}
	}
	return true
}

func (w *Flow) place(i, cycle int) {
	v := w.steps[i]
	w.steps = slices.Delete(w.steps, i, i+1)
	for _, x := range slices.Backward(v.in) {
		if x.uses--; x.uses == 0 {
			w.free = append(w.free, x.reg)
		}
	}
	if v.needsRegister() {
		last := len(w.free) - 1
		v.reg, w.free = w.free[last], w.free[:last]
		if v.uses == 0 || v.tied && v.reg != v.in[0].reg {
			panic("asm: a value is never used, or overwritten before its last use: " + v.text(v))
		}
	}
	v.placed, v.ready = true, cycle+cores[w.ISA].latency[v.kind]
	w.I("%s", v.text(v))
}
