//go:build linux

package prediction

import (
	"bufio"
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/fri"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/registered"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// design describes a circuit and the heights of one job.
type design struct {
	ext       *field.Ext
	hash      merkle.Kind
	logBlowup int
	logArity  int
	grinding  int
	hides     bool
	tables    []table
}

// table has free columns, which are random, and derived columns. A derived column is a sum of products of free columns.
type table struct {
	logRows       int
	free, derived int
	terms, degree int
	lookups       int // the number of messages that each row sends and receives
}

func (d design) String() string {
	text := fmt.Sprintf("%s^%d %s blowup=%d grinding=%d hiding=%v", d.ext.Base.Name(), d.ext.D, d.hash, 1<<d.logBlowup, d.grinding, d.hides)
	for _, t := range d.tables {
		text += fmt.Sprintf(" [2^%d x %d, degree %d, %d terms, %d lookups]", t.logRows, t.free+t.derived, t.degree, t.terms, t.lookups)
	}
	return text
}

const (
	// Tables have at least 2^leastLogRows rows, which is enough to mask the queries of a hiding proof.
	leastLogRows = 8
	mostLogRows  = 20
	// mostGrinding keeps grinding a minor part of a proof. Its duration is random, so no model can predict a proof that
	// consists of grinding.
	mostGrinding = 18
)

// draw returns a random design whose proof has between half of the given cells of work and all of them. The number
// chooses the extension, the hash suite and hiding, so that any ten consecutive numbers have all of them.
func draw(tb testing.TB, random *rand.Rand, number int, cells uint64) design {
	extensions := []*field.Ext{field.KoalaBear4, field.BabyBear4, field.KoalaBear5, field.BabyBear8, field.KoalaBear4, field.BabyBear5, field.KoalaBear8}
	d := design{
		ext: extensions[number%len(extensions)], hash: merkle.Kind(number % 4), hides: number%3 == 2,
		logBlowup: 1 + random.IntN(4), logArity: 1 + random.IntN(4), grinding: random.IntN(mostGrinding + 1),
	}
	for range 1 + random.IntN(3) {
		width := 4 << random.IntN(9)
		t := table{free: 2 + random.IntN(width), derived: 1 + random.IntN(width), terms: 1 << random.IntN(4), degree: 2 + random.IntN(6)}
		if random.IntN(2) == 0 {
			t.lookups = 1 + random.IntN(min(width, 48))
		}
		t.logRows = mostLogRows - random.IntN(4)*len(d.tables)
		d.tables = append(d.tables, t)
	}
	s := d.system(tb)
	for range mostLogRows - leastLogRows {
		if job, err := d.job(s); err == nil && job.Cost.Cells <= cells {
			break
		}
		for i := range d.tables {
			d.tables[i].logRows = max(d.tables[i].logRows-1, leastLogRows)
		}
	}
	return d
}

// factor is the free column that a term of a derived column reads. The choice scatters, so few products are equal.
func (t table) factor(column, term, place int) int {
	return int(rand.NewPCG(uint64(column), uint64(term<<8|place)).Uint64() % uint64(t.free))
}

func (t table) build(f *field.Field, name string) air.Table {
	b := air.NewBuilder(f, name, t.free+t.derived, 0)
	b.OpenNext()
	for column := range t.derived {
		rest := b.Main(t.free + column)
		for term := range t.terms {
			product := b.Main(t.factor(column, term, 0))
			for place := 1; place < t.degree; place++ {
				product = product.Mul(b.Main(t.factor(column, term, place)))
			}
			rest = rest.Sub(product)
		}
		b.AssertZero(rest)
	}
	for i := range t.lookups {
		// Each row sends its own message, and receives that of the next row.
		first, second := i%t.free, t.free+i%t.derived
		b.Send(name, b.Const(1), 1, b.Const(uint64(i)), b.Main(first), b.Main(second))
		b.Receive(name, b.Const(1), 1, b.Const(uint64(i)), b.Next(first), b.Next(second))
	}
	return b.Table()
}

func (t table) trace(f *field.Field, random *rand.Rand) matrix.Matrix {
	var factors []int
	for column := range t.derived {
		for term := range t.terms {
			for place := range t.degree {
				factors = append(factors, t.factor(column, term, place))
			}
		}
	}
	m := matrix.Matrix{Width: t.free + t.derived, Values: make([]field.Elem, (t.free+t.derived)<<t.logRows)}
	for r := range 1 << t.logRows {
		row, next := m.Row(r), factors
		for i := range t.free {
			row[i] = f.FromUint(uint64(random.Uint32()))
		}
		for column := t.free; column < len(row); column++ {
			for range t.terms {
				product := row[next[0]]
				for _, i := range next[1:t.degree] {
					product = f.Mul(product, row[i])
				}
				row[column], next = f.Add(row[column], product), next[t.degree:]
			}
		}
	}
	return m
}

func (d design) system(tb testing.TB) *system.System {
	const conjecturedBits = 100
	params := fri.Params{
		LogBlowup: d.logBlowup, MaxLogArity: d.logArity, QueryPoWBits: d.grinding, NumQueries: (conjecturedBits-d.grinding)/d.logBlowup + 1,
	}
	protocol := system.DefaultProtocol(d.hash, params)
	protocol.Format = system.Format08
	if d.hides {
		protocol.Hiding = system.Hiding{RandomCodewords: d.ext.D, Salt: system.MinSalt, FoldSalt: system.MinSalt}
	}
	c := &air.Circuit{Field: d.ext.Base}
	var rules []lookup.Rules
	for i, t := range d.tables {
		c.Tables = append(c.Tables, t.build(c.Field, fmt.Sprint("table-", i)))
		rules = append(rules, lookup.Rules{HintRaises: true, Hiding: d.hides})
	}
	s, err := system.NewCustom(lookup.Pack(c, rules), d.ext, d.hash, params, protocol)
	if err != nil {
		tb.Fatalf("%v: %v", d, err)
	}
	return s
}

func (d design) statement() *verifier.Statement {
	st := &verifier.Statement{Publics: make([][]field.Elem, len(d.tables))}
	for _, t := range d.tables {
		st.LogHeights = append(st.LogHeights, t.logRows)
	}
	return st
}

// job is what the leader computes from the shapes.
func (d design) job(s *system.System) (registered.Job, error) {
	_, job, err := registered.PrepareAttached(s, tenant, definition.EncodeStatement(d.statement()), [32]byte{})
	return job, err
}

func (d design) traces(random *rand.Rand) (traces []matrix.Matrix) {
	for _, t := range d.tables {
		traces = append(traces, t.trace(d.ext.Base, random))
	}
	return traces
}

// write writes the files of a job with new traces, and returns the flags that name them.
func (d design) write(tb testing.TB, stem string, random *rand.Rand) (flags []string) {
	file, err := os.Create(stem + ".traces")
	if err != nil {
		tb.Fatal(err)
	}
	buffered := bufio.NewWriter(file)
	if err := cmp.Or(
		definition.WriteTraces(buffered, d.traces(random)), buffered.Flush(), file.Close(),
		os.WriteFile(stem+".circuit", definition.Encode(d.system(tb)), 0o600),
		os.WriteFile(stem+".statement", definition.EncodeStatement(d.statement()), 0o600),
	); err != nil {
		tb.Fatal(err)
	}
	return []string{"--circuit", stem + ".circuit", "--statement", stem + ".statement", "--traces", stem + ".traces"}
}
