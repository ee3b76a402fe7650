package p3

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/matrix"
)

// BusError names a bus that is not balanced, and the table and the row of an unbalanced message.
type BusError = engine.BusError

// Prove returns a proof that the traces satisfy the circuit and the statement. It does not change the traces.
//
// For invalid traces, the error wraps [air.ErrWitness], and its text has the source line. Within it, errors.As finds an
// [*air.ConstraintError], which names the failing table, row and constraint, or a [*BusError]. No error contains the value
// of a cell. A proof that would be below the floor is refused with a [*soundness.BelowFloorError], a weakness of the statement
// or the traces with a [*WeaknessError], and a proof that does not fit with [ErrMemory]. When the context ends, Prove finishes
// its current step and returns the context's error.
func (c *Circuit) Prove(ctx context.Context, st Statement, traces ...matrix.Matrix) ([]byte, error) {
	if ctx == nil {
		return nil, errors.New("p3: the context is nil; pass context.Background()")
	}
	circuit, done, err := c.open()
	if err != nil {
		return nil, err
	}
	defer done()
	l, err := circuit.checkStatement(&st)
	if err != nil {
		return nil, err
	}
	if _, err := circuit.claim(l.verifying, &st); err != nil {
		return nil, err
	}
	if err := checkTraces(circuit.written, &st, traces); err != nil {
		return nil, err
	}
	var proof []byte
	need := func(p engine.ProvingPlan) demand {
		d := proofDemand(l.key.Sys, &st, p)
		d.heap += circuit.blindingBytes(&st)
		return d
	}
	err = withFirst(ctx, &circuit.config, circuit.config.plans(l.key.Sys, &st, l.key.Kind(), need), need, func(p engine.ProvingPlan) (err error) {
		proof, err = circuit.prove(ctx, l.key, p, &st, traces)
		return err
	})
	return proof, err
}

func (c *compiled) prove(ctx context.Context, k *engine.Key, p engine.ProvingPlan, st *Statement, traces []matrix.Matrix) ([]byte, error) {
	var seed [mask.SeedBytes]byte
	rand.Read(seed[:]) // It never returns an error.
	defer clear(seed[:])
	job := engine.Job{Key: k, Policy: engine.Local, Statement: st, Traces: engine.LentTraces(c.blindTraces(traces)), Seed: &seed, Plan: &p}
	job.Explain = func() error { return c.locate(ctx, st, traces) }
	return c.config.onDevice(ctx, k.Sys, p, func(a shard.Accelerator, stop func() error) ([]byte, error) {
		return job.Prove(engine.Options{Device: c.config.cpu(), Accelerator: a, Plan: shard.DefaultPlan(), Stop: stop, Accepted: k.Sys.Accepted})
	})
}

// locate returns the first fault of the traces with its source line, or nil. It checks the tables as they were written,
// because packing merges their lookups.
func (c *compiled) locate(ctx context.Context, st *Statement, traces []matrix.Matrix) error {
	err := withUsersLimits(c.written).Locate(traces, st.Publics, st.Periodic, ctx.Err)
	if e, ok := errors.AsType[*air.ConstraintError](err); ok {
		return atSite(e, siteOf(c.notes[e.TableIndex].Constraints, e.Constraint))
	}
	e, ok := errors.AsType[*air.BalanceError](err)
	if !ok {
		return err
	}
	err = &BusError{Bus: e.Bus, Table: e.Table, TableIndex: e.TableIndex, Row: e.Row, SharedName: e.SharedName}
	err = atSite(err, siteOf(c.notes[e.TableIndex].Lookups, e.Lookup))
	if other := e.Counterpart; other != nil {
		err = fmt.Errorf("%w; the message of %s, row %d, is left over on the other side", err, c.written.TableLabel(other.TableIndex), other.Row)
		err = atSite(err, siteOf(c.notes[other.TableIndex].Lookups, other.Lookup))
	}
	return err
}
