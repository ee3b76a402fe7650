package aggregate

import (
	"cmp"
	"fmt"
	"slices"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
)

// Limits of a record.
const (
	// MaxChains is the number of linked families that a record has space for. Their counts share a
	// block with the total.
	MaxChains = machine.BlockLen - 1
	// MaxLeaves is the largest count. The sum of two counts must stay below the modulus, which the
	// sum of two counts of 30 bits would not.
	MaxLeaves = 1<<countBits - 1
	countBits = 29
)

// Record is what a node states. Its digest is the node's public values.
type Record struct {
	// Set is the root of the set under which every leaf and every node was verified.
	Set Digest
	// Count is the number of leaves.
	Count uint32
	// Items is the root of a tree of hashes over the keys and the public values of all leaves.
	Items Digest
	// Chains has one place for each family of ChainFamilies.
	Chains [MaxChains]Chain
}

// Chain describes the linked leaves of one family, each of which begins where the previous one ends.
// It is the zero value if there are none.
type Chain struct {
	Count      uint32
	Start, End circuit.Boundary
}

// ChainFamilies names the families of Record.Chains: the linked families, in the order of the registry.
func ChainFamilies() (names []string) {
	for _, f := range circuit.Families() {
		if f.Linked() {
			names = append(names, f.Name)
		}
	}
	return names
}

// Values names what a record states and what it leaves unseen, for display.
func (r *Record) Values() []circuit.Value {
	var list []circuit.Value
	add := func(name string, value any) { list = append(list, circuit.Value{Name: name, Value: fmt.Sprint(value)}) }
	add("count", r.Count)
	for i, family := range ChainFamilies() {
		c := r.Chains[i]
		if c.Count == 0 {
			continue
		}
		add(family+".count", c.Count)
		add(family+".before", c.Start.Root)
		add(family+".after", c.End.Root)
		if c.Start.Height != c.End.Height {
			add(family+".first_height", c.Start.Height)
			add(family+".next_height", c.End.Height)
		}
		if c.Start.OpenBlock {
			add(family+".starts_within_block", true)
		}
		if c.End.OpenBlock {
			add(family+".ends_within_block", true)
		}
	}
	add("items", r.Items)
	add("set", r.Set)
	for i, family := range ChainFamilies() {
		if chain := r.Chains[i].Start.Chain; chain != 0 {
			add(family+".chain", chain)
		}
	}
	add("leaves", &Leaves{Count: r.Count})
	for _, u := range r.unseen(nil) {
		add(cmp.Or(u.Family, "other")+".unseen", u)
	}
	return list
}

// The places of the blocks of a record. Each chain has a start and an end.
const (
	blockSet = iota
	blockCounts
	blockItems
	blockJoints
	recordBlocks = blockJoints + 2*MaxChains
)

func (r *Record) blocks() []Digest {
	blocks := make([]Digest, recordBlocks)
	blocks[blockSet], blocks[blockCounts], blocks[blockItems] = r.Set, integers(r.Count), r.Items
	for i, c := range r.Chains {
		if c.Count > 0 {
			blocks[blockCounts][1+i] = base.FromUint(uint64(c.Count))
			blocks[blockJoints+2*i], blocks[blockJoints+2*i+1] = jointDigest(c.Start), jointDigest(c.End)
		}
	}
	return blocks
}

// Digest returns the public values of a node that states the record.
func (r *Record) Digest() Digest { return tagRecord.hash(r.blocks()...) }

func jointDigest(j circuit.Boundary) Digest {
	head := chainBlock(j.Chain)
	head[gadget.LimbsU64] = flag(j.OpenBlock)
	return tagJoint.hash(head, j.Root, gadget.LimbsOfU128(j.Height), j.List, gadget.LimbsOfU128(j.Fees))
}

// itemDigest is the Items of one leaf.
func itemDigest(fingerprint key.Digest, linked bool, publics [][]field.Elem) Digest {
	return tagItem.hash(append([]Digest{keyID(fingerprint), {flag(linked)}}, blocksOf(slices.Concat(publics...))...)...)
}

// join returns the record of the leaves of r followed by those of next.
func (r Record) join(next Record) (Record, error) {
	if r.Count+next.Count > MaxLeaves {
		return r, fmt.Errorf("%w: the aggregate would have more than %d leaves", ErrInput, MaxLeaves)
	}
	r.Items = tagPair.hash(integers(r.Count, next.Count), r.Items, next.Items)
	r.Count += next.Count
	for i, c := range next.Chains {
		switch own := &r.Chains[i]; {
		case own.Count == 0:
			*own = c
		case c.Count > 0:
			if err := bundle.Meet(own.End, c.Start); err != nil {
				return r, err
			}
			own.Count, own.End = own.Count+c.Count, c.End
		}
	}
	return r, nil
}

// The errors for a chain that begins or ends within a block.
var (
	errOpenStart = fmt.Errorf("%w: the first segment of the block is missing", bundle.ErrLink)
	errOpenEnd   = fmt.Errorf("%w: the last segment of the block is missing", bundle.ErrLink)
)

// CheckComplete refuses a record with a chain that begins or ends within a block. Such a record is
// valid for an inner node, but means nothing alone.
func (r *Record) CheckComplete() error {
	for _, c := range r.Chains {
		if c.Start.OpenBlock {
			return errOpenStart
		}
		if c.End.OpenBlock {
			return errOpenEnd
		}
	}
	return nil
}
