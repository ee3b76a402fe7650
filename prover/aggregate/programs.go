package aggregate

import (
	"slices"

	"rpp-node/prover/aggregate/internal/check"
	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/system/codec"
)

// input is everything that a run of a program takes as advice.
type input struct {
	set Digest
	// earlier is the set of an adopt's child, and earlierAt is its place in set.
	earlier   Digest
	earlierAt membership
	leaf      leafInput    // of a lift
	children  []childInput // of the other programs
}

// childInput is a node that a program verifies.
type childInput struct {
	commitment Digest
	at         membership // of the commitment
	record     []Digest
	proof      *codec.Proof
}

// membership is the Merkle path of an entry of a set.
type membership struct {
	index    int
	siblings [setDepth]Digest
}

// compiler records the programs.
type compiler struct{ *program.Builder }

func inputOf(r *program.Run) *input { return r.Input.(*input) }

func (c compiler) advise(value func(*input) Digest) program.Advice {
	return c.AdviseOne(func(r *program.Run) program.Block { return value(inputOf(r)) })
}

// take returns a cell whose content the prover chooses.
func (c compiler) take(value func(*input) Digest) program.Cell {
	return c.Take(c.advise(value), machine.BlockLen)
}

// takeSet returns the root of the set. No program contains that root, because the set contains the
// programs. The root is bound by the record instead, which the final verifier compares.
func (c compiler) takeSet() program.Cell { return c.take(func(in *input) Digest { return in.set }) }

// assertMember demands that an entry is in a set.
func (c compiler) assertMember(set, entry program.Cell, at func(*input) *membership) {
	c.Section("the membership in the set")
	for level := range setDepth {
		bit := c.Bit(c.advise(func(in *input) Digest { return integers(uint32(at(in).index >> level & 1)) }))
		entry = c.Climb(entry, bit, c.advise(func(in *input) Digest { return at(in).siblings[level] }))
	}
	c.AssertSame(entry, set)
}

// publish ends a program that states the record with these blocks.
func (c compiler) publish(record []program.Cell) *program.Program {
	return c.Finish(tagRecord.hashCells(c.Builder, record...))
}

// verifyChild verifies a node whose program is in the given set, and whose record names that same
// set. It returns the blocks of the record.
func (c compiler) verifyChild(inner *layer, set program.Cell, i int) ([]program.Cell, error) {
	c.Section("the record of a child")
	record := make([]program.Cell, recordBlocks)
	record[blockSet] = set
	for j := blockSet + 1; j < recordBlocks; j++ {
		record[j] = c.take(func(in *input) Digest { return in.children[i].record[j] })
	}
	commitment := c.take(func(in *input) Digest { return in.children[i].commitment })
	c.assertMember(set, tagProgram.hashCells(c.Builder, commitment), func(in *input) *membership { return &in.children[i].at })
	s := inner.system()
	return record, check.Verify(c.Builder, s, &check.Statement{
		LogHeights:   []int{inner.logRows},
		Seed:         c.Split(c.ConstantBlock(Digest(s.Seed))),
		Publics:      [][]program.Cell{c.Split(tagRecord.hashCells(c.Builder, record...))},
		Preprocessed: []program.Cell{commitment},
	}, func(r *program.Run) *codec.Proof { return inputOf(r).children[i].proof })
}

// seal restates the record of one child.
func (c compiler) seal(inner *layer) (*program.Program, error) {
	record, err := c.verifyChild(inner, c.takeSet(), 0)
	if err != nil {
		return nil, err
	}
	return c.publish(record), nil
}

// adopt restates the record of a child of an earlier set, which the new set must list.
func (c compiler) adopt(inner *layer) (*program.Program, error) {
	set, earlier := c.takeSet(), c.take(func(in *input) Digest { return in.earlier })
	c.assertMember(set, tagEarlier.hashCells(c.Builder, earlier), func(in *input) *membership { return &in.earlierAt })
	record, err := c.verifyChild(inner, earlier, 0)
	if err != nil {
		return nil, err
	}
	record[blockSet] = set
	return c.publish(record), nil
}

// join is Record.join over two children.
func (c compiler) join(inner *layer) (*program.Program, error) {
	set := c.takeSet()
	left, err := c.verifyChild(inner, set, 0)
	if err != nil {
		return nil, err
	}
	right, err := c.verifyChild(inner, set, 1)
	if err != nil {
		return nil, err
	}
	return c.publish(c.joinRecords(left, right)), nil
}

func (c compiler) joinRecords(left, right []program.Cell) []program.Cell {
	c.Section("the count of leaves")
	leftCounts, rightCounts := c.Elements(left[blockCounts]), c.Elements(right[blockCounts])
	counts := make([]program.Value, machine.BlockLen)
	for i := range counts {
		counts[i] = c.Add(leftCounts[i], rightCounts[i])
	}
	c.Bits(counts[0], countBits) // no chain has more leaves than the total, so no count wraps around
	joined := slices.Clone(left)
	joined[blockCounts] = c.GatherValues(counts...)
	joined[blockItems] = tagPair.hashCells(c.Builder, c.GatherValues(leftCounts[0], rightCounts[0]), left[blockItems], right[blockItems])

	c.Section("the links between the children")
	for i := range MaxChains {
		start, end := blockJoints+2*i, blockJoints+2*i+1
		noLeft, noRight := c.IsZero(leftCounts[1+i]), c.IsZero(rightCounts[1+i])
		both := c.Mul(noLeft.Not(), noRight.Not())
		for j, v := range c.Elements(left[end]) {
			c.AssertZero(c.Mul(both, c.Sub(v, c.Elements(right[start])[j])))
		}
		joined[start], joined[end] = c.selectBlock(noLeft, left[start], right[start]), c.selectBlock(noRight, right[end], left[end])
	}
	return joined
}

func (c compiler) selectBlock(bit program.Value, ifZero, ifOne program.Cell) program.Cell {
	values := c.Elements(ifZero)
	for i, v := range c.Elements(ifOne) {
		values[i] = c.Select(bit, values[i], v)
	}
	return c.GatherValues(values...)
}
