package aggregate

import (
	"encoding/binary"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/poseidon2"
)

// Digest is a Poseidon2 digest, or any other block of eight elements.
type Digest = gadget.Digest

var (
	base   = machine.Field
	sponge = poseidon2.New(base, machine.SpongeCells*machine.BlockLen)
)

// tag separates the kinds of message. The numbers are part of the format.
type tag int

// The messages, with their blocks.
const (
	tagRecord  tag = 1 // the blocks of a record
	tagJoint   tag = 2 // chain and open flag, root, height, list, fees
	tagItem    tag = 3 // key ID, linked flag, public values
	tagPair    tag = 4 // both counts, left items, right items
	tagKey     tag = 5 // a fingerprint in 16 limbs
	tagProgram tag = 6 // an entry of a set: a program's commitment
	tagLeaf    tag = 7 // an entry of a set: key ID, seed, chain ID
	tagEarlier tag = 8 // an entry of a set: the root of an earlier set
)

// header is the first block of a message of n further blocks.
func (t tag) header(n int) Digest { return integers(uint32(t), uint32(n)) }

// hash is the sponge of Merkle leaves over the header and the blocks.
func (t tag) hash(blocks ...Digest) (d Digest) {
	var message []field.Elem
	for _, block := range append([]Digest{t.header(len(blocks))}, blocks...) {
		message = append(message, block[:]...)
	}
	sponge.Sponge(d[:], message, machine.Rate)
	return d
}

// hashCells is hash in a program.
func (t tag) hashCells(b *program.Builder, cells ...program.Cell) program.Cell {
	return b.HashBlocks(append([]program.Cell{b.ConstantBlock(t.header(len(cells)))}, cells...))
}

// integers returns the block that begins with the given integers.
func integers(values ...uint32) (d Digest) {
	for i, v := range values {
		d[i] = base.FromUint(uint64(v))
	}
	return d
}

// blocksOf cuts elements into blocks, and fills the last block with zeros.
func blocksOf(elements []field.Elem) []Digest {
	blocks := make([]Digest, (len(elements)+machine.BlockLen-1)/machine.BlockLen)
	for i := range blocks {
		copy(blocks[i][:], elements[i*machine.BlockLen:])
	}
	return blocks
}

// chainBlock holds a chain ID in limbs.
func chainBlock(chainID uint64) Digest { return gadget.LimbsOfU128(gadget.U128{Lo: chainID}) }

func flag(set bool) field.Elem {
	if set {
		return base.One()
	}
	return 0
}

// keyID names a leaf's verifying key in a program.
func keyID(fingerprint key.Digest) Digest {
	limbs := make([]field.Elem, len(fingerprint)/2)
	for i := range limbs {
		limbs[i] = base.FromUint(uint64(binary.LittleEndian.Uint16(fingerprint[2*i:])))
	}
	return tagKey.hash(blocksOf(limbs)...)
}
