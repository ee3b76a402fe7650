package asm

import (
	"fmt"
	"slices"
	"strings"
)

// A Graph is straight-line AVX-512 code on vectors of doubles. Unlike a Flow, it has fused multiply-add, it is
// ordered by a recipe that can be tuned, and it may need more registers than there are.
type Graph struct {
	nodes  []*Node          // the instructions
	memory map[string]*Node // by address
	chain  int              // of the instructions to come, or noChain
	chains int
}

// A Node is a vector: the result of an instruction, or the contents of memory before the graph's first store.
type Node struct {
	op       string
	in       []*Node
	address  string // of a value in memory, or of a store
	users    []*Node
	replaces *Node // the value that a store overwrites
	chain    int
}

// These are the operations that are not the name of an instruction.
const (
	opRow      = "row"
	opConstant = "constant"
	opStore    = "store"
)

const noChain = -1

// NewGraph returns a graph without instructions.
func NewGraph() *Graph { return &Graph{memory: map[string]*Node{}, chain: noChain} }

// Row is the vector at an address. Addresses are compared as text.
func (g *Graph) Row(address string) *Node { return g.inMemory(opRow, address) }

// Constant has the 64-bit word at an address in all lanes.
func (g *Graph) Constant(address string) *Node { return g.inMemory(opConstant, address) }

func (g *Graph) inMemory(op, address string) *Node {
	if g.memory[address] == nil {
		g.memory[address] = &Node{op: op, address: address, chain: noChain}
	}
	return g.memory[address]
}

// Op adds an instruction. Its operands are in Intel's order, and op may end with an immediate operand and a comma.
func (g *Graph) Op(op string, in ...*Node) *Node {
	n := &Node{op: op, in: in, chain: g.chain}
	for _, x := range in {
		x.users = append(x.users, n)
	}
	g.nodes = append(g.nodes, n)
	return n
}

// MulAdd is a·b + c, with one rounding.
func (g *Graph) MulAdd(a, b, c *Node) *Node { return g.Op("VFMADD", a, b, c) }

// MulSub is c - a·b, with one rounding.
func (g *Graph) MulSub(a, b, c *Node) *Node { return g.Op("VFNMADD", a, b, c) }

// Store writes x to an address, after all instructions that read the address.
func (g *Graph) Store(address string, x *Node) {
	n := g.Op(opStore, x)
	n.address, n.replaces = address, g.Row(address)
}

// Chain marks the instructions that build adds as one chain of dependent work. An Order interleaves the chains.
func (g *Graph) Chain(build func()) {
	g.chain = g.chains
	build()
	g.chain = noChain
	g.chains++
}

// String lists the instructions. Graphs with the same list compute the same function.
func (g *Graph) String() string {
	var text strings.Builder
	position := map[*Node]int{}
	for i, n := range g.nodes {
		position[n] = i
		fmt.Fprint(&text, "\n", n.op, " ", n.address)
		for _, x := range n.in {
			fmt.Fprint(&text, " ", position[x], ":", x.address)
		}
	}
	return text.String()
}

// An Order is a recipe for interleaving chains, so that the processor always finds independent work nearby.
// It counts time in dependent instructions.
type Order struct {
	Group    int // So many chains are in progress at a time.
	Stage    int // The chains of a group take turns after this time.
	Together int // So many of them take turns after each instruction instead.
	Skew     int // These begin so much later than the chains before them.
	Overlap  int // A group begins so long before the previous group ends.
	Delay    int // An instruction outside the chains follows its inputs after this time.
	Pinned   int // So many of the most used constants stay in registers.
}

// A rank is the place of an instruction: its time, and then the numbers that break ties.
type rank [4]int

func (r rank) compare(s rank) int { return slices.Compare(r[:], s[:]) }

// heights returns the time from each instruction to the end of its chain, and the length of the longest chain.
func (g *Graph) heights() (height map[*Node]int, depth int) {
	height = map[*Node]int{}
	for _, n := range slices.Backward(g.nodes) {
		for _, u := range n.users {
			if u.chain == n.chain && u.op != opStore {
				height[n] = max(height[n], height[u]+1)
			}
		}
		if n.chain != noChain {
			depth = max(depth, height[n]+1)
		}
	}
	return height, depth
}

// ranks places every instruction of a chain as late as its chain allows, which keeps few values alive.
func (g *Graph) ranks(o Order) map[*Node]rank {
	height, depth := g.heights()
	ranks := map[*Node]rank{}
	for _, n := range g.nodes {
		latest := rank{-1}
		for _, x := range n.in {
			if r, ok := ranks[x]; ok && r.compare(latest) > 0 {
				latest = r
			}
		}
		switch {
		case n.op == opStore:
			ranks[n] = latest
		case n.chain == noChain && latest[0] < 0:
			ranks[n] = rank{latest[0], g.chains}
		case n.chain == noChain:
			ranks[n] = rank{latest[0] + o.Delay, g.chains}
		default:
			level := depth - 1 - height[n]
			start := n.chain/o.Group*(depth-o.Overlap) + n.chain%o.Group/o.Together*o.Skew
			ranks[n] = rank{start + level/o.Stage*o.Stage, n.chain / o.Together, level, n.chain}
		}
	}
	return ranks
}

// ordered returns the instructions by rank, but each after the instructions that it depends on.
func (g *Graph) ordered(o Order) (code []*Node) {
	pending := g.ranks(o)
	sorted := slices.Clone(g.nodes)
	slices.SortStableFunc(sorted, func(x, y *Node) int { return pending[x].compare(pending[y]) })
	var issue func(nodes []*Node)
	issue = func(nodes []*Node) {
		for _, n := range nodes {
			if _, ok := pending[n]; !ok {
				continue
			}
			delete(pending, n)
			issue(n.in)
			if n.replaces != nil {
				issue(n.replaces.users)
			}
			code = append(code, n)
		}
	}
	issue(sorted)
	return code
}
