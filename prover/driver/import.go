package driver

import (
	"rpp-node/prover/device"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
)

// importer is the device that Importing returns. A key asks it for the same trees as an exporter.
type importer struct {
	device.Device
	nodes []merkle.Digest // of the cosets that have no tree yet, which are the first cosets
}

// ImportedNodes is the width of the level of the key's Merkle tree that Importing takes, or 0 if the tree has no such level.
func (p KeyPlan) ImportedNodes() int { return p.leaves() >> logGroup }

// Importing returns a device for building one key from a level of its Merkle tree, without hashing the rows below that level.
//
// The key must still be compared with the system's commitment. That detects wrong nodes. It also detects accidentally
// changed values, because the first rows of each LDE are hashed, and every value contributes to them.
func Importing(dev device.Device, nodes []merkle.Digest) device.Device {
	return &importer{dev, nodes}
}

// Tree implements device.Device.
func (i *importer) Tree(s merkle.Suite, base []merkle.Digest, mats []matrix.Matrix, stop int) *tree.Tree {
	width := tallest(mats) >> logGroup
	if width < stop {
		return i.Device.Tree(s, base, mats, stop)
	}
	first := len(i.nodes) - width
	level := i.nodes[first:]
	i.nodes = i.nodes[:first]
	return tree.Rebuild(s, i.For, level, mats, stop)
}
