package p3

import (
	"crypto/rand"
	"encoding/binary"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// A proof reveals each table's terminal, which is a sum over the table's messages. Blinding puts the tables that share
// buses into a ring, in which each table passes a random message to the next. The terminals are then random, except that
// they add up to zero. The messages have a bus of their own, so they cannot balance another message, and need no constraints.
//
// The layout decides the bytes of a proof: the table's own columns are followed by the fields and then the count.
const (
	blindingBus    = "p3: blinding"
	blindingFields = extensionDegree
)

// blindTables returns the circuit with a blinding message in every table that shares a bus with another table.
func blindTables(c *air.Circuit) *air.Circuit {
	shares := make([]bool, len(c.Tables))
	firstUser := map[string]int{}
	for i := range c.Tables {
		for _, l := range c.Tables[i].Lookups {
			first, known := firstUser[l.Bus]
			switch {
			case l.Kind == air.Local:
			case !known:
				firstUser[l.Bus] = i
			case first != i:
				shares[first], shares[i] = true, true
			}
		}
	}
	bus := blindingBus
	for _, taken := firstUser[bus]; taken; _, taken = firstUser[bus] {
		bus += "'"
	}
	blinded := &air.Circuit{Field: c.Field, Tables: slices.Clone(c.Tables)}
	for i := range blinded.Tables {
		if shares[i] {
			addBlindingMessage(c.Field, &blinded.Tables[i], bus)
		}
	}
	return blinded
}

func addBlindingMessage(f *field.Field, t *air.Table, bus string) {
	b := air.Extend(f, t, blindingFields+1, 0)
	var fields []air.Expr
	for k := range blindingFields {
		fields = append(fields, b.Main(t.Width+k))
	}
	b.Provide(bus, b.Main(t.Width+blindingFields), fields...)
	extended := b.Table()
	t.Width = extended.Width
	t.Nodes = extended.Nodes
	t.Lookups = slices.Concat(t.Lookups, extended.Lookups)
}

// ring returns the numbers of the tables that have a blinding message.
func (c *compiled) ring() (tables []int) {
	for i := range c.tables.Tables {
		if c.tables.Tables[i].Width > c.written.Tables[i].Width {
			tables = append(tables, i)
		}
	}
	return tables
}

// blindingBytes is the memory of the copies that blindTraces makes.
func (c *compiled) blindingBytes(st *Statement) (bytes int64) {
	for _, i := range c.ring() {
		bytes += field.WordBytes * int64(c.tables.Tables[i].Width) << st.LogHeights[i]
	}
	return bytes
}

// blindTraces returns the traces with new blinding messages. Row 0 of a table provides the message that row 1 of the
// next table takes. A hiding table always has these rows. The engine renews the messages, but they are random even
// without that, because exported traces may reach a prover of another project or release.
func (c *compiled) blindTraces(traces []matrix.Matrix) []matrix.Matrix {
	f := c.tables.Field
	ring := c.ring()
	blinded := slices.Clone(traces)
	for _, i := range ring {
		blinded[i] = matrix.New(traces[i].Height(), c.tables.Tables[i].Width)
		for r := range traces[i].Height() {
			copy(blinded[i].Row(r), traces[i].Row(r))
		}
	}
	for place, i := range ring {
		next := ring[(place+1)%len(ring)]
		provided := blinded[i].Row(0)[traces[i].Width:]
		taken := blinded[next].Row(1)[traces[next].Width:]
		for k := range blindingFields {
			var random [8]byte
			rand.Read(random[:]) // It never returns an error.
			provided[k] = f.FromUint(binary.LittleEndian.Uint64(random[:]))
		}
		copy(taken, provided)
		provided[blindingFields] = f.One()
		taken[blindingFields] = f.Neg(f.One())
	}
	return blinded
}
