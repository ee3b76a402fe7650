package driver

import (
	"rpp-node/prover/definition"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/ntt"
	"rpp-node/prover/system"
)

// ExportCommitment passes the preprocessed commitment to an auditor, without building a key. It holds one coset of the
// values' domain at a time, and overwrites the system's values.
//
// The parts are those of Exporting, but the part of each of the tallest LDEs has only the sampled rows. A further, last part
// has the weighted sum of each row of those LDEs.
func (p KeyPlan) ExportCommitment(dev device.Device, auditor Auditor) error {
	s, out := p.Sys, p.newExporter(dev, auditor.Write)
	out.omitsTallest = true
	var sources []cosetSource
	for _, t := range p.tables() {
		source := newCosetSource(s, t, dev)
		defer source.rows.Put()
		sources = append(sources, source)
	}
	audit, err := newAudit(auditor, s.Ext.Base, sources, p.leaves())
	if err != nil {
		return err
	}
	cosets := 1 << s.LogCosets()
	for done := range cosets {
		if err := auditor.Begin(done, cosets); err != nil {
			return err
		}
		coset := cosets - 1 - done // An exporter needs the last coset first.
		evaluateAll(s, dev, sources, coset)
		var leaves []matrix.Matrix
		for _, source := range sources {
			leaves = source.appendSalted(s, leaves, source.rows, coset*source.rows.Height())
		}
		out.Tree(s.Suite(), nil, leaves, 1).Release()
		if err := audit.writeSums(dev, coset); err != nil {
			return err
		}
		if err := audit.writeSample(coset); err != nil {
			return err
		}
	}
	return nil
}

// ExportMemory predicts the memory of ExportCommitment, for a device with so many workers.
func (p KeyPlan) ExportMemory(workers int) KeyMemory {
	const levelsBytes = 64 // for each leaf of a tree that has all its levels
	s := p.Sys
	m := KeyMemory{Heap: definition.ValuesBytes(s)}
	var scratch, panelScratch, constants int64
	logMax := 0
	for _, t := range p.tables() {
		log := t.logHeight - s.LogMasking()
		all, each := ExtensionScratch(t.width, log, 0, workers)
		scratch += all
		panelScratch = max(panelScratch, each)
		constants += ntt.ConstantBytes(log) + ntt.ConstantBytes(t.logLDE)
		logMax = max(logMax, log)
		m.Building += t.bytes(log)
	}
	m.Building += min(scratch, int64(workers)*panelScratch)
	m.Building += min(constants, ntt.MaxConstantBytes+ntt.ConstantBytes(logMax))
	m.Building += levelsBytes<<logMax + tree.KeptBytes(1<<logMax) // The tree is built whole, and then copied.
	m.Building += field.WordBytes * (1<<logMax + turnCells)       // The audit has sums and sampled rows.
	return m
}

// cosetSource computes the LDE of one table's preprocessed columns, in cosets that are as tall as the values.
type cosetSource struct {
	keyTable
	// columns has the coefficients of the values, which spare each coset an inverse NTT. Only an extension can divide a
	// narrow table among many workers, so such a table keeps its values.
	columns      matrix.Matrix
	interpolated bool
	rows         matrix.Matrix // of the latest coset
}

func newCosetSource(s *system.System, t keyTable, dev device.Device) cosetSource {
	values := matrix.Matrix{Width: t.width, Values: s.Circuit.Tables[t.index].Prep}
	c := cosetSource{keyTable: t, columns: values, rows: matrix.Get(values.Height(), t.width)}
	c.interpolated = ntt.Occupies(t.width, ntt.Log(values.Height()), dev.Workers())
	if c.interpolated {
		dev.Interpolate(s.Ext.Base, values, ntt.Natural)
	}
	return c
}

// evaluateAll sets the rows of all sources to a coset. Tables that would leave workers idle are evaluated at the same time.
func evaluateAll(s *system.System, dev device.Device, sources []cosetSource, coset int) {
	var narrow []cosetSource
	for _, source := range sources {
		if device.SideBySide(source.width, dev.Workers()) {
			narrow = append(narrow, source)
		} else {
			source.evaluate(s, dev, coset)
		}
	}
	dev.For(len(narrow), func(from, to int) {
		for _, source := range narrow[from:to] {
			source.evaluate(s, dev, coset)
		}
	})
}

// evaluate sets the rows to a coset, which is numbered in the order of the committed rows.
//
// A hiding circuit commits to its n values with a zero after each value. If g interpolates the values alone, the committed
// polynomial is g(X)·(1 + X^n)/2. The second factor is constant on a coset of n points, so the zeros need no NTT.
func (c cosetSource) evaluate(s *system.System, dev device.Device, coset int) {
	const taskElements = 1 << 14
	f, log := s.Ext.Base, ntt.Log(c.rows.Height())
	shift := f.Mul(f.Generator(), f.Exp(f.Root(c.logLDE), uint64(field.ReverseBits(coset, s.LogCosets()))))
	if c.interpolated {
		ntt.Evaluate(f, dev.For, c.rows.Values, c.columns.Values, c.width, log, shift, log)
	} else {
		dev.Extend(f, []device.Extension{{Rows: c.rows, Values: c.columns, Order: ntt.Natural, From: f.One(), Shift: shift}})
	}
	if !s.Hides() {
		return
	}
	factor := f.Mul(f.Add(f.One(), f.Exp2(shift, log)), f.Inv(f.Add(f.One(), f.One())))
	parallel.Blocks(dev.For, len(c.rows.Values), taskElements, func(from, to int) {
		f.ScaleVec(c.rows.Values[from:to], c.rows.Values[from:to], factor)
	})
}
