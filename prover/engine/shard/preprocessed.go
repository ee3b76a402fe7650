package shard

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard/divided"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// Preprocessed is the part of a proving key that covers the preprocessed columns. These columns are the same in every
// proof of a circuit, so their low-degree extension (LDE) and its Merkle tree can be computed once and stored. That
// takes much memory, and two kinds of key therefore store less and recompute the rest:
//
//	kind      LDE                                        Tree            the rest comes from
//	ordinary  all rows                                   all levels      -
//	compact   possibly only the quotient domain's rows   the top levels  Open, when the queries need it
//	divided   nil                                        nil             each participant, for its own shards
//
// Preprocess makes an ordinary key. Package divided explains divided keys.
type Preprocessed struct {
	LDE  []matrix.Matrix // by matrix of the commitment; not divided into shards, with the rows in bit-reversed order
	Tree *tree.Tree
	// Open is nil unless the key is compact. A query may hit any leaf, including those whose rows the key omits, so Open
	// recomputes what the queries need. It returns the rows at the given leaves, by leaf and matrix, and the digests of
	// the given nodes, which lie on the leaves' authentication paths.
	//
	// A participant with a compact key must have the mode Frugal, or the mode Alone and one shard.
	Open func(dev device.Device, leaves []int, nodes []tree.Node) (map[int][][]field.Elem, []merkle.Digest)
	// Cache is nil unless the key is divided.
	Cache *divided.Cache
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
	var extensions []device.Extension
	var leaves, copies []matrix.Matrix
	for i := range s.Circuit.Tables {
		t := &s.Circuit.Tables[i]
		if t.PrepWidth == 0 {
			continue
		}
		log := ntt.Log(t.PrepHeight()) + s.LogCosets()
		lde := matrix.New(1<<log, t.PrepWidth)
		values := matrix.Matrix{Width: t.PrepWidth, Values: t.Prep}
		if s.Hides() {
			// A zero-knowledge proof masks each trace, which makes it taller. Interleave rows of zeros to match it.
			values = divided.CopyValues(s, i, 0, dev.For)
			copies = append(copies, values)
		}
		extensions = append(extensions, device.Extension{Rows: lde, Values: values, Order: ntt.Natural, From: f.One(), Shift: f.Generator()})
		logMax = max(logMax, log)
		p.LDE, leaves = append(p.LDE, lde), append(leaves, lde)
		if salt := s.Hiding().Salt; salt > 0 { // The salt columns are hashed with the rows, but not extended.
			leaves = append(leaves, matrix.Matrix{Width: salt, Values: s.PrepSalts[i]})
		}
	}
	dev.Extend(f, extensions)
	putAll(copies)
	p.Tree = dev.Tree(s.Suite(), nil, leaves, 1<<merkle.LogCap(s.FRI.CapHeight, logMax))
	return p
}

// keyLacksRows reports whether the key is compact and omits rows of a preprocessed matrix whose LDE has the given log
// height. FRI's codeword of that height cannot then be computed from stored rows alone (see extendsCodeword).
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
