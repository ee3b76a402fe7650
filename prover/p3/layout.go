package p3

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/system"
	"rpp-node/prover/system/weakness"
)

// layout is a circuit with its lookup columns, quotient chunks and queries decided. A circuit can have several layouts, because
// Plonky3 derives the degree of a periodic column from the statement, and because very short tables need more queries.
type layout struct {
	key *engine.Key
	// verifying has the commitment to the preprocessed columns but not their values, so a verification does not commit again.
	verifying *system.System
}

func newLayout(key *engine.Key) (*layout, error) {
	verifying, err := definition.DecodeBody(definition.EncodeBody(key.Sys))
	if err != nil {
		return nil, err
	}
	verifying.Accepted = key.Sys.Accepted
	return &layout{key, verifying}, nil
}

// usualShape returns heights and periodic columns with which a circuit can be packed before it has a statement.
func usualShape(c *air.Circuit) *Statement {
	st := new(Statement)
	for i := range c.Tables {
		st.LogHeights = append(st.LogHeights, usualLogHeight)
		st.Periodic = append(st.Periodic, slices.Repeat([][]field.Elem{{0}}, c.Tables[i].Periodic))
	}
	return st
}

// pack returns the system for the heights and the periods of a statement.
func (c *compiled) pack(st *Statement) (*system.System, error) {
	rules := make([]lookup.Rules, len(c.tables.Tables))
	for i := range rules {
		rules[i] = lookup.Rules{HintRaises: true, Hiding: c.config.Hiding, LogHeight: st.LogHeights[i]}
		for _, column := range st.Periodic.Of(i) {
			rules[i].Periods = append(rules[i].Periods, len(column))
		}
	}
	params := c.config.params(slices.Max(st.LogHeights))
	extension := field.ChallengeExt(c.tables.Field, extensionDegree)
	s, err := system.OpenCustom(lookup.Pack(c.tables, rules), extension, c.config.Hash, params, c.config.protocol(params))
	if err != nil {
		return nil, err
	}
	s.Accepted = c.accepted | weakness.Of(weakness.UnboundPeriodic) // checkStatement binds all periodic values.
	return s, nil
}

// layoutFor returns the layout for a statement that fits the usual layout.
func (c *compiled) layoutFor(st *Statement) (*layout, error) {
	usual := c.usual.key
	periodic := slices.ContainsFunc(c.tables.Tables, func(t air.Table) bool { return t.Periodic > 0 })
	if !periodic && c.config.params(slices.Max(st.LogHeights)) == usual.Sys.FRI {
		return c.usual, nil
	}
	s, err := c.pack(st)
	if err != nil {
		return nil, err
	}
	if err := definition.CheckHeights(s, st.LogHeights); err != nil {
		return nil, err
	}
	s.PrepCap, s.PrepSalts = usual.Sys.PrepCap, usual.Sys.PrepSalts
	fingerprint := definition.Fingerprint(s)
	if known, ok := c.others.Load(fingerprint); ok {
		return known.(*layout), nil
	}
	l, err := newLayout(&engine.Key{Key: &stark.Key{Sys: s, Prep: usual.Prep, Programs: shard.NewPrograms(s)}})
	if err == nil {
		c.others.Store(fingerprint, l)
	}
	return l, err
}
