package lookup

import (
	"fmt"
	"math/bits"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// A proof has each table's terminal, the sum of count/(α - message(β)) over its messages. For every guess of the
// messages, a terminal gives D equations over the base field, where D is the degree of the extension. A message with D
// adjacent random fields has a uniform value at β, so it adds D unknowns to the two tables that exchange it. If such
// messages connect all tables of every bus, the terminals are uniform, except for sums that are zero for any witness.
// docs/reference/hiding.md has the derivation.
//
// This file checks that a circuit has room for those messages, and links.go finds them in the traces.

// Gap is a bus whose messages the terminals reveal, because no blinding connects two of its tables.
type Gap struct {
	Bus    string
	Tables [2]int
	// Remedy is a clause that names the smallest repair.
	Remedy string
}

// Gaps returns a gap for each bus whose tables no blinding buses connect, whatever the traces are. degree is that of the
// extension.
func Gaps(c *air.Circuit, degree int) []Gap {
	buses := describeBuses(c)
	connected := connectedBy(c, buses, func(b *bus) bool { return b.blinds(degree) })
	gaps := connected.gaps(buses)
	for i := range gaps {
		gaps[i].Remedy = repair(c, degree, buses, connected, gaps[i].Tables)
	}
	return gaps
}

// HasNonces reports whether the tables of every bus are connected by buses whose messages have NonceFields unread columns,
// in any positions. Such a circuit is meant to be blinded, even if it has gaps.
func HasNonces(c *air.Circuit) bool {
	buses, fields := describeBuses(c), NonceFields(c.Field)
	connected := connectedBy(c, buses, func(b *bus) bool { return b.leastUnread >= fields })
	return len(connected.gaps(buses)) == 0
}

// connectedBy returns the components that some of the buses form.
func connectedBy(c *air.Circuit, buses []*bus, connects func(*bus) bool) components {
	connected := newComponents(len(c.Tables))
	for _, b := range buses {
		if connects(b) {
			connected.joinAll(b)
		}
	}
	return connected
}

// repair says how to connect two tables with the fewest new columns.
func repair(c *air.Circuit, degree int, buses []*bus, connected components, tables [2]int) string {
	var widest *bus
	most := 1 // A single free field is usually data, and no attempt at blinding.
	for _, b := range buses {
		_, count := b.freeFields()
		if count > most && connected.touches(b, tables[0]) && connected.touches(b, tables[1]) {
			widest, most = b, count
		}
	}
	if widest != nil {
		return fmt.Sprintf("widen the blinding message on bus %q from %d to %d adjacent columns that nothing else reads, because the extension has degree %[3]d",
			widest.name, most, degree)
	}
	return fmt.Sprintf("send a blinding message of %d new columns from %s to %s (in Go, set Config.BlindBuses)",
		degree, c.TableLabel(tables[0]), c.TableLabel(tables[1]))
}

// SharesBus reports whether some bus has messages of two tables, so that a hiding proof needs blinding.
func SharesBus(c *air.Circuit) bool {
	return len(newComponents(len(c.Tables)).gaps(describeBuses(c))) > 0
}

// WideBuses reports for each named bus whether its messages have so many adjacent fields that nothing else reads.
func WideBuses(c *air.Circuit, fields int) map[string]bool {
	wide := map[string]bool{}
	for _, b := range describeBuses(c) {
		wide[b.name] = b.blinds(fields)
	}
	return wide
}

// NonceFields is the number of fields that have 128 bits. So many free fields show that the author of a circuit has meant
// them to be random, although a larger extension needs more.
func NonceFields(f *field.Field) int { return 1 + 127/bits.Len64(uint64(f.Modulus())) }

// components has a number for each table, which is equal for the tables that blinding connects.
type components []int

func newComponents(tables int) components {
	c := make(components, tables)
	for i := range c {
		c[i] = i
	}
	return c
}

func (c components) join(a, b int) {
	from, to := c[a], c[b]
	for i := range c {
		if c[i] == from {
			c[i] = to
		}
	}
}

func (c components) joinAll(b *bus) {
	for _, m := range b.messages {
		c.join(m.table, b.messages[0].table)
	}
}

// touches reports whether a bus has a table that is connected to the given table.
func (c components) touches(b *bus, table int) bool {
	for _, m := range b.messages {
		if c[m.table] == c[table] {
			return true
		}
	}
	return false
}

// apart returns two tables of a bus that are not connected.
func (c components) apart(b *bus) (tables [2]int, found bool) {
	first := b.messages[0].table
	for _, m := range b.messages {
		if c[m.table] != c[first] {
			return [2]int{first, m.table}, true
		}
	}
	return tables, false
}

// gaps returns the gaps without their remedies.
func (c components) gaps(buses []*bus) (gaps []Gap) {
	for _, b := range buses {
		if tables, found := c.apart(b); found {
			gaps = append(gaps, Gap{Bus: b.name, Tables: tables})
		}
	}
	return gaps
}
