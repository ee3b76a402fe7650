package worker

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
)

// leasedCircuits serves a circuit only under the first lease.
type leasedCircuits struct{ Circuits }

func (leasedCircuits) Leased(_ context.Context, g *internalv1.Grant) (body, values []byte, err error) {
	if g.Fence.Sequence != 1 {
		return nil, nil, errors.New("the lease has ended")
	}
	return []byte("body"), []byte("values"), nil
}

func registeredGrant(n int) *internalv1.Grant {
	witness := []byte{byte(n)}
	g := grantOf(&spec.Spec{
		Family: spec.Registered, Variant: spec.Registered, Profile: spec.Registered, Hash: "keccak", Field: "babybear",
		Tenant: "acme", LogHeights: []int{3}, Witness: blake3.Sum256(witness),
	}, witness, fence(n))
	g.CircuitValuesDigest = new([32]byte{9})[:]
	return g
}

func TestRegisteredCircuitComesUnderTheLease(t *testing.T) {
	change := func(c *Config) { c.Circuits, c.Cost = leasedCircuits{}, new(family.Predictor).Cost }
	bubbleWith(t, change, func(r *rig) {
		c := r.connect()
		c.grant(registeredGrant(1))
		time.Sleep(lease / 2)
		c.report(r.t, fence(1), internalv1.Outcome_OUTCOME_PROVED)
		r.dev.set(func() {
			if task := r.dev.tasks[0]; string(task.Key) != "body" || string(task.Values) != "values" || task.ValuesDigest != [32]byte{9} {
				r.t.Errorf("the device got %+v", task)
			}
		})
		c.grant(registeredGrant(2))
		c.report(r.t, fence(2), internalv1.Outcome_OUTCOME_UNAVAILABLE)
	})
}

func TestRegisteredCircuitHasItsOwnTimeLimit(t *testing.T) {
	change := func(c *Config) {
		c.Circuits, c.Cost = leasedCircuits{}, new(family.Predictor).Cost
		c.TimeLimits = func() (_, _ time.Duration) { return time.Minute, time.Hour }
	}
	bubbleWith(t, change, func(r *rig) {
		g := registeredGrant(1)
		g.TimeLimitMs = (2 * time.Hour).Milliseconds()
		r.connect().grant(g)
		r.dev.set(func() {
			if got := r.dev.tasks[0].TimeLimit; got != time.Hour {
				r.t.Errorf("the task has the time limit %s", got)
			}
		})
	})
}
