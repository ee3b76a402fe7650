package shard

import (
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard/divided"
	"rpp-node/prover/system"
)

// Preprocessed is the part of a proving key that covers the preprocessed columns: their low-degree extension (LDE) and
// its Merkle tree. An ordinary key stores both in full. To save memory, a compact key stores only a part (see Open),
// and a divided key leaves both to the shards (see package divided).
type Preprocessed struct {
	LDE  []matrix.Matrix // by matrix of the commitment; whole, bit-reversed
	Tree *tree.Tree
	// Open is nil unless the key is compact. In a compact key, the LDE of a sharded matrix may have only the rows of the
	// quotient domain, and Tree has only the top levels. Open supplies the rest for the queries: it returns the rows at
	// the given leaves, by leaf and matrix, and the digests of nodes on their authentication paths.
	//
	// A participant with a compact key must prove alone (Part.Alone), with one shard or with Part.Frugal.
	Open func(dev device.Device, leaves []int, nodes []tree.Node) (map[int][][]field.Elem, []merkle.Digest)

	// hiddenValue holds the cache of a divided key, without exporting it. The other fields of such a key are empty.
	//lint:ignore U1000 The package hidden reaches it through a promoted method.
	hiddenValue
}

// Preprocess extends the preprocessed columns of s and builds the tree over them. It returns nil if there are no such
// columns. The tree's top is the circuit's preprocessed commitment.
func Preprocess(s *system.System, dev device.Device) *Preprocessed {
	if dev == nil {
		dev = new(device.CPU)
	}
	if !s.HasPreprocessed() {
		return nil
	}
	p := &Preprocessed{}
	f := s.Ext.Base
	logMax := 0
	var list []device.Extension
	var leaves, copies []matrix.Matrix
	for i := range s.Circuit.Tables {
		t := &s.Circuit.Tables[i]
		if t.PrepWidth == 0 {
			continue
		}
		log := ntt.Log(t.PrepHeight()) + s.LogCosets()
		lde := matrix.New(1<<log, t.PrepWidth)
		values := matrix.Matrix{Width: t.PrepWidth, Values: t.Prep}
		if s.Hides() { // The copy interleaves rows of zeros, to reach the height of the masked trace.
			values = divided.CopyValues(s, i, 0, dev.For)
			copies = append(copies, values)
		}
		list = append(list, device.Extension{Rows: lde, Values: values, Order: ntt.Natural, From: f.One(), Shift: f.Generator()})
		logMax = max(logMax, log)
		p.LDE, leaves = append(p.LDE, lde), append(leaves, lde)
		if salt := s.Hiding().Salt; salt > 0 {
			leaves = append(leaves, matrix.Matrix{Width: salt, Values: s.PrepSalts[i]})
		}
	}
	dev.Extend(f, list)
	putAll(copies)
	p.Tree = dev.Tree(s.Suite(), nil, leaves, 1<<merkle.LogCap(s.FRI.CapHeight, logMax))
	return p
}

// keyLacksRows reports whether the key omits rows of a preprocessed matrix whose LDE has the given log height.
func (j *Job) keyLacksRows(log int) bool {
	if j.Prep == nil || j.Prep.Open == nil {
		return false
	}
	for i, m := range j.Round(system.Preprocessed).Mats {
		if j.LDELog(&m) == log && j.Prep.LDE[i].Height() < 1<<log {
			return true
		}
	}
	return false
}
