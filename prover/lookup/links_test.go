package lookup

import (
	"errors"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// port is a table's message on a bus. Its count is on the first row. Only a bus named "secret" has no blinding fields.
type port struct {
	bus   string
	count int
}

// tablesWithPorts returns tables that are named a, b, c and so on.
func tablesWithPorts(tables ...[]port) (*air.Circuit, Witness) {
	const portWidth = 1 + blindedDegree
	f := field.KoalaBear
	c, w := &air.Circuit{Field: f}, Witness{Publics: make([][]field.Elem, len(tables))}
	for i, ports := range tables {
		trace := matrix.New(blindedRows, portWidth*len(ports))
		b := air.NewBuilder(f, string(rune('a'+i)), trace.Width, 0)
		for k, p := range ports {
			at := k * portWidth
			fields := []air.Expr{b.Const(7)}
			if p.bus != "secret" {
				fields = []air.Expr{b.Main(at + 1), b.Main(at + 2), b.Main(at + 3), b.Main(at + 4)}
			}
			b.Provide(p.bus, b.Main(at), fields...)
			trace.Row(0)[at] = f.FromUint(uint64(int(f.Modulus()) + p.count))
		}
		c.Tables, w.Traces = append(c.Tables, b.Table()), append(w.Traces, trace.Values)
	}
	return c, w
}

func TestRemedyNamesTheBlindingBusThatLacksALink(t *testing.T) {
	c, w := tablesWithPorts(
		[]port{{"secret", 1}, {"left", 1}},
		[]port{{"left", -1}, {"right", 0}},
		[]port{{"secret", -1}, {"right", 0}},
	)
	want := `send a blinding message with the count 1 on bus "right" from ` + c.TableLabel(1) + " to " + c.TableLabel(2)
	if _, _, gap := renewed(c, w); gap == nil || gap.Bus != "secret" || gap.Remedy != want {
		t.Errorf("the gap is %v, want the remedy %q", gap, want)
	}
}

func TestPairsOnOneBlindingBusAreToldToUseTheirOwn(t *testing.T) {
	const advice = "give each pair of tables its own bus"
	pairs := func(second string, sharesSecret [4]bool) *Gap {
		tables := [][]port{{{"blinding", 1}}, {{"blinding", -1}}, {{second, 1}}, {{second, -1}}}
		for i, hasSecret := range sharesSecret {
			if hasSecret {
				tables[i] = append(tables[i], port{"secret", 0})
			}
		}
		_, _, gap := renewed(tablesWithPorts(tables...))
		return gap
	}
	if gap := pairs("blinding", [4]bool{true, true}); gap == nil || !strings.HasPrefix(gap.Remedy, advice) {
		t.Errorf("the gap is %v, want the remedy %q", gap, advice)
	}
	if gap := pairs("its own", [4]bool{true, true}); gap != nil {
		t.Errorf("the repair leaves the gap %v", gap)
	}
	if gap := pairs("blinding", [4]bool{true, false, true}); gap == nil || strings.Contains(gap.Remedy, advice) {
		t.Errorf("the gap is %v, but separate buses do not hide a bus between the pairs", gap)
	}
}

// heavyTables returns two tables whose messages share a count of so many nodes. Only the last row has a count.
func heavyTables(messages, nodes int) (*air.Circuit, Witness) {
	f := field.KoalaBear
	c, w := &air.Circuit{Field: f}, Witness{Publics: make([][]field.Elem, 2)}
	for _, sign := range []field.Elem{f.One(), f.Neg(f.One())} {
		trace := matrix.New(blindedRows, 2+messages*blindedDegree)
		b := air.NewBuilder(f, "heavy", trace.Width, 0)
		count := b.Main(0)
		for range nodes {
			count = count.Add(b.Main(1))
		}
		for at := 2; at < trace.Width; at += blindedDegree {
			b.Provide("blinding", count, b.Main(at), b.Main(at+1), b.Main(at+2), b.Main(at+3))
		}
		trace.Row(blindedRows - 1)[0] = sign
		c.Tables, w.Traces = append(c.Tables, b.Table()), append(w.Traces, trace.Values)
	}
	return c, w
}

// The calls of stop measure the work, because they come after a fixed number of nodes.
func TestSearchEvaluatesASharedCountOnceForEachRow(t *testing.T) {
	const nodes = 16000
	c, w := heavyTables(256, nodes)
	calls := 0
	gap, err := FindGap(c, blindedDegree, w, func() error {
		calls++
		return nil
	})
	const tables, passes = 2, 3 // The passes over the leading rows add up to less than one.
	if most := tables * passes * blindedRows * nodes / stopPeriod; gap != nil || err != nil || calls == 0 || calls > most {
		t.Errorf("the gap %v and the error %v after %d calls of stop, want at most %d", gap, err, calls, most)
	}
}

func TestStoppedSearchRenewsNothing(t *testing.T) {
	c, w := heavyTables(1, 16000)
	stopped := errors.New("stopped")
	_, err := Renew(c, blindedDegree, w, func([]field.Elem) { t.Error("messages are drawn") }, func() error { return stopped })
	if !errors.Is(err, stopped) {
		t.Errorf("got %v, want the error of stop", err)
	}
}

func TestNoncesNeedNotBeAdjacent(t *testing.T) {
	for layout, want := range map[string]bool{"rrtrrr": true, "rrrrr": true, "rrtrr": false} {
		c := &air.Circuit{Field: field.KoalaBear}
		for range 2 {
			b := air.NewBuilder(c.Field, "table", len(layout)+1, 0)
			var fields []air.Expr
			for k, kind := range layout {
				fields = append(fields, b.Main(k))
				if kind == 't' {
					b.AssertZero(b.Main(k))
				}
			}
			b.Provide("blinding", b.Main(len(layout)), fields...)
			c.Tables = append(c.Tables, b.Table())
		}
		if got := HasNonces(c); got != want {
			t.Errorf("%s: got %v, want %v", layout, got, want)
		}
	}
}
