package main

import (
	"fmt"
	"slices"

	"rpp-node/prover/internal/asm"
)

// A flow is straight-line vector code. It is written in an order that needs few registers, and emitted in an
// order that hides the latencies.
type flow struct {
	*asm.File
	free      []string
	steps     []*value
	lastStore *value
}

// A value is a vector, and the step that makes it.
type value struct {
	at      string // a register or an address
	fixed   bool   // it exists before the flow begins
	emit    func(v *value)
	in      []*value
	after   *value // a store follows the previous store
	isStore bool
	latency int

	uses   int // by steps that are not emitted yet
	placed bool
	ready  int // the cycle from which it may be used
}

// The steps are ordered for a core that starts so many in a cycle, with these latencies.
const (
	stepsPerCycle                          = 5
	integerLatency, loadLatency, fpLatency = 1, 1, 4
)

func fixed(at string) *value { return &value{at: at, fixed: true, placed: true} }

func (w *flow) step(latency int, emit func(v *value), in ...*value) *value {
	v := &value{emit: emit, latency: latency}
	for _, x := range in {
		if !x.fixed {
			x.uses++
			v.in = append(v.in, x)
		}
	}
	w.steps = append(w.steps, v)
	return v
}

// op is an instruction that writes a register. Its operands are in the assembler's order, without the result.
func (w *flow) op(latency int, name string, in ...*value) *value {
	return w.step(latency, func(v *value) {
		operands := ""
		for _, x := range in {
			operands += x.at + ", "
		}
		w.I("%s %s%s", name, operands, v.at)
	}, in...)
}

func (w *flow) load(name, address string) *value { return w.op(loadLatency, name, fixed(address)) }

func (w *flow) store(name string, x *value, address string) {
	w.write(x, func() { w.I("%s %s, %s", name, x.at, address) })
}

// write is a step that stores x. Such steps keep their order, because they may overlap.
func (w *flow) write(x *value, emit func()) {
	v := w.step(0, func(*value) { emit() }, x)
	v.isStore, v.after, w.lastStore = true, w.lastStore, v
}

// receive is the value that an earlier flow has left in a register.
func (w *flow) receive(register string) *value {
	w.free = slices.DeleteFunc(w.free, func(r string) bool { return r == register })
	return &value{at: register, placed: true}
}

// send ends a flow, and leaves two values in the given registers.
func (w *flow) send(registers [2]string, x [2]*value) {
	v := w.step(0, func(*value) {
		move := func(from, to string) {
			if from != to {
				w.I("VMOVUPD %s, %s", from, to)
			}
		}
		second := x[1].at
		if second == registers[0] {
			second = w.free[slices.IndexFunc(w.free, func(r string) bool { return r != registers[0] && r != x[0].at })]
			move(x[1].at, second)
		}
		move(x[0].at, registers[0])
		move(second, registers[1])
	}, x[:]...)
	v.isStore, v.after = true, w.lastStore
}

func (w *flow) add(x, y *value) *value { return w.op(fpLatency, "VADDPD", y, x) }
func (w *flow) sub(x, y *value) *value { return w.op(fpLatency, "VSUBPD", y, x) }

// fuse is x·y + z for VFMADD, x·y - z for VFMSUB and z - x·y for VFNMADD, with one rounding. Only z may be in memory.
func (w *flow) fuse(name string, x, y, z *value) *value {
	return w.step(fpLatency, func(v *value) {
		switch v.at {
		case x.at:
			w.I("%s213PD %s, %s, %s", name, z.at, y.at, x.at)
		case y.at:
			w.I("%s213PD %s, %s, %s", name, z.at, x.at, y.at)
		default:
			if v.at != z.at {
				w.I("VMOVUPD %s, %s", z.at, v.at)
			}
			w.I("%s231PD %s, %s, %s", name, x.at, y.at, v.at)
		}
	}, x, y, z)
}

// flush emits the steps. In each cycle it takes the first steps whose inputs are ready.
func (w *flow) flush() {
	for cycle := 0; len(w.steps) > 0; cycle++ {
		if !w.fits(0) {
			panic("the flow needs more registers than there are")
		}
		for range stepsPerCycle {
			for i, v := range w.steps {
				waits := slices.ContainsFunc(v.in, func(x *value) bool { return !x.placed || x.ready > cycle })
				if !waits && (v.after == nil || v.after.placed) && w.fits(i) {
					w.place(i, cycle)
					break
				}
			}
		}
	}
}

// fits reports whether step i, and after it the steps that it overtakes, all find registers.
func (w *flow) fits(i int) bool {
	free, used := len(w.free), map[*value]int{}
	for _, v := range append([]*value{w.steps[i]}, w.steps[:i]...) {
		for _, x := range v.in {
			if used[x]++; used[x] == x.uses {
				free++
			}
		}
		if !v.isStore {
			if free--; free < 0 {
				return false
			}
		}
	}
	return true
}

// place emits step i. Its result takes the register of an input that it is the last to read, if there is one.
func (w *flow) place(i, cycle int) {
	v := w.steps[i]
	w.steps = slices.Delete(w.steps, i, i+1)
	for _, x := range v.in {
		if x.uses--; x.uses == 0 {
			w.free = append(w.free, x.at)
		}
	}
	if !v.isStore {
		if v.uses == 0 {
			panic(fmt.Sprint("a value of cycle ", cycle, " is never used"))
		}
		v.at = w.take()
	}
	v.placed, v.ready = true, cycle+v.latency
	v.emit(v)
}

func (w *flow) take() string {
	last := len(w.free) - 1
	register := w.free[last]
	w.free = w.free[:last]
	return register
}
