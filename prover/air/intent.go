package air

import (
	"slices"

	"rpp-node/prover/internal/authoring"
)

// Lookup demands that a table has provided the fields on the bus, on the rows where enabled is 1. It also asserts that
// enabled is 0 or 1, because any other count could cancel a lookup. Pass Const(1) for a lookup on every row.
func (b *Builder) Lookup(bus string, enabled Expr, fields ...Expr) {
	value, constant := enabled.constant()
	if !constant || value != 0 && value != b.f.One() {
		check := b.guarded(enabled.Mul(enabled.SubConst(1)))
		if !b.bitChecks[check] {
			b.bitChecks[check] = true
			b.constrain(check)
		}
	}
	b.Send(bus, enabled, 1, fields...)
}

// Inherit adds the constraints and the lookups of the table that Extend has started from, as they are. An enclosing
// When or If applies to the constraints, and If also to the messages.
func (b *Builder) Inherit() {
	for _, id := range b.base.Constraints {
		b.AssertZero(b.Node(id))
	}
	for _, l := range b.base.Lookups {
		l.Tuples = slices.Clone(l.Tuples)
		for i := range l.Tuples {
			l.Tuples[i].Count = b.id(b.ifEnabled(b.Node(l.Tuples[i].Count)))
		}
		b.addLookup(l)
	}
}

// Allow marks the findings with a code as intended, so that p3.Compile omits them. It covers the calls that body makes, and the
// columns that body names, as in b.Allow("unread-column", func() { b.Main(3) }). If body is nil, it covers the whole table.
// docs/reference/circuit-checks.md lists the codes.
func (b *Builder) Allow(code string, body func()) {
	b.notes.Allowances = append(b.notes.Allowances, authoring.Allowance{Site: b.site(), Code: code, WholeTable: body == nil})
	if body == nil {
		return
	}
	outer := b.allowed
	b.allowed = append(slices.Clip(outer), code)
	body()
	b.allowed = outer
}

// noteAllowed records that a column or a public value has been named inside Allow.
func (b *Builder) noteAllowed(n Node) {
	index := n.A
	if n.Op == OpMain || n.Op == OpPrep {
		index = n.B
	}
	for _, code := range b.allowed {
		b.notes.AllowedLeaves[authoring.AllowedLeaf{Code: code, Op: uint8(n.Op), Index: int(index)}] = true
	}
}

// noteBase records what an extended table would lose without Inherit.
func (b *Builder) noteBase() {
	for _, id := range b.base.Constraints {
		b.notes.BaseConstraints = append(b.notes.BaseConstraints, int32(id))
	}
	for _, l := range b.base.Lookups {
		for _, tuple := range l.Tuples {
			message := authoring.Message{Bus: l.Bus}
			for _, id := range tuple.Fields {
				message.Fields = append(message.Fields, int32(id))
			}
			b.notes.BaseMessages = append(b.notes.BaseMessages, message)
		}
	}
}
