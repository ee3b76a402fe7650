package uptimetest

import (
	"rpp-node/prover/chain/header"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/uptime"
	"rpp-node/prover/circuit/uptime/internal/scene"
	"rpp-node/prover/circuit/uptime/internal/tables"
	"rpp-node/prover/circuit/witness"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// What must never be proven (and, last, that by which all of it would fall).
const (
	Gap             = "a gap over the limit"
	OtherWindow     = "an overlapping or foreign window"
	RoundedUp       = "hours rounded up"
	OtherHeader     = "a header outside the accumulator"
	OtherValidator  = "another validator's heartbeat"
	OtherSlot       = "a heartbeat signed at another slot"
	Backwards       = "times that run backwards"
	OverCap         = "a balance above the cap"
	NoDecay         = "decay left out"
	FalseConclusion = "another conclusion, or a batch that says otherwise"
)

// lie is a recipe. Its functions run in this order; nil ones are left out.
type lie struct {
	name, caught string
	variant      string                   // hour-3 if empty
	scenario     func(*scene.Scenario)    // what happens
	scene        func(*scene.Scene)       // what the liar has
	filled       func(*tables.Assignment) // what the rows say, digits included
	bound        func(*tables.Assignment) // digests and public values
	rendered     func([]matrix.Matrix)    // single cells
}

// NegativeCases makes every case anew.
func NegativeCases() []circuittest.Case {
	return circuittest.Build((*lie).tell, []circuittest.Group[lie]{
		{Breaks: Gap, Recipes: gapLies()},
		{Breaks: OtherWindow, Recipes: windowLies()},
		{Breaks: RoundedUp, Recipes: hourLies()},
		{Breaks: OtherHeader, Recipes: headerLies()},
		{Breaks: OtherValidator, Recipes: validatorLies()},
		{Breaks: OtherSlot, Recipes: slotLies()},
		{Breaks: Backwards, Recipes: orderLies()},
		{Breaks: OverCap, Recipes: capLies()},
		{Breaks: NoDecay, Recipes: decayLies()},
		{Breaks: FalseConclusion, Recipes: conclusionLies()},
	})
}

func (l *lie) tell() circuittest.Case {
	name := l.variant
	if name == "" {
		name = "hour-3"
	}
	v, err := uptime.VariantByName(name)
	circuittest.Must(l.name, err)
	scenario := honest(v)
	circuittest.Step(l.scenario, scenario)
	s, err := scene.New(scenario, witness.NewStream("uptimetest", name, 0, 1))
	circuittest.Must(l.name, err)
	circuittest.Step(l.scene, s)
	assignment := tables.Fill(tables.UptimeSize{Windows: v.Windows, Rows: v.Heartbeats + 1}, s.Input)
	circuittest.Step(l.filled, assignment)
	assignment.Bind()
	circuittest.Step(l.bound, assignment)
	traces, publics, err := assignment.Render(gadget.Tracer{})
	circuittest.Must(l.name, err)
	circuittest.Step(l.rendered, traces)
	return circuittest.Case{Name: l.name, Caught: l.caught, Variant: name, Traces: traces, Publics: publics}
}

// midnight is one that the honest windows do not reach.
const midnight = 20500 * header.Day

// at is a time of the last day before midnight.
func at(hour, minute, second int) header.Time {
	return midnight - header.Day + header.Time(hour*header.Hour+minute*60+second)
}

const honestChain = 0x1_0002_0003

// honest is the plan that the lies start from: every ten minutes a heartbeat, of which the
// third is the first after eleven o'clock.
func honest(v uptime.Variant) *scene.Scenario {
	p := &scene.Scenario{
		Chain: honestChain, Epoch: 3000, Slot: 100,
		Times: []header.Time{at(10, 41, 0), at(10, 51, 0), at(11, 1, 0)},
	}
	for range v.Windows {
		p.Windows = append(p.Windows, scene.Window{Proven: at(10, 31, 0), Balance: 100})
	}
	return p
}

// shift moves the whole plan in time, back too.
func shift(seconds int) func(*scene.Scenario) {
	return func(p *scene.Scenario) {
		for i := range p.Times {
			p.Times[i] += header.Time(seconds)
		}
		for i := range p.Windows {
			p.Windows[i].Proven += header.Time(seconds)
		}
	}
}

var (
	num = gadget.Field.FromUint
	one = gadget.Field.One()
)

// resign signs a heartbeat of the first window anew, with its own key and leaf.
func resign(s *scene.Scene, h *tables.Heartbeat) {
	circuittest.Must("resign", s.SignWith(s.Keys[0], h, validator.LeafOf(h.Slot, validator.DutyHeartbeat)))
}

// stranger is a key that is no validator's, for the same leaves.
func stranger(s *scene.Scene) *signature.Key {
	first, end := s.Keys[0].Leaves()
	key, err := signature.Generate([32]byte{99}, 0, signature.Window{First: int(first), Count: int(end - first)})
	circuittest.Must("stranger", err)
	return key
}

// settled lets the rows say something, and sets the digits that go with it.
func settled(f func(rows []tables.Row)) func(*tables.Assignment) {
	return func(s *tables.Assignment) {
		f(s.Rows)
		s.Settle()
	}
}

// publish overwrites public values from at on.
func publish(at int, values ...field.Elem) func(*tables.Assignment) {
	return func(s *tables.Assignment) { copy(s.Publics[at:], values) }
}
