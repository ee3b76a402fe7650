package lookup

import (
	"fmt"
	"math"
	"math/big"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/required"
)

// CheckWidths reports a local lookup of a validated circuit whose messages differ in width. The messages
// (a) and (0, a) have the same fingerprint, so one can cancel the other. Validation has already compared
// the widths on named buses. The error wraps ErrUnsound.
func CheckWidths(c *air.Circuit) error {
	if err := required.NonNil("circuit", c); err != nil {
		return err
	}
	for i := range c.Tables {
		for k, l := range c.Tables[i].Lookups {
			for _, tp := range l.Tuples {
				if first := len(l.Tuples[0].Fields); len(tp.Fields) != first {
					problem := fmt.Sprintf("lookup %d of %s has messages of %d and of %d fields, and a short message can cancel a longer one", k, c.TableLabel(i), first, len(tp.Fields))
					return &FlawError{Table: i, Lookup: k, Problem: problem, Remedy: "pad all its messages to the same width"}
				}
			}
		}
	}
	return nil
}

// CheckCounts reports a bus of a validated circuit on which the counts of a message could add up to the
// modulus, although the declared weights pass Layout.CheckHeights. Such a message needs no counterpart. The check
// trusts a declared weight unless the circuit contradicts it. If logHeights is nil, every table has its
// least height. The error wraps ErrUnsound.
func CheckCounts(c *air.Circuit, logHeights []int) error {
	if err := required.NonNil("circuit", c); err != nil {
		return err
	}
	var buses []*traffic
	named := map[string]*traffic{}
	for i := range c.Tables {
		t := &c.Tables[i]
		if len(t.Lookups) == 0 {
			continue
		}
		rows := max(t.PrepHeight(), 1)
		if logHeights != nil {
			rows = 1 << logHeights[i]
		}
		values := staticValues(c.Field, t)
		for k, l := range t.Lookups {
			bus := named[l.Bus]
			if bus == nil || l.Kind == air.Local {
				bus = &traffic{table: i, lookup: k}
				buses = append(buses, bus)
			}
			if l.Kind != air.Local {
				named[l.Bus] = bus
			}
			bus.add(c.Field, t, &l, values, rows)
		}
	}
	for _, bus := range buses {
		if err := bus.check(c); err != nil {
			return err
		}
	}
	return nil
}

// staticValue is what is known about a node without a trace.
type staticValue struct {
	value    field.Elem
	constant bool
	// unscaled marks a node that depends on the selector of the last row or of transitions. The verifier
	// does not normalise selectors, so where these two are not zero, they are arbitrary field elements.
	unscaled bool
}

func staticValues(f *field.Field, t *air.Table) []staticValue {
	values := make([]staticValue, len(t.Nodes))
	for i, n := range t.Nodes {
		combine := func(op func(a, b field.Elem) field.Elem) {
			a, b := values[n.A], values[n.B]
			values[i] = staticValue{op(a.value, b.value), a.constant && b.constant, a.unscaled || b.unscaled}
		}
		switch n.Op {
		case air.OpConst:
			values[i] = staticValue{value: n.Value, constant: true}
		case air.OpLast, air.OpTrans:
			values[i].unscaled = true
		case air.OpAdd:
			combine(f.Add)
		case air.OpSub:
			combine(f.Sub)
		case air.OpMul:
			combine(f.Mul)
		case air.OpNeg:
			values[i] = values[n.A]
			values[i].value = f.Neg(values[i].value)
		}
	}
	return values
}

// traffic sums up the messages of one bus.
type traffic struct {
	table, lookup int // of the first lookup on the bus

	// sent bounds the positive counts of all rows, as far as they are declared or constant. received
	// is the magnitude of the negative constant counts.
	sent, received big.Int

	declared bool // a lookup has a weight
	unscaled bool // a count or a flag is an unscaled staticValue
	variable int  // messages whose count is not constant
	negated  int  // variable counts of the form -x, which is how a table provides its entries
}

func (b *traffic) add(f *field.Field, t *air.Table, l *air.Lookup, values []staticValue, rows int) {
	column := Column{Exclusive: l.Kind == air.Exclusive, Tuples: l.Tuples}
	sent, received := new(big.Int), new(big.Int) // in one row
	for _, tp := range l.Tuples {
		count := values[tp.Count]
		b.unscaled = b.unscaled || count.unscaled || column.Exclusive && values[tp.Flag].unscaled
		if !count.constant {
			b.variable++
			if t.Nodes[tp.Count].Op == air.OpNeg {
				b.negated++
			}
			continue
		}
		side, magnitude := sent, f.Uint(count.value)
		if magnitude > f.Modulus()/2 {
			side, magnitude = received, f.Modulus()-magnitude
		}
		if n := new(big.Int).SetUint64(uint64(magnitude)); !column.Exclusive {
			side.Add(side, n)
		} else if n.Cmp(side) > 0 {
			side.Set(n)
		}
	}
	weight := column.Weight()
	if weight == math.MaxUint32 && !column.Exclusive { // Plonky3 0.6 and definition files clamp the sum of the weights.
		weight *= uint64(len(l.Tuples))
	}
	b.declared = b.declared || weight > 0
	if declared := new(big.Int).SetUint64(weight); declared.Cmp(sent) > 0 {
		sent = declared
	}
	height := big.NewInt(int64(rows))
	b.sent.Add(&b.sent, sent.Mul(sent, height))
	b.received.Add(&b.received, received.Mul(received, height))
}

// bounded reports whether every query on the bus has a bound on its count. Plonky3 0.6.1 and 0.6.2 give
// every local lookup the weight 0, so the usual lookups with constant queries are recognised without a weight.
func (b *traffic) bounded(local bool) bool {
	switch {
	case b.declared || b.variable == 0:
		return true
	case b.variable == 1 && b.sent.Sign() > 0 && b.received.Sign() == 0: // only the variable count can provide entries
		return true
	}
	return !local && b.negated == b.variable
}

func (b *traffic) check(c *air.Circuit) error {
	l, p := &c.Tables[b.table].Lookups[b.lookup], new(big.Int).SetUint64(uint64(c.Field.Modulus()))
	var flaw, remedy string
	switch {
	case b.unscaled:
		flaw = "has a count that depends on a row selector, which the verifier does not scale to 1, so no weight bounds it"
		remedy = "use a boolean column"
	case !b.bounded(l.Kind == air.Local):
		flaw = "has the weight 0, so nothing keeps its counts from adding up to the modulus"
		remedy = "declare a bound for each query (Count::bounded, from Plonky3 0.6.3 on)"
	case b.sent.Cmp(p) >= 0 || b.received.Cmp(p) >= 0:
		flaw = "has counts that can add up to the modulus"
		remedy = "use smaller counts or shorter tables"
	default:
		return nil
	}
	subject := fmt.Sprintf("bus %q", l.Bus)
	if l.Kind == air.Local {
		subject = fmt.Sprintf("lookup %d of %s", b.lookup, c.TableLabel(b.table))
	}
	return &FlawError{Table: b.table, Lookup: b.lookup, Problem: subject + " " + flaw, Remedy: remedy}
}
