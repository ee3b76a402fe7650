package main

import (
	"fmt"

	"rpp-node/prover/internal/asm"
)

// neon writes the kernels of arm64, which hold an element in one word. The forward passes leave any
// congruent words in a buffer. All other results are canonical.
type neon struct{ *asm.Scalar }

// logFactorBytes is the log of the size of an asm.WordFactor in memory.
const logFactorBytes = 4

func writeNEON() {
	g := neon{asm.NewScalar()}
	g.I(`#include "go_asm.h"`)
	for _, k := range []kernel{
		{name: "forward2", layers: 1},
		{name: "forward4", layers: 2},
		{name: "forwardLast", layers: 2, toMatrix: true},
		{name: "inverse2", layers: 1, inverse: true},
		{name: "inverse4", layers: 2, inverse: true},
	} {
		g.pass(k)
	}
	g.expand()
	g.Write("kernels_neon_arm64.s")
}

// begin starts a kernel, and returns a function that addresses the fields of its pass.
func (g neon) begin(name string) func(field string) string {
	g.Text(name, "p")
	p := g.Argument("p")
	return func(field string) string { return fmt.Sprintf("pass_%s(%s)", field, p) }
}

// expand emits the conversion of the nodes to factors.
func (g neon) expand() {
	field := g.begin("expand")
	nodes, factors, node := g.Load(field("nodes")), g.Load(field("factors")), g.Reg()
	g.Loop(g.Load(field("run")), 1, func() {
		g.Read(nodes, 8, node)
		w := g.Prepare(node)
		g.Store(factors, 1<<logFactorBytes, w[:]...)
	})
	g.Return()
}

// runs takes registers for the address of a block's first run, and for the distances from it to the other
// runs. It returns the first register, and the addresses of the other runs.
func (g neon) runs(k kernel, start, gap string) (first string, others []string) {
	first = g.Load(start)
	g.Set(asm.Spare, gap)
	previous := "ZR"
	for _, distance := range g.Regs(1<<k.layers - 1) {
		g.I("ADD %s<<3, %s, %s", asm.Spare, previous, distance)
		others = append(others, fmt.Sprintf("(%s)(%s)", first, distance))
		previous = distance
	}
	return first, others
}

func (g neon) pass(k kernel) {
	field := g.begin(k.name)
	src, sources := g.runs(k, field("src"), field("srcGap"))
	dst, destinations := g.runs(k, field("dst"), field("dstGap"))
	node, run := g.Load(field("node")), g.Reg()
	xs := g.Regs(1 << k.layers)
	factors := g.Regs(2 * (len(xs) - 1)) // of the block's node, and of its children
	g.Loop(g.Load(field("blocks")), 1, func() {
		g.Set(asm.Spare, field("factors"))
		for l := range k.layers {
			g.I("ADD %s<<%d, %s", node, logFactorBytes, asm.Spare)
			g.Read(asm.Spare, 0, factors[2*l:][:2<<l]...)
		}
		g.AdvanceBy(node, field("nodeStep"))
		g.Set(run, field("run"))
		g.Loop(run, 1, func() {
			for i, address := range sources {
				g.Set(xs[i+1], address)
			}
			g.Read(src, 8, xs[0])
			if k.toMatrix {
				g.Canonical(xs[0]) // Every other word passes through a product.
			}
			g.layers(k, xs, factors, 1)
			for i, address := range destinations {
				g.I("MOVD %s, %s", xs[i+1], address)
			}
			g.Store(dst, 8, xs[0])
		})
		g.Set(run, field("run"))
		nextBlock := func(reg, step string) {
			g.Set(asm.Spare, step)
			g.I("SUB %s, %s", run, asm.Spare)
			g.I("ADD %s<<3, %s", asm.Spare, reg)
		}
		nextBlock(src, field("srcStep"))
		nextBlock(dst, field("dstStep"))
	})
	g.Return()
}

// layers emits the butterflies of a node and of the nodes below it, where node 1 is the block's node.
func (g neon) layers(k kernel, xs, factors []string, node int) {
	half := len(xs) / 2
	if half == 0 {
		return
	}
	w := asm.WordFactor(factors[2*(node-1):])
	if !k.inverse {
		for i := range half {
			g.forward(xs[i], xs[half+i], w, k.toMatrix && i == 0)
		}
	}
	g.layers(k, xs[:half], factors, 2*node)
	g.layers(k, xs[half:], factors, 2*node+1)
	if k.inverse {
		for i := range half {
			g.inverse(xs[i], xs[half+i], w)
		}
	}
}

// forward turns any words x and y into x + w·y and x - w·y. If x is canonical, the results can be so too.
func (g neon) forward(x, y string, w asm.WordFactor, canonical bool) {
	g.MulFactor(asm.Spare, y, w)
	g.Sub(y, x, asm.Spare)
	if canonical {
		g.Add(x, x, asm.Spare)
	} else {
		g.AddLazily(x, x, asm.Spare)
	}
}

// inverse turns x and y into x + y and w·(x - y).
func (g neon) inverse(x, y string, w asm.WordFactor) {
	g.Sub(asm.Spare, x, y)
	g.Neg(y, y)
	g.Sub(x, x, y)
	g.MulFactor(y, asm.Spare, w)
}
