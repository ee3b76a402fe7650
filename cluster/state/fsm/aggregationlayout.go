package fsm

import (
	"encoding/binary"
	"fmt"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// AggregationLayout is a tenant's request to combine the proofs of some jobs into one proof, and the tree of recursive
// proofs that the leader has planned for it. A position is an index into the list of all inputs followed by all nodes.
// Error messages call it a place. For example, two inputs give these positions:
//
//	      4 join          Nodes[2], the root
//	     /      \
//	2 lift      3 lift    Nodes[0], Nodes[1]
//	  |           |
//	0 input     1 input   Inputs[0], Inputs[1]
//
// A request may append to a History, which is a named aggregate that grows. The history's head, which is the job of its
// latest aggregate, is then the first input, unless this is the first append.
type AggregationLayout struct {
	Tenant  string
	Set     Digest // identifies the recursion programs and circuit keys whose proofs the result may contain
	Seal    string // the name of the Merkle hash function of a final SealNode, or empty for no seal
	History string // the history to append to, or empty
	Class   uint8  // the priority class of the nodes' jobs
	Inputs  []Input
	// OntoHead is true if the first input is the history's head. The leader adds that input to the tenant's request.
	OntoHead bool
	// Nodes lists each node after its children. It is empty if the only input is already the result.
	Nodes  []TreeNode
	Root   JobID  // the job at the last position
	Leaves uint32 // the number of proofs that the result covers, including those inside inputs that are aggregates
}

// Input is a job whose proof is aggregated.
type Input struct {
	Job   JobID
	Loose bool // the proof's statement need not continue that of the previous proof of its circuit family
}

// TreeNode is an inner node of the tree.
type TreeNode struct {
	Kind     NodeKind
	Children []uint16 // positions
}

// NodeKind is the kind of program that a node runs.
type NodeKind uint8

// The kinds of node. A join has two children, and every other kind has one child.
const (
	LiftNode  NodeKind = iota + 1 // verifies one proof of a built-in circuit family
	JoinNode                      // verifies two nodes
	AdoptNode                     // verifies one node that an earlier software version made
	SealNode                      // verifies one node as the last step; the result cannot be aggregated further
)

func (k NodeKind) String() string {
	if k < LiftNode || k > SealNode {
		return "unknown"
	}
	return [...]string{LiftNode: "lift", JoinNode: "join", AdoptNode: "adopt", SealNode: "seal"}[k]
}

// PositionCount is the number of inputs and nodes.
func (l *AggregationLayout) PositionCount() int { return len(l.Inputs) + len(l.Nodes) }

// requestedInputs returns the inputs that the tenant has named, which excludes the head of a history.
func (l *AggregationLayout) requestedInputs() []Input {
	if l.OntoHead && len(l.Inputs) > 0 {
		return l.Inputs[1:]
	}
	return l.Inputs
}

// ID returns the ID of the aggregation, which is a digest of the request and does not depend on the tree or on Class.
// The ID of an append to a history leaves out the head and Set, so that a repeated append has the same ID after the
// head has moved, and after a software upgrade has changed Set.
func (l *AggregationLayout) ID() AggregationID {
	request := AggregationLayout{Tenant: l.Tenant, Seal: l.Seal, History: l.History, Inputs: l.requestedInputs()}
	if l.History == "" {
		request.Set = l.Set
	}
	w := wire.NewWriter()
	w.Fixed([]byte("rpp-aggregation-1"), "domain")
	request.serializeRequest(w)
	return AggregationID(DigestOf(w.Written()))
}

// DescribePosition names a position and its job for a message. Inputs are counted from 1, as the tenant has listed
// them.
func (l *AggregationLayout) DescribePosition(position int, job JobID) string {
	headCount := len(l.Inputs) - len(l.requestedInputs())
	switch node := position - len(l.Inputs); {
	case node >= 0:
		return fmt.Sprintf("node %d (%s, job %s)", node+1, l.Nodes[node].Kind, job)
	case position < headCount:
		return fmt.Sprintf("the head of the history (job %s)", job)
	}
	return fmt.Sprintf("input %d (job %s)", position-headCount+1, job)
}

func (l *AggregationLayout) serializeRequest(w *wire.Coder) {
	w.Text(&l.Tenant, maxNameBytes, "tenant")
	w.Fixed(l.Set[:], "set")
	w.Text(&l.Seal, maxNameBytes, "seal")
	w.Text(&l.History, MaxHistoryNameBytes, "history")
	wire.List(w, &l.Inputs, MaxInputs+1, "inputs", func(in *Input) {
		w.Fixed(in.Job[:], "input")
		w.Bool(&in.Loose, "loose")
	})
}

func (l *AggregationLayout) serialize(w *wire.Coder) {
	l.serializeRequest(w)
	w.Bool(&l.OntoHead, "onto head")
	wire.Enum(w, &l.Class, 0, MaxClass, "class")
	wire.List(w, &l.Nodes, maxNodes, "nodes", func(n *TreeNode) {
		wire.Enum(w, &n.Kind, LiftNode, SealNode, "node's kind")
		wire.List(w, &n.Children, 2, "children", func(position *uint16) {
			// A Coder either writes or reads. When it reads, Fixed overwrites b.
			b := binary.LittleEndian.AppendUint16(nil, *position)
			w.Fixed(b, "child")
			if w.Reading() {
				*position = binary.LittleEndian.Uint16(b)
			}
		})
	})
	w.Fixed(l.Root[:], "root")
	w.U32(&l.Leaves, "leaves")
}

// checkRequest checks the fields that come from the tenant.
func (l *AggregationLayout) checkRequest() *fault.Error {
	switch n := len(l.requestedInputs()); {
	case l.Tenant == "":
		return fault.New(fault.CodeField, "tenant: must not be empty")
	case n == 0:
		return fault.New(fault.CodeField, "inputs: must not be empty")
	case n > MaxInputs:
		return fault.New(fault.CodeTooBig, "inputs: there are %d, but the limit is %d", n, MaxInputs)
	case l.History != "" && l.Seal != "":
		return fault.New(fault.CodeField, "seal: the head of a history is never sealed; seal it with a further aggregation")
	case l.History == "" && l.OntoHead:
		return fault.New(fault.CodeField, "history: must not be empty if the first input is its head")
	}
	return nil
}

// checkTree checks that the nodes form one tree over all inputs, whose root is the last position. Without nodes, the
// only input must be the root. The layout must have passed checkRequest.
func (l *AggregationLayout) checkTree() *fault.Error {
	hasParent := make([]bool, l.PositionCount())
	for i, n := range l.Nodes {
		if len(n.Children) == 0 || (len(n.Children) == 2) != (n.Kind == JoinNode) {
			return fault.New(fault.CodeField, "nodes: a %s has %d children", n.Kind, len(n.Children))
		}
		for _, position := range n.Children {
			// A child must come before its parent, and must have no other parent.
			if int(position) >= len(l.Inputs)+i || hasParent[position] {
				return fault.New(fault.CodeField, "nodes: place %d cannot be a child of node %d", position, i+1)
			}
			hasParent[position] = true
		}
	}
	onlyLastLacksParent := slices.Index(hasParent, false) == len(hasParent)-1
	if !onlyLastLacksParent || (len(l.Nodes) == 0 && l.Root != l.Inputs[0].Job) {
		return fault.New(fault.CodeField, "nodes: they do not lead from all inputs to the root")
	}
	return nil
}
