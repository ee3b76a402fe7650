package lookup

import (
	"math/bits"
	"slices"

	"rpp-node/prover/air"
)

// blindingBits is the size of a message that nobody can guess.
const blindingBits = 128

// RevealedBuses returns the buses for which even a hiding proof confirms a guess of the messages, because it has
// each table's sum over them. A bus is safe if blinding buses connect all its tables. On a blinding bus, every message has
// enough columns that nothing else reads. Whether the traces fill them with random values cannot be seen here.
func RevealedBuses(c *air.Circuit) []string {
	buses, users, guessable := describeBuses(c)
	group := make([]int, len(c.Tables)) // equal for the tables that blinding buses connect
	for i := range group {
		group[i] = i
	}
	for _, bus := range buses {
		if !guessable[bus] {
			connect(group, users[bus])
		}
	}
	return slices.DeleteFunc(buses, func(bus string) bool {
		return !slices.ContainsFunc(users[bus], func(i int) bool { return group[i] != group[users[bus][0]] })
	})
}

// GuessableBuses reports for each named bus whether it is no blinding bus.
func GuessableBuses(c *air.Circuit) map[string]bool {
	_, _, guessable := describeBuses(c)
	return guessable
}

// describeBuses returns the named buses, the table of each of their lookups, and whether they are no blinding buses.
func describeBuses(c *air.Circuit) (buses []string, users map[string][]int, guessable map[string]bool) {
	users, guessable = map[string][]int{}, map[string]bool{}
	for i := range c.Tables {
		t := &c.Tables[i]
		if len(t.Lookups) == 0 {
			continue
		}
		readers := columnReaders(t)
		for _, l := range t.Lookups {
			if l.Kind == air.Local {
				continue
			}
			if users[l.Bus] == nil {
				buses = append(buses, l.Bus)
			}
			users[l.Bus] = append(users[l.Bus], i)
			for _, message := range l.Tuples {
				freeBits := 0
				for _, id := range message.Fields {
					if n := t.Nodes[id]; n.Op == air.OpMain && readers[n.B] == 1 {
						freeBits += bits.Len64(uint64(c.Field.Modulus()))
					}
				}
				guessable[l.Bus] = guessable[l.Bus] || freeBits < blindingBits
			}
		}
	}
	return buses, users, guessable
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
