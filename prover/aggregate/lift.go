package aggregate

import (
	"fmt"
	"slices"

	"rpp-node/prover/aggregate/internal/check"
	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/system/codec"
)

// leafInput is the proof that a lift verifies.
type leafInput struct {
	seed    Digest
	chainID uint64
	at      membership // of the key with that seed and chain ID
	linked  bool
	publics []field.Elem // of all tables
	proof   *codec.Proof
}

// lift verifies a proof under one key. The circuit, the parameters, the heights and the preprocessed
// commitment are constants. The seed and the chain ID are advice, so that the program is the same on
// every chain, and the set ties them to the key.
func (c compiler) lift(k *leafKey) (*program.Program, error) {
	set, id := c.takeSet(), c.ConstantBlock(keyID(k.fingerprint))
	seed := c.take(func(in *input) Digest { return in.leaf.seed })
	chainID := c.take(func(in *input) Digest { return chainBlock(in.leaf.chainID) })
	c.assertMember(set, tagLeaf.hashCells(c.Builder, id, seed, chainID), func(in *input) *membership { return &in.leaf.at })

	st := &check.Statement{LogHeights: k.heights, Seed: c.Split(seed)}
	for _, d := range k.system.PrepCap {
		st.Preprocessed = append(st.Preprocessed, c.ConstantBlock(check.BlockOf(d)))
	}
	c.Section("the public values")
	count := 0
	for _, t := range k.system.Circuit.Tables {
		count += t.Publics
	}
	blocks, cells := c.takePublics(count)
	rest := cells
	for _, t := range k.system.Circuit.Tables {
		st.Publics, rest = append(st.Publics, rest[:t.Publics]), rest[t.Publics:]
	}
	if err := check.Verify(c.Builder, k.system, st, func(r *program.Run) *codec.Proof { return inputOf(r).leaf.proof }); err != nil {
		return nil, err
	}

	s := statement{c, k.variant.Rules(), cells}
	if err := s.assertValid(c.Elements(chainID)[:gadget.LimbsU64]); err != nil {
		return nil, err
	}
	record, counts, linked := make([]program.Cell, recordBlocks), make([]program.Value, machine.BlockLen), program.Value{}
	if s.Link != nil {
		i := slices.Index(ChainFamilies(), k.variant.Family)
		if i >= MaxChains {
			return nil, fmt.Errorf("a record has space for %d linked families", MaxChains)
		}
		c.Section("the joints")
		linked = c.Bit(c.advise(func(in *input) Digest { return Digest{flag(in.leaf.linked)} }))
		counts[1+i] = linked
		for j, end := range s.joints() {
			c.AssertZero(c.Mul(linked.Not(), end.open)) // a part of a block cannot be loose
			record[blockJoints+2*i+j] = c.selectBlock(linked, machine.Zero, end.digest)
		}
	}
	counts[0] = program.Integer(1)
	record[blockSet], record[blockCounts] = set, c.GatherValues(counts...)
	record[blockItems] = tagItem.hashCells(c.Builder, append([]program.Cell{id, c.GatherValues(linked)}, blocks...)...)
	return c.publish(record), nil
}

// takePublics returns the leaf's public values, in blocks and one by one.
func (c compiler) takePublics(count int) (blocks, cells []program.Cell) {
	for at := 0; at < count; at += machine.BlockLen {
		n := min(count-at, machine.BlockLen)
		block := c.Take(c.advise(func(in *input) (d Digest) {
			copy(d[:], in.leaf.publics[at:])
			return d
		}), n)
		blocks, cells = append(blocks, block), append(cells, c.Split(block)[:n]...)
	}
	return blocks, cells
}
