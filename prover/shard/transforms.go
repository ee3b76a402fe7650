package shard

import (
	"math/bits"
	"slices"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/memory"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/ntt"
)

// extendOnDevice computes a part of a low-degree extension to 2^log rows. cosets has the destination of each coset of
// the source's height, or nil to skip that coset. One destination may alias the source values.
func (p *participant[T]) extendOnDevice(cosets [][]field.Elem, e extensionSource, log int) {
	f, width, logHeight := p.job.Sys.Ext.Base, e.Values.Width, ntt.Log(e.Values.Height())
	_, cpu := p.dev.(*device.CPU)
	if cpu && e.isCoefficients {
		// The coset that overwrites the coefficients must come last.
		for _, inPlace := range [...]bool{false, true} {
			device.Each(p.dev, len(cosets), func(c int) {
				if rows := cosets[c]; rows != nil && inPlace == (&rows[0] == &e.Values.Values[0]) {
					p.evaluateCoset(rows, e.Values, log, c<<logHeight)
				}
			})
		}
		return
	}
	if cpu {
		// The constants of a transform grow with the cosets, so it covers only the smallest aligned range of them.
		first, last := slices.IndexFunc(cosets, func(rows []field.Elem) bool { return rows != nil }), len(cosets)-1
		for cosets[last] == nil {
			last--
		}
		n := 1 << bits.Len(uint(first^last))
		first &^= n - 1
		p.extendCosets(cosets[first:first+n], e.Values.Values, width, logHeight, e.Order, e.From, p.job.rowPoint(log, first<<logHeight))
		return
	}
	coeffs := matrix.Get(1<<logHeight, width) // other devices have transforms of their own
	defer coeffs.Put()
	copy(coeffs.Values, e.Values.Values)
	if e.isCoefficients {
		e.From = f.One()
	} else {
		p.dev.Interpolate(f, coeffs, e.Order) // of f(From·X)
	}
	for c, rows := range cosets {
		if rows != nil {
			values := p.dev.Evaluate(f, coeffs, f.Mul(p.job.rowPoint(log, c<<logHeight), f.Inv(e.From)), logHeight)
			copy(rows, values.Values)
			values.Put()
		}
	}
}

// evaluateCoset evaluates polynomials on the coset that begins at the row first of 2^log committed rows. A quotient
// chunk has too few columns to divide them among the workers, so a large coset is split into 64 smaller cosets. With m
// = height/64, write f(X) = Σ X^(m·i)·f_i(X), where each f_i has degree below m. X^m is constant on a smaller coset, so
// one NTT of size 64 over i gives the remainders of f on all 64 cosets. These are then evaluated in parallel.
func (p *participant[T]) evaluateCoset(rows []field.Elem, coeffs matrix.Matrix, log, first int) {
	const logParts, leastLogPart = 6, 6
	f, logHeight := p.job.Sys.Ext.Base, ntt.Log(coeffs.Height())
	shift, logPart := p.job.rowPoint(log, first), logHeight-logParts
	if p.dev.Workers() == 1 || logPart < leastLogPart {
		ntt.Evaluate(f, p.dev.For, rows, coeffs.Values, coeffs.Width, logHeight, shift, logHeight)
		return
	}
	words := coeffs.Width << logPart
	memory.ReadyOn(p.dev.For, field.Words(rows))
	ntt.Evaluate(f, p.dev.For, rows, coeffs.Values, words, logParts, f.Exp2(shift, logPart), logParts)
	p.dev.For(1<<logParts, func(from, to int) {
		for i := from; i < to; i++ {
			part := rows[i*words:][:words]
			ntt.Evaluate(f, tree.Sequential, part, part, coeffs.Width, logPart, p.job.rowPoint(log, first+i<<logPart), logPart)
		}
	})
}

// extendCosets is ntt.ExtendCosets on the workers of the device.
func (p *participant[T]) extendCosets(cosets [][]field.Elem, values []field.Elem, width, log int, in ntt.Order, from, shift field.Elem) {
	extend := ntt.ExtendCosets
	if ntt.InBlocks(width, log, p.dev.Workers()) {
		extend = ntt.ExtendInBlocks
	}
	extend(p.job.Sys.Ext.Base, p.dev.For, cosets, values, width, log, in, from, shift)
}
