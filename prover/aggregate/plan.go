package aggregate

import (
	"cmp"
	"errors"
	"fmt"
	"math/bits"

	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/merkle"
)

// Input is a proof of a family, or an aggregate that is not sealed. A plan does not read its proof.
type Input struct {
	Leaf *container.File
	// Loose leaves the leaf out of the chain of its family, so that it need not follow its predecessor.
	Loose bool

	Aggregate *File
}

// Node is a node of a plan.
type Node struct {
	Witness
	// Children are places in the list of all inputs followed by all nodes.
	Children []int
	// Program and Record are those of the node's File.
	Program string
	Record  Record
}

// Plan is the tree of an aggregate. It depends only on the set and on the inputs' statements.
type Plan struct {
	// Inputs is the number of inputs.
	Inputs int
	// Nodes lists each node after its children, so the last node is the root. The list is empty if
	// the only input is already the result.
	Nodes []Node
	// Record is what the result states.
	Record Record
}

// split returns how many of n inputs lie below the left child of their root. The result is the same
// tree as pairing neighbours level by level, where an odd one moves up unchanged.
func split(n int) int { return 1 << (bits.Len(uint(n-1)) - 1) }

// Plan lays out the aggregate of some inputs, in their order. It refuses inputs that no program takes,
// wrong links, and chains that begin or end within a block. The error then wraps a *bundle.ChildError
// that identifies the input.
func (s *Set) Plan(inputs []Input) (*Plan, error) {
	if len(inputs) == 0 {
		return nil, fmt.Errorf("%w: there are no inputs", ErrInput)
	}
	firsts, err := s.firstNodes(inputs)
	if err != nil {
		return nil, err
	}
	p := &Plan{Inputs: len(inputs)}
	_, p.Record, err = p.layOut(firsts, 0)
	return p, err
}

// firstNodes returns the lift or the adopt of each input. An aggregate of the current set needs
// neither, so its node has only a record. The links are checked from left to right, so that an error
// names the first input that does not fit.
func (s *Set) firstNodes(inputs []Input) ([]Node, error) {
	nodes := make([]Node, len(inputs))
	var all Record
	var last [MaxChains]int // the input with which each chain ends
	for i, in := range inputs {
		n, err := s.firstNode(in)
		if err == nil {
			all, err = all.join(n.Record)
		}
		for j, c := range n.Record.Chains {
			if c.Count > 0 {
				last[j] = i
			}
			if err == nil && all.Chains[j].Start.OpenBlock {
				err = errOpenStart
			}
		}
		if err != nil {
			return nil, &bundle.ChildError{Child: i + 1, Err: err}
		}
		nodes[i] = n
	}
	for j, c := range all.Chains {
		if c.End.OpenBlock {
			return nil, &bundle.ChildError{Child: last[j] + 1, Err: errOpenEnd}
		}
	}
	return nodes, nil
}

func (s *Set) firstNode(in Input) (Node, error) {
	if (in.Leaf == nil) == (in.Aggregate == nil) {
		return Node{}, fmt.Errorf("%w: an input must be either a leaf or an aggregate", ErrInput)
	}
	if in.Leaf != nil {
		l, r, err := s.leafRecord(in.Leaf, in.Loose)
		if err != nil {
			return Node{}, err
		}
		return Node{Witness: Witness{Kind: Lift, Loose: in.Loose}, Program: l.Name, Record: r}, nil
	}
	own, _, err := s.locateChild(in.Aggregate)
	n := Node{Record: in.Aggregate.Record}
	if own != s {
		n.Kind, n.Program, n.Record.Set = Adopt, Adopt.String(), s.Root()
	}
	return n, err
}

// layOut adds the subtree over the inputs from first on, and returns the place and the record of its root.
func (p *Plan) layOut(nodes []Node, first int) (int, Record, error) {
	n := nodes[0]
	n.Children = []int{first}
	if len(nodes) > 1 {
		half := split(len(nodes))
		left, leftRecord, leftErr := p.layOut(nodes[:half], first)
		right, rightRecord, rightErr := p.layOut(nodes[half:], first+half)
		joined, err := leftRecord.join(rightRecord)
		if err := errors.Join(leftErr, rightErr, err); err != nil {
			return 0, joined, err
		}
		n = Node{Witness{Kind: Join}, []int{left, right}, Join.String(), joined}
	}
	if n.Kind == 0 {
		return first, n.Record, nil
	}
	p.Nodes = append(p.Nodes, n)
	return p.root(), n.Record, nil
}

// root is the place of the result.
func (p *Plan) root() int { return p.Inputs + len(p.Nodes) - 1 }

// Seal adds a seal with the given Merkle hash as the last node.
func (p *Plan) Seal(hash merkle.Kind) {
	p.Nodes = append(p.Nodes, Node{Witness{Kind: Seal, Hash: hash}, []int{p.root()}, sealName(hash), p.Record})
}

// Run makes the nodes of a plan one after another, and returns the file of the root. It calls read
// once for the file of each input, and calls begin, which may be nil, before each node. An error that
// an input causes wraps a *bundle.ChildError that identifies the input.
func (p *Prover) Run(plan *Plan, read func(input int) ([]byte, error), o stark.Options, begin func(node int)) ([]byte, error) {
	if err := cmp.Or(required.NonZero("plan", plan), required.NonNil("read function", read)); err != nil {
		return nil, err
	}
	made := map[int][]byte{} // the nodes whose parents are still to be made
	take := func(place int) ([]byte, error) {
		if place < plan.Inputs {
			return read(place)
		}
		defer delete(made, place)
		return made[place], nil
	}
	for i, n := range plan.Nodes {
		if begin != nil {
			begin(i)
		}
		children := make([][]byte, len(n.Children))
		for j, place := range n.Children {
			var err error
			if children[j], err = take(place); err != nil {
				return nil, err
			}
		}
		f, err := p.Prove(n.Witness, children, o)
		if bad, ok := errors.AsType[*bundle.ChildError](err); ok {
			if place := n.Children[bad.Child-1]; place < plan.Inputs {
				return nil, &bundle.ChildError{Child: place + 1, Err: bad.Err}
			}
			return nil, fmt.Errorf("%w: a child of node %d, which this process made, is invalid: %v", ErrProgram, i+1, bad.Err)
		}
		if err != nil {
			return nil, err
		}
		if f.Record != n.Record {
			return nil, fmt.Errorf("%w: an input below node %d is not the one that the plan was made for", ErrInput, i+1)
		}
		made[plan.Inputs+i] = f.Encode()
	}
	root, err := take(plan.root())
	if err != nil || len(plan.Nodes) > 0 {
		return root, err
	}
	v, err := p.set.VerifyNode(root) // no node has verified the only input
	if err == nil && v.Record != plan.Record {
		err = fmt.Errorf("%w: it is not the aggregate that the plan was made for", ErrInput)
	}
	if err != nil {
		return nil, &bundle.ChildError{Child: 1, Err: err}
	}
	return root, nil
}
