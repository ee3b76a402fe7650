package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"rpp-node/prover/goldilocks/poseidon2/internal/plan"
)

// An allocator assigns registers to the values of a loop, and emits its instructions. A value that is in memory stays there,
// and instructions take it as their memory operand. If no register is free, the value with the most distant use is spilled.
type allocator struct {
	*file
	holders []*value          // by register, or nil if the register is free
	pinned  map[*value]string // the registers of invariants, which follow those of holders
	homes   map[*value]string // the addresses of the values that are in memory
	uses    map[*value][]int  // the positions of the instructions that have not been emitted
	slots   []*value          // by vector of the scratch memory
}

func newAllocator(f *file, body []*value) *allocator {
	a := &allocator{
		file: f, holders: make([]*value, f.Registers()),
		pinned: map[*value]string{}, homes: map[*value]string{}, uses: map[*value][]int{},
	}
	for position, v := range body {
		for _, x := range v.in {
			a.uses[x] = append(a.uses[x], position)
		}
	}
	return a
}

// broadcast emits the code before the loop. The most used invariants get so many registers, and the others get slots.
func (a *allocator) broadcast(body []*value, registers int) {
	var addresses []string
	equal := map[string][]*value{}
	for _, v := range body {
		for _, x := range v.in {
			if !x.invariant() {
				continue
			}
			at := fmt.Sprintf("%d(%s)", 8*x.at.limb, constant)
			if x.op == opLiteral {
				at = a.literal(math.Float64bits(x.number))
			}
			if equal[at] == nil {
				addresses = append(addresses, at)
			}
			equal[at] = append(equal[at], x)
		}
	}
	slices.SortStableFunc(addresses, func(x, y string) int { return len(equal[y]) - len(equal[x]) })
	for rank, at := range addresses {
		last := len(a.holders) - 1
		a.I("VBROADCASTSD %s, %s", at, a.V(last))
		if rank < registers {
			a.holders = a.holders[:last]
			for _, v := range equal[at] {
				a.pinned[v] = a.V(last)
			}
			continue
		}
		slot := a.spill(last, equal[at][0])
		for _, v := range equal[at] {
			a.homes[v] = slot
		}
	}
}

// spill stores a register in a slot, which belongs to v until its last use, and returns the slot's address.
func (a *allocator) spill(register int, v *value) string {
	slot := slices.IndexFunc(a.slots, func(x *value) bool { return len(a.uses[x]) == 0 && !x.invariant() })
	if slot < 0 {
		slot = len(a.slots)
		a.slots = append(a.slots, nil)
	}
	if len(a.slots)*a.Bytes() > plan.ScratchBytes {
		panic("a kernel needs more scratch memory than there is")
	}
	a.slots[slot] = v
	address := fmt.Sprintf("%d(%s)", slot*a.Bytes(), scratch)
	a.I("VMOVUPD %s, %s", a.V(register), address)
	return address
}

// register returns the register of x, or "" if x is only in memory.
func (a *allocator) register(x *value) string {
	if r := slices.Index(a.holders, x); r >= 0 {
		return a.V(r)
	}
	return a.pinned[x]
}

func (a *allocator) operand(x *value) string { return cmp.Or(a.register(x), a.homes[x]) }

// assign gives v a register. It spills none of the values to keep.
func (a *allocator) assign(v *value, keep []*value) string {
	r := slices.Index(a.holders, nil)
	if r < 0 {
		for i, x := range a.holders {
			if !slices.Contains(keep, x) && (r < 0 || a.uses[x][0] > a.uses[a.holders[r]][0]) {
				r = i
			}
		}
		if x := a.holders[r]; a.homes[x] == "" {
			a.homes[x] = a.spill(r, x)
		}
	}
	a.holders[r] = v
	return a.V(r)
}

// fetch returns the register of x, and loads it if necessary.
func (a *allocator) fetch(x *value, keep []*value) string {
	if a.register(x) == "" {
		a.I("VMOVUPD %s, %s", a.homes[x], a.assign(x, keep))
	}
	return a.register(x)
}

// expendable reports whether the current instruction may overwrite the register of its input x.
func (a *allocator) expendable(x *value) bool {
	uses := a.uses[x]
	return slices.Contains(a.holders, x) && uses[0] == uses[len(uses)-1]
}

// result gives v the register of an input that it may overwrite, or another register.
func (a *allocator) result(v *value) string {
	if i := slices.IndexFunc(v.in, a.expendable); i >= 0 {
		return a.overwrite(v.in[i], v)
	}
	return a.assign(v, v.in)
}

func (a *allocator) overwrite(x, v *value) string {
	a.holders[slices.Index(a.holders, x)] = v
	return a.register(v)
}

func (a *allocator) emit(v *value) {
	address := fmt.Sprintf("%d(%s)", v.at.limb*limbBytes+v.vector*a.Bytes(), row)
	switch {
	case v.invariant():
	case v.op == opLoad:
		a.homes[v] = address
	case v.op == opStore:
		for x, home := range a.homes {
			if home == address && len(a.uses[x]) > 0 {
				panic("a kernel overwrites a limb that it still needs")
			}
		}
		a.I("VMOVUPD %s, %s", a.fetch(v.in[0], nil), address)
	case len(v.in) == 1: // The immediate rounds to the nearest integer, without an exception.
		a.I("%s $8, %s, %s", v.op, a.fetch(v.in[0], nil), a.result(v))
	case strings.HasPrefix(v.op, "VF"):
		a.fused(v)
	default:
		x, y := v.in[0], v.in[1]
		if v.op == "VADDPD" && a.register(x) == "" {
			x, y = y, x
		}
		first := a.fetch(x, v.in)
		a.I("%s %s, %s, %s", v.op, a.operand(y), first, a.result(v))
	}
	for _, x := range v.in {
		a.uses[x] = a.uses[x][1:]
		if r := slices.Index(a.holders, x); r >= 0 && len(a.uses[x]) == 0 {
			a.holders[r] = nil
		}
	}
}

// fused emits ±x·y ± z. The instruction overwrites one of its operands, which is copied if it is still needed or in memory.
// One of the other two operands may be in memory.
func (a *allocator) fused(v *value) {
	inMemory := func(x *value) bool { return a.register(x) == "" }
	target := slices.IndexFunc(v.in, a.expendable)
	if target < 0 {
		target = slices.IndexFunc(v.in, inMemory)
	}
	if target < 0 {
		target = 2
	}
	others := slices.Delete(slices.Clone(v.in), target, target+1)
	form := "213"
	if inMemory(others[0]) {
		slices.Reverse(others)
		form = "132"
	}
	if target == 2 {
		form = "231"
	}
	second := a.fetch(others[0], v.in)
	third := a.operand(others[1])
	if x := v.in[target]; a.expendable(x) {
		a.overwrite(x, v)
	} else {
		a.I("VMOVUPD %s, %s", a.operand(x), a.assign(v, v.in))
	}
	a.I("%s%sPD %s, %s, %s", v.op, form, third, second, a.register(v))
}
