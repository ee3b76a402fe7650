package extremes

import (
	"encoding/binary"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/usercircuit/registered"
)

// Case is a definition with the statement of one job.
type Case struct {
	Body, Statement []byte
	// ValuesBytes is the size of the preprocessed values, which may all be zero.
	ValuesBytes int64
	Shape       string // for messages
}

// File returns the whole definition file, with zeros as values.
func (c Case) File() []byte {
	return slices.Concat(c.Body, words(nil, int(min(c.ValuesBytes, 1))), make([]byte, c.ValuesBytes))
}

// dice draws the numbers of a case.
type dice struct{ *rand.Rand }

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

// extreme returns a number from least to most. Between the ends, its logarithm is uniform.
func (d dice) extreme(least, most int) int {
	switch span := max(most-least, 0); d.IntN(3) {
	case 0:
		return least + span
	case 1:
		return least + d.IntN(min(span, 2)+1)
	default:
		return least + d.IntN(span>>d.IntN(bits.Len(uint(span))+1)+1)
	}
}

func pick[T any](d dice, choices ...T) T { return choices[d.IntN(len(choices))] }

func words(b []byte, numbers ...int) []byte {
	for _, n := range numbers {
		b = binary.LittleEndian.AppendUint32(b, uint32(n))
	}
	return b
}

// Random returns the case of a seed. It is within the limits of a definition, but its job may exceed the limits of a job.
func Random(seed uint64) Case {
	d := dice{rand.New(rand.NewPCG(seed, 0))}
	s := randomScheme(d)
	tables := randomTables(d, s)
	return assemble(d, s, tables, !d.oneIn(3))
}

// assemble encodes a case. The body has the commitment to its values if committed is set, or if they do not fit a request.
func assemble(d dice, s scheme, tables []table, committed bool) Case {
	c := Case{Body: words(s.encode(d), len(tables))}
	var total table
	for _, t := range tables {
		c.Body = t.encode(c.Body, d)
		c.ValuesBytes += t.valuesBytes(s)
		total.nodes += t.nodes
		total.constraints += t.constraints
		total.width += t.width + t.prepWidth + t.periodic
		total.lookups += t.lookups
		total.messages += t.lookups * t.messages
	}
	var commitment []byte
	committed = committed || c.ValuesBytes == 0 || c.ValuesBytes > registered.MaxWitnessBytes
	if committed && c.ValuesBytes > 0 {
		commitment = s.commitment()
	}
	c.Body = append(words(c.Body, len(commitment)), commitment...)
	c.Statement = statementOf(d, s, tables)
	c.Shape = fmt.Sprintf("%+v, %d tables of up to 2^%d chunks, %d columns, %d nodes, %d constraints, %d lookups with %d messages, "+
		"%d bytes of body, %d of values (committed: %v) and %d of statement", s, len(tables), tables[0].logChunks, total.width,
		total.nodes, total.constraints, total.lookups, total.messages, len(c.Body), c.ValuesBytes, committed, len(c.Statement))
	return c
}

// randomTables divides the limits of a circuit equally among its tables.
func randomTables(d dice, s scheme) []table {
	count := d.extreme(1, registered.MaxTables)
	most := table{
		logChunks: d.extreme(s.logMasking(), bits.Len(uint(definition.MaxChunks/count))-1),
		nodes:     d.extreme(1, registered.MaxNodes/count), graph: d.IntN(graphs),
	}
	columns := d.extreme(1, registered.MaxColumns/count)
	most.periodic = pick(d, 0, 0, d.extreme(0, columns-1))
	most.prepWidth = pick(d, 0, d.extreme(0, columns-most.periodic-1))
	most.width = columns - most.periodic - most.prepWidth
	const reserve = 64 << 10 // for the scheme and the headers of the tables
	bytes := (registered.MaxBodyBytes-reserve-len(s.commitment()))/count - 12*most.nodes
	most.nameBytes = d.extreme(0, 512)
	most.constraints = d.extreme(1, min(registered.MaxConstraints/count, bytes/4))
	if d.oneIn(2) {
		most.addLookups(d, s, count, bytes-4*most.constraints)
	}
	tallest := max(s.twoAdicity()-max(s.logBlowup+s.logMasking(), most.logChunks), 0)
	tallest = min(tallest, air.PackedLimits().LogHeight)
	shortest := min(s.leastLogRows(), tallest)
	tallest = d.extreme(shortest, tallest)
	tables := slices.Repeat([]table{most}, count)
	for i := range tables {
		t := &tables[i]
		if t.logRows = tallest; i > 0 && d.oneIn(2) {
			t.logRows = shortest + d.IntN(tallest-shortest+1)
		}
		if i > 0 && d.oneIn(8) {
			t.logChunks = d.extreme(s.logMasking(), most.logChunks)
		}
		for t.valuesBytes(s) > registered.MaxValuesBytes/int64(count) {
			t.prepWidth /= 2
		}
	}
	return tables
}

// statementOf fills the limit of a statement with periodic columns, or with the start of the transcript.
func statementOf(d dice, s scheme, tables []table) []byte {
	b := words(append([]byte("RPPSTMT"), byte(s.wordBytes()/4)), len(tables))
	capacity := d.extreme(0, registered.MaxStatementBytes-1<<10)
	for _, t := range tables {
		b = words(b, t.logRows, 0, t.periodic)
		period := 1 << t.logRows
		for period > 1 && t.periodic*(4+period*s.wordBytes()) > capacity/len(tables) {
			period /= 2
		}
		for range t.periodic {
			b = append(words(b, period), make([]byte, period*s.wordBytes())...)
		}
	}
	input := 0
	if s.leafWidth() == 0 {
		input = max(capacity-len(b), 0)
	}
	return words(append(words(b, 0, input), make([]byte, input)...), 0)
}
