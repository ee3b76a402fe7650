package asm

import (
	"slices"
	"strings"
)

// An allocator gives registers to the nodes of a graph, and emits its instructions. If no register is free,
// it evicts the value whose next use is furthest away.
type allocator struct {
	*File
	holders []*Node // by register
	free    []int
	pinned  map[*Node]bool
	homes   map[*Node]string // the addresses of the values that are in memory
	uses    map[*Node][]int  // the positions of the instructions that have not been emitted
	slots   []string         // the unused addresses for evicted values
}

// Graph emits the loads of the pinned constants, and returns a function that emits the instructions, which
// may be the body of a loop. They use all vector registers, and may overwrite the vectors at the addresses in slots.
func (f *File) Graph(g *Graph, o Order, slots []string) (body func()) {
	a := &allocator{
		File: f, holders: make([]*Node, f.Registers()), slots: slots,
		pinned: map[*Node]bool{}, homes: map[*Node]string{}, uses: map[*Node][]int{},
	}
	for r := range a.holders {
		a.free = append(a.free, r)
	}
	code := g.ordered(o)
	for position, n := range code {
		for _, x := range n.in {
			a.uses[x] = append(a.uses[x], position)
			a.homes[x] = x.address
		}
	}
	a.pin(code, o.Pinned)
	return func() {
		for _, n := range code {
			a.emit(n)
		}
	}
}

// pin does not count the addend of a fused instruction, which is usually overwritten and so needs a load anyway.
func (a *allocator) pin(code []*Node, most int) {
	var constants []*Node
	count := map[*Node]int{}
	for _, n := range code {
		for _, x := range n.in[:min(len(n.in), 2)] {
			count[x]++
			if x.op == opConstant && count[x] == 2 {
				constants = append(constants, x)
			}
		}
	}
	slices.SortStableFunc(constants, func(x, y *Node) int { return count[y] - count[x] })
	for _, x := range constants[:min(len(constants), most)] {
		a.fetch(x, nil)
		a.pinned[x] = true
	}
}

func (a *allocator) inRegister(x *Node) bool { return slices.Contains(a.holders, x) }

func (a *allocator) register(x *Node) string { return a.V(slices.Index(a.holders, x)) }

// take gives x a register. It evicts none of the values to keep.
func (a *allocator) take(x *Node, keep []*Node) string {
	if len(a.free) == 0 {
		a.evict(keep)
	}
	a.holders[a.free[0]], a.free = x, a.free[1:]
	return a.register(x)
}

func (a *allocator) evict(keep []*Node) {
	var victim *Node
	for _, x := range a.holders {
		if !a.pinned[x] && !slices.Contains(keep, x) && (victim == nil || a.uses[x][0] > a.uses[victim][0]) {
			victim = x
		}
	}
	if a.homes[victim] == "" {
		if len(a.slots) == 0 {
			panic("asm: a graph needs more slots than there are")
		}
		a.homes[victim], a.slots = a.slots[0], a.slots[1:]
		a.I("VMOVUPD %s, %s", a.register(victim), a.homes[victim])
	}
	a.release(victim)
}

func (a *allocator) release(x *Node) {
	r := slices.Index(a.holders, x)
	a.holders[r], a.free = nil, append(a.free, r)
}

func (a *allocator) load(x *Node, to string) {
	if x.op == opConstant {
		a.I("VBROADCASTSD %s, %s", a.homes[x], to)
	} else {
		a.I("VMOVUPD %s, %s", a.homes[x], to)
	}
}

// fetch returns the register of x, and loads it if necessary.
func (a *allocator) fetch(x *Node, keep []*Node) string {
	if !a.inRegister(x) {
		a.load(x, a.take(x, keep))
	}
	return a.register(x)
}

// operand returns the register or the address of x, and the suffix that the instruction then needs.
func (a *allocator) operand(x *Node) (suffix, operand string) {
	switch {
	case a.inRegister(x):
		return "", a.register(x)
	case x.op == opConstant:
		return ".BCST", a.homes[x]
	}
	return "", a.homes[x]
}

// expendable reports whether the current instruction may overwrite the register of its input x.
func (a *allocator) expendable(x *Node) bool {
	uses := a.uses[x]
	return a.inRegister(x) && !a.pinned[x] && uses[0] == uses[len(uses)-1]
}

// overwritten gives n a register that holds its input x.
func (a *allocator) overwritten(n, x *Node) string {
	switch {
	case a.expendable(x):
		a.holders[slices.Index(a.holders, x)] = n
	case a.homes[x] != "":
		a.load(x, a.take(n, n.in))
	default:
		a.I("VMOVUPD %s, %s", a.register(x), a.take(n, n.in))
	}
	return a.register(n)
}

// result gives n the register of an input that it may overwrite, or another register.
func (a *allocator) result(n *Node) string {
	if i := slices.IndexFunc(n.in, a.expendable); i >= 0 {
		return a.overwritten(n, n.in[i])
	}
	return a.take(n, n.in)
}

func (a *allocator) emit(n *Node) {
	for _, x := range n.in {
		if x.op == opRow && len(a.uses[x]) > 1 {
			a.fetch(x, n.in)
		}
	}
	switch {
	case n.op == opStore:
		a.I("VMOVUPD %s, %s", a.fetch(n.in[0], n.in), n.address)
	case strings.HasPrefix(n.op, "VF"):
		a.fused(n)
	case len(n.in) == 1:
		_, x := a.operand(n.in[0])
		a.I("%s %s, %s", n.op, x, a.result(n))
	case len(n.in) == 2:
		a.binary(n)
	default: // The instruction overwrites its first operand.
		a.I("%s %s, %s, %s", n.op, a.fetch(n.in[2], n.in), a.fetch(n.in[1], n.in), a.overwritten(n, n.in[0]))
	}
	for _, x := range n.in {
		a.uses[x] = a.uses[x][1:]
		if a.inRegister(x) && !a.pinned[x] && (len(a.uses[x]) == 0 || x.op == opConstant) {
			a.release(x)
		}
		if len(a.uses[x]) == 0 && a.homes[x] != x.address {
			a.slots = slices.Insert(a.slots, 0, a.homes[x])
		}
	}
}

func (a *allocator) binary(n *Node) {
	x, y := n.in[0], n.in[1]
	if (n.op == "VADDPD" || n.op == "VMULPD") && !a.inRegister(x) {
		x, y = y, x
	}
	first := a.fetch(x, n.in)
	if !strings.HasSuffix(n.op, "PD") { // An integer instruction might broadcast only half of a constant.
		a.fetch(y, n.in)
	}
	suffix, second := a.operand(y)
	a.I("%s%s %s, %s, %s", n.op, suffix, second, first, a.result(n))
}

// fused emits an instruction that overwrites one of its three operands. One of the other two may be in memory.
func (a *allocator) fused(n *Node) {
	target := a.cheapestTarget(n)
	others := slices.Delete(slices.Clone(n.in), target, target+1)
	form := "213"
	if !a.inRegister(others[0]) {
		slices.Reverse(others)
		form = "132"
	}
	if target == 2 {
		form = "231"
	}
	second := a.fetch(others[0], n.in)
	suffix, third := a.operand(others[1])
	a.I("%s%sPD%s %s, %s, %s", n.op, form, suffix, third, second, a.overwritten(n, n.in[target]))
}

// cheapestTarget returns the operand of a fused instruction that costs least to overwrite.
func (a *allocator) cheapestTarget(n *Node) int {
	needsLoad := func(x *Node) bool { return !a.inRegister(x) }
	isConstant := func(x *Node) bool { return x.op == opConstant }
	for _, suits := range []func(*Node) bool{a.expendable, needsLoad, isConstant} {
		for _, i := range []int{2, 0, 1} {
			if suits(n.in[i]) {
				return i
			}
		}
	}
	return 2
}
