package lint

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"

	"rpp-node/prover/air"
	"rpp-node/prover/lookup"
)

// bus has the messages of a named bus or of a local lookup.
type bus struct {
	name     string
	local    bool
	messages []*message
}

func (m *message) place() Place { return m.t.at(Lookup, m.lookup) }

func collectBuses(tables []*table) (buses []*bus) {
	named := map[string]*bus{}
	for _, t := range tables {
		local := map[int]*bus{}
		for _, m := range t.messages {
			l := &t.Lookups[m.lookup]
			b := named[l.Bus]
			if l.Kind == air.Local {
				b = local[m.lookup]
			}
			if b == nil {
				b = &bus{name: l.Bus, local: l.Kind == air.Local}
				buses = append(buses, b)
			}
			if b.local {
				local[m.lookup] = b
			} else {
				named[l.Bus] = b
			}
			b.messages = append(b.messages, m)
		}
	}
	return buses
}

// blindingBuses reports for each named bus whether its fields are meant to be random. A message that is too short for
// the extension counts too, so that revealed-bus is its only finding.
func blindingBuses(c *air.Circuit, o *Options) map[string]bool {
	fields := lookup.NonceFields(c.Field)
	if o.Hiding {
		fields = min(fields, o.ExtensionDegree)
	}
	return lookup.WideBuses(c, fields)
}

func checkBuses(r *reporter, tables []*table, o *Options, work *budget) {
	blinding := blindingBuses(r.circuit, o)
	remedies := map[string]string{} // of the revealed buses
	if o.Hiding {
		for _, gap := range lookup.Gaps(r.circuit, o.ExtensionDegree) {
			remedies[gap.Bus] = gap.Remedy
		}
	}
	work.grant(sharedWork)
	for _, b := range collectBuses(tables) {
		// The messages of a blinding bus mean nothing, so any counts will do.
		if !b.local && blinding[b.name] && len(b.messages) > 1 && !slices.ContainsFunc(b.messages, func(m *message) bool { return m.weight > 0 }) {
			continue
		}
		if !b.local {
			b.checkSides(r)
		}
		hadWork := work.left >= 0
		b.checkCounts(r, work)
		if hadWork && work.left < 0 {
			r.skip(unfinishedBuses, b.messages[0].place())
		} else if work.left < 0 {
			r.skip(skippedBus, b.messages[0].place())
		}
		if !b.local && remedies[b.name] != "" {
			r.add(mistake{
				RevealedBus, Error, fmt.Sprintf("even a hiding proof has each table's sum over {} and the other messages on bus %q", b.name),
				"anyone can confirm a guess of these messages", remedies[b.name],
			}, b.messages[0].place())
			clear(remedies) // One remedy often serves all buses.
		}
	}
	if !slices.ContainsFunc(tables, func(t *table) bool { return t.hasSelectorInMessage }) {
		checkFlaws(r, o.LogHeights)
	}
}

// checkFlaws adds the first flaw of the lookups that leaves a proof without proven bits.
func checkFlaws(r *reporter, logHeights []int) {
	err := cmp.Or(lookup.CheckWidths(r.circuit), lookup.CheckCounts(r.circuit, logHeights))
	flaw, found := errors.AsType[*lookup.FlawError](err)
	if !found {
		return
	}
	r.add(mistake{
		UnsoundLookup, Error, "at {}, " + flaw.Problem, "a message then needs no counterpart, so no bits are proven", flaw.Remedy,
	}, Place{Table: flaw.Table, Part: Lookup, Index: flaw.Lookup})
}

func (b *bus) checkSides(r *reporter) {
	var all signs
	for _, m := range b.messages {
		all |= m.signs
	}
	missing, oneSided := map[signs]string{positive: "receives or provides", negative: "sends"}[all]
	if oneSided {
		r.add(mistake{
			OneSidedBus, Error, fmt.Sprintf("{} uses bus %q, but nothing %s the messages of that bus", b.name, missing),
			"only a trace whose counts add up to 0 has a proof", "check the name of the bus, and include all its tables",
		}, b.messages[0].place())
	}
}

// entrySide returns the sign of the counts that provide entries. It is negative unless the bus turns the convention around.
func (b *bus) entrySide() signs {
	side := negative
	for _, m := range b.messages {
		switch {
		case m.weight > 0 || m.silent:
		case m.signs != positive:
			return negative
		case m.values.free:
			side = positive
		}
	}
	return side
}

func (b *bus) checkCounts(r *reporter, work *budget) {
	entrySide := b.entrySide()
	var entries, queries []*message
	for _, m := range b.messages {
		_, asks := m.values.toward(entrySide.negated())
		switch {
		case m.silent:
		case m.weight == 0 && m.signs&entrySide != 0:
			entries = append(entries, m)
		case m.weight > 0 && (asks > 0 || m.signs == entrySide.negated()):
			queries = append(queries, m)
		}
	}
	subject := "a message of {}"
	if !b.local {
		subject += fmt.Sprintf(" on bus %q", b.name)
	}
	declared := slices.ContainsFunc(b.messages, func(m *message) bool { return m.weight > 0 })
	for _, m := range b.messages {
		// A message without a weight is an entry, unless the bus has entries on the other side. If the bus has no
		// weights at all, checkFlaws judges it.
		if m.silent || m.weight == 0 && (m.signs&entrySide != 0 || len(entries) == 0 || !declared) {
			continue
		}
		canCancel := sync.OnceValue(func() bool { return m.canCancel(entries, queries, work) })
		if finding, found := m.judgeCount(m.values, subject, entrySide, canCancel); found {
			r.add(finding, m.place())
		} else if finding, found := m.judgeCount(m.possible, subject, entrySide, canCancel); found {
			r.add(finding, m.place())
		}
	}
}

// judgeCount returns the mistake that some values of a message's count show.
func (m *message) judgeCount(values *span, subject string, entrySide signs, canCancel func() bool) (finding mistake, found bool) {
	worst := values.high
	if -values.low.value > worst.value && !m.isPort() {
		worst = values.low
	}
	opposite, offers := values.toward(entrySide)
	switch {
	case values.free:
		return mistake{
			UnboundedCount, Warning, "no constraint bounds the count of " + subject,
			fmt.Sprintf("on %s, it can be any element, such as -1, which cancels a false message of another row", values.freeRow),
			"assert on every row that it is a bit (in Go, use Lookup), or provide the message as an entry of a table, without a weight",
		}, true
	case max(worst.value, -worst.value) > m.weight && !(m.isPort() && worst.value < 0):
		return mistake{
			CountAboveWeight, Warning, "the count of " + subject + " can exceed its weight, so the counts of a false message may add up to the modulus",
			m.describeWeight() + ", but " + worst.example,
			"raise the weight, or constrain the count",
		}, true
	case m.weight > 0 && offers > 0 && canCancel():
		return mistake{
			CancelledLookup, Warning, "the count of " + subject + " can have the sign of the bus's table entries, so it adds an entry of its own",
			opposite.example + ", and then a lookup of the same values succeeds although the table lacks them",
			"look values up with a count that is a bit (in Go, use Lookup, not Receive), and give other messages a bus of their own",
		}, true
	}
	return mistake{}, false
}

func (m *message) describeWeight() string {
	if m.guessed {
		return fmt.Sprintf("the other messages of the lookup leave it the weight %d", m.weight)
	}
	return fmt.Sprintf("the weight is %d", m.weight)
}

// canCancel reports whether a message can stand in for an entry that a query asks for.
func (m *message) canCancel(entries, queries []*message, work *budget) bool {
	meets := func(o *message) bool { return work.spend(1+len(m.fields)) && m.mayEqual(o) }
	isTable := func(entry *message) bool {
		// An entry with a fixed count is like a message that is received.
		return meets(entry) && (!entry.t.isFixed(entry.count) || !entry.guessed && !m.isPort())
	}
	return work.left >= 0 && slices.ContainsFunc(entries, isTable) && slices.ContainsFunc(queries, meets)
}

// mayEqual reports whether no constant field tells two messages apart.
func (m *message) mayEqual(o *message) bool {
	for i := range min(len(m.fields), len(o.fields)) {
		a, b := m.t.Nodes[m.fields[i]], o.t.Nodes[o.fields[i]]
		if a.Op == air.OpConst && b.Op == air.OpConst && a.Value != b.Value {
			return false
		}
	}
	return true
}
