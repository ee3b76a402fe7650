package lookup

import (
	"math/bits"
	"slices"

	"rpp-node/prover/air"
)

// blindingBits is the size of a message that nobody can guess.
const blindingBits = 128

// Blinding is a message on a blinding bus.
type Blinding struct {
	Table int
	// Cells are the nodes of the main columns that nothing else reads. The traces must fill them with random values.
	Cells []air.Node
	// Switches are the nodes of the main columns that are factors of the count. A row sends nothing if one of them is 0.
	Switches []air.Node
}

// bus is a named bus. users has the table of each of its lookups.
type bus struct {
	name      string
	users     []int
	guessable bool
	// blindings omits the messages whose count is always 0. It means nothing if the bus is guessable.
	blindings []Blinding
}

// RevealedBuses returns the buses for which even a hiding proof confirms a guess of the messages, because it has
// each table's sum over them. A bus is safe if blinding buses connect all its tables. On a blinding bus, every message has
// enough columns that nothing else reads. This function assumes that the traces fill them with random values.
func RevealedBuses(c *air.Circuit) []string {
	return RevealedBusesWith(c, func(Blinding) bool { return true })
}

// RevealedBusesWith is RevealedBuses if only some blinding messages are sent with random values.
// It calls isSent only if the circuit has a bus that needs blinding.
func RevealedBusesWith(c *air.Circuit, isSent func(Blinding) bool) (revealed []string) {
	buses := describeBuses(c)
	group := make([]int, len(c.Tables)) // equal for the tables that blinding buses connect
	for i := range group {
		group[i] = i
	}
	isRevealed := func(b *bus) bool {
		return b.guessable && slices.ContainsFunc(b.users, func(i int) bool { return group[i] != group[b.users[0]] })
	}
	if !slices.ContainsFunc(buses, isRevealed) {
		return nil
	}
	for _, b := range buses {
		var tables []int
		for _, message := range b.blindings {
			if !b.guessable && !slices.Contains(tables, message.Table) && isSent(message) {
				tables = append(tables, message.Table)
			}
		}
		if len(tables) > 1 {
			connect(group, tables)
		}
	}
	for _, b := range buses {
		if isRevealed(b) {
			revealed = append(revealed, b.name)
		}
	}
	return revealed
}

// GuessableBuses reports for each named bus whether it is no blinding bus.
func GuessableBuses(c *air.Circuit) map[string]bool {
	guessable := map[string]bool{}
	for _, b := range describeBuses(c) {
		guessable[b.name] = b.guessable
	}
	return guessable
}

// describeBuses returns the named buses in the order of their first lookups.
func describeBuses(c *air.Circuit) (buses []*bus) {
	named := map[string]*bus{}
	elementBits := bits.Len64(uint64(c.Field.Modulus()))
	for i := range c.Tables {
		t := &c.Tables[i]
		if len(t.Lookups) == 0 {
			continue
		}
		readers, zero := columnReaders(t), zeroNodes(t)
		for _, l := range t.Lookups {
			if l.Kind == air.Local {
				continue
			}
			b := named[l.Bus]
			if b == nil {
				b = &bus{name: l.Bus}
				named[l.Bus], buses = b, append(buses, b)
			}
			b.users = append(b.users, i)
			for _, message := range l.Tuples {
				blinding := Blinding{Table: i}
				for _, id := range message.Fields {
					if n := t.Nodes[id]; n.Op == air.OpMain && readers[n.B] == 1 {
						blinding.Cells = append(blinding.Cells, n)
					}
				}
				b.guessable = b.guessable || len(blinding.Cells)*elementBits < blindingBits
				factors := []air.NodeID{message.Count}
				if l.Kind == air.Exclusive {
					factors = append(factors, message.Flag)
				}
				if !b.guessable && !slices.ContainsFunc(factors, func(id air.NodeID) bool { return zero[id] }) {
					blinding.Switches = mainFactors(t, factors)
					b.blindings = append(b.blindings, blinding)
				}
			}
		}
	}
	return buses
}

// zeroNodes reports for each node whether its form shows that it is 0.
func zeroNodes(t *air.Table) []bool {
	zero := make([]bool, len(t.Nodes))
	for id, n := range t.Nodes {
		switch n.Op {
		case air.OpConst:
			zero[id] = n.Value == 0
		case air.OpNeg:
			zero[id] = zero[n.A]
		case air.OpMul:
			zero[id] = zero[n.A] || zero[n.B]
		case air.OpAdd:
			zero[id] = zero[n.A] && zero[n.B]
		case air.OpSub:
			zero[id] = zero[n.A] && zero[n.B] || n.A == n.B
		}
	}
	return zero
}

// maxFactorNodes bounds the work of mainFactors, because a product can use each of its nodes many times.
const maxFactorNodes = 16

// mainFactors returns main columns that are factors of a product of nodes. It may omit those of a large product.
func mainFactors(t *air.Table, factors []air.NodeID) (cells []air.Node) {
	for k := 0; k < min(len(factors), maxFactorNodes); k++ {
		switch n := t.Nodes[factors[k]]; n.Op {
		case air.OpMain:
			cells = append(cells, n)
		case air.OpNeg:
			factors = append(factors, air.NodeID(n.A))
		case air.OpMul:
			factors = append(factors, air.NodeID(n.A), air.NodeID(n.B))
		}
	}
	return cells
}

// connect merges the groups of some tables.
func connect(group, tables []int) {
	merged := map[int]bool{}
	for _, i := range tables {
		merged[group[i]] = true
	}
	first := group[tables[0]]
	for i := range group {
		if merged[group[i]] {
			group[i] = first
		}
	}
}

// columnReaders counts, for each main column, the operations, constraints and parts of messages that read it.
func columnReaders(t *air.Table) []int {
	readers := make([]int, t.Width)
	read := func(ids ...air.NodeID) {
		for _, id := range ids {
			if n := t.Nodes[id]; n.Op == air.OpMain {
				readers[n.B]++
			}
		}
	}
	for _, n := range t.Nodes {
		if n.Op == air.OpNeg {
			read(air.NodeID(n.A))
		} else if !n.Op.Leaf() {
			read(air.NodeID(n.A), air.NodeID(n.B))
		}
	}
	read(t.Constraints...)
	for _, l := range t.Lookups {
		for _, message := range l.Tuples {
			read(message.Count)
			read(message.Fields...)
		}
	}
	return readers
}
