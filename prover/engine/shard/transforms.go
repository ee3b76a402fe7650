package shard

import (
	"math/bits"
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/platform/memory"
)

// A participant often needs only some rows of a low-degree extension, because other participants have the rest or
// because memory is short. blocks.go decides which rows those are, and this file runs the NTTs that compute them.
//
// The extension is in bit-reversed order, so it consists of consecutive cosets, each as high as the source, which can
// be computed independently. For example, an extension from 8 to 32 rows has four cosets, and coset c has the rows 8c
// to 8c+7. To get only rows 16-23, a caller passes the destinations {nil, nil, buffer, nil}.

// extendOnDevice computes some cosets of an extension to 2^logRows rows. cosets[c] receives the rows of coset c, or is
// nil to skip them. One destination may alias the source.
//
// src.Values has one polynomial in each column. It holds either their coefficients, or their values on the coset
// src.From·H in the row order src.Order, where H is the subgroup of the source's height.
func (p *participant[T]) extendOnDevice(cosets [][]field.Elem, src extensionSource, logRows int) {
	_, isCPU := p.dev.(*device.CPU)
	switch {
	case !isCPU:
		p.extendWithDeviceTransforms(cosets, src, logRows)
	case src.isCoefficients:
		p.extendCoefficientsOnCPU(cosets, src.Values, logRows)
	default:
		p.extendValuesOnCPU(cosets, src, logRows)
	}
}

// extendCoefficientsOnCPU evaluates each wanted coset separately.
func (p *participant[T]) extendCoefficientsOnCPU(cosets [][]field.Elem, coeffs matrix.Matrix, logRows int) {
	logHeight := ntt.Log(coeffs.Height())
	overwritesCoeffs := func(rows []field.Elem) bool { return &rows[0] == &coeffs.Values[0] }
	device.Each(p.dev, len(cosets), func(c int) {
		if rows := cosets[c]; rows != nil && !overwritesCoeffs(rows) {
			p.evaluateCoset(rows, coeffs, logRows, c<<logHeight)
		}
	})
	// The coset that overwrites the coefficients, if there is one, must come last.
	device.Each(p.dev, len(cosets), func(c int) {
		if rows := cosets[c]; rows != nil && overwritesCoeffs(rows) {
			p.evaluateCoset(rows, coeffs, logRows, c<<logHeight)
		}
	})
}

// extendValuesOnCPU extends to the wanted cosets in one transform. The transform's table of twiddle factors grows with
// the number of cosets that it spans, so it spans as few as it can.
func (p *participant[T]) extendValuesOnCPU(cosets [][]field.Elem, src extensionSource, logRows int) {
	logHeight := ntt.Log(src.Values.Height())
	first, count := alignedCosetRange(cosets)
	shift := p.job.rowPoint(logRows, first<<logHeight)
	p.extendCosets(cosets[first:first+count], src.Values.Values, src.Values.Width, logHeight, src.Order, src.From, shift)
}

// alignedCosetRange returns the smallest range that has all non-nil cosets, and whose length is a power of two that
// divides its start. For example, cosets 4 and 6 need the range 4-7, and cosets 3 and 4 need the range 0-7.
func alignedCosetRange(cosets [][]field.Elem) (first, count int) {
	first = slices.IndexFunc(cosets, func(rows []field.Elem) bool { return rows != nil })
	last := len(cosets) - 1
	for cosets[last] == nil {
		last--
	}
	count = 1 << bits.Len(uint(first^last))
	return first &^ (count - 1), count
}

// extendWithDeviceTransforms has the device interpolate the source if necessary, and evaluate each wanted coset.
func (p *participant[T]) extendWithDeviceTransforms(cosets [][]field.Elem, src extensionSource, logRows int) {
	f, width, logHeight := p.job.Sys.Ext.Base, src.Values.Width, ntt.Log(src.Values.Height())
	coeffs := matrix.Get(1<<logHeight, width)
	defer coeffs.Put()
	copy(coeffs.Values, src.Values.Values)
	// Interpolate treats the values as if they were on H, so for a polynomial P it gives the coefficients of
	// P(src.From·X). Dividing each coset's shift by src.From makes up for that. Given coefficients need no correction.
	if src.isCoefficients {
		src.From = f.One()
	} else {
		p.dev.Interpolate(f, coeffs, src.Order)
	}
	for c, rows := range cosets {
		if rows != nil {
			values := p.dev.Evaluate(f, coeffs, f.Mul(p.job.rowPoint(logRows, c<<logHeight), f.Inv(src.From)), logHeight)
			copy(rows, values.Values)
			values.Put()
		}
	}
}

// evaluateCoset evaluates the polynomials in the columns of coeffs on one coset of an extension to 2^logRows rows. The
// coset begins at row number first, and its values are written to rows.
//
// The chunk of a quotient has too few columns to divide them among the threads, so the rows are divided instead. A
// large coset is split into 64 smaller cosets, the parts, of m rows each:
//
//  1. X^m is a constant c on a part, so a polynomial P agrees there with its remainder modulo X^m - c. If P is written
//     as Σ X^(m·i)·P_i(X), with each P_i of degree below m, that remainder is Σ c^i·P_i(X). One NTT of size 64 over i
//     gives the remainders of all parts.
//  2. Each remainder is evaluated on its part, by an NTT of size m. These NTTs run in parallel.
//
// For example, with m = 2, the remainder of a0 + a1·X + a2·X² + a3·X³ is (a0 + c·a2) + (a1 + c·a3)·X.
func (p *participant[T]) evaluateCoset(rows []field.Elem, coeffs matrix.Matrix, logRows, first int) {
	const logParts, leastLogPart = 6, 6 // 64 parts of at least 64 rows
	f, logHeight := p.job.Sys.Ext.Base, ntt.Log(coeffs.Height())
	shift, logPart := p.job.rowPoint(logRows, first), logHeight-logParts
	if p.dev.Workers() == 1 || logPart < leastLogPart {
		ntt.Evaluate(f, p.dev.For, rows, coeffs.Values, coeffs.Width, logHeight, shift, logHeight)
		return
	}
	partWords := coeffs.Width << logPart
	memory.ReadyOn(p.dev.For, field.Words(rows)) // Fault in the pages of rows in parallel.
	// Step 1 views the coefficients as 64 wide rows, of which row i holds P_i.
	ntt.Evaluate(f, p.dev.For, rows, coeffs.Values, partWords, logParts, f.Exp2(shift, logPart), logParts)
	// Step 2 replaces each remainder by its values.
	p.dev.For(1<<logParts, func(from, to int) {
		for i := from; i < to; i++ {
			part := rows[i*partWords:][:partWords]
			ntt.Evaluate(f, tree.Sequential, part, part, coeffs.Width, logPart, p.job.rowPoint(logRows, first+i<<logPart), logPart)
		}
	})
}

// extendCosets is ntt.ExtendCosets on the workers of the device, for a source of 2^logHeight rows. It uses
// ntt.ExtendInBlocks instead if the matrix is too narrow to keep the workers busy.
func (p *participant[T]) extendCosets(cosets [][]field.Elem, values []field.Elem, width, logHeight int, in ntt.Order, from, shift field.Elem) {
	extend := ntt.ExtendCosets
	if ntt.InBlocks(width, logHeight, p.dev.Workers()) {
		extend = ntt.ExtendInBlocks
	}
	extend(p.job.Sys.Ext.Base, p.dev.For, cosets, values, width, logHeight, in, from, shift)
}
