package pipe

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/usercircuit/shapetest/plantest"
)

// admittedPlan returns the plan with which an idle engine admits the proof of a case, and the kinds of key that it considers.
func admittedPlan(c plantest.Case) (_ engine.ProvingPlan, keys engine.KeyKind, _ error) {
	q := &request{action: actionProve, body: definition.EncodeBody(c.Sys), statement: definition.EncodeStatement(c.Statement())}
	s := (&job{sys: c.Sys}).circuit()
	_, copied := traceBytes(s, must(s.ZeroStatement(c.Statement().LogHeights)))
	limit := c.Limit + decodedBytes(q.body) + copied
	server := &Server{LimitBytes: limit, budget: newBudget(nil)}
	server.budget.setLimit(limit)
	keys = server.usualKey(s) | engine.KeyCompact | engine.KeyDivided
	call := &call{Server: server, dev: device.NewCPU(c.Workers)}
	plans, d, err := call.plan(q, s, engine.Mode{})
	if errors.Is(err, errLeanKey) {
		plans, d, err = call.plan(q, s, engine.Mode{})
	}
	if err != nil {
		return engine.ProvingPlan{}, keys, err
	}
	l, now := &server.budget.ledger, time.Unix(1, 0)
	waiting := &claim{asked: now}
	l.join(waiting, now)
	l.queue(waiting, d)
	return plans[l.decide(reading{now: now}).grants[waiting].mode], keys, nil
}

func TestEngineGetsTheCommonPlan(t *testing.T) {
	for _, c := range plantest.Cases(t) {
		got, keys, err := admittedPlan(c)
		if _, fits := c.Want(keys); !fits && err == nil { // The engine's own bytes are no reason for a refusal.
			c.Limit = max(c.Limit, engine.Mebibytes(c.Plans(keys).Smallest().Footprint.Peak)*mib)
		}
		c.Check(t, keys, got, err)
	}
}

// keyKinds lists the lean kinds of the cached keys.
func (c *client) keyKinds() (kinds []engine.KeyKind) {
	b := c.server.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, e := range b.ledger.keys {
		kinds = append(kinds, e.id.lean)
	}
	return kinds
}

// This key is too narrow to be compact.
func TestDividedKeyIsCheckedAndCached(t *testing.T) {
	testenv.Long(t)
	j := newJobWithKey(15, 2, 24, 0, 4, system.Hiding{})
	plans := engine.Dimensions{Sys: j.sys, Statement: j.st, Workers: 2, Keys: engine.AnyKey}.Plans(engine.Mode{})
	tight := startWith(t, engine.Mebibytes(plans.Smallest().Footprint.Peak)*mib, 0)
	wrong := *j
	wrong.values = make([]byte, len(j.values))
	if a := tight.call(&wrong, j.request(actionProve)); !strings.Contains(string(a.payload), "do not match") {
		t.Errorf("other values: frame %d, %.200q", a.last, a.payload)
	}
	want, first, second := start(t).prove(j), tight.prove(j), tight.prove(j)
	if !bytes.Equal(first.payload, want.payload) || !bytes.Equal(second.payload, want.payload) || second.neededValues {
		t.Errorf("a proof differs, or the second call has needed the values (%t)", second.neededValues)
	}
	if kinds := tight.keyKinds(); !slices.Equal(kinds, []engine.KeyKind{engine.KeyDivided}) {
		t.Errorf("the cache has keys of the kinds %v", kinds)
	}
	j.trace.Row(12345)[0] = 0
	if a := tight.call(j, j.request(actionCheck)); !strings.Contains(string(a.payload), "row 12345") {
		t.Errorf("checking a broken trace: frame %d, %.200q", a.last, a.payload)
	}
}
