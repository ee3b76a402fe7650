package pipe

import (
	"cmp"
	"fmt"
	"io"

	"rpp-node/cluster/client/caller"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

// The stages of a cluster's job, besides its states.
const (
	stageSubmit stark.Stage = "submit"
	stageFeed   stark.Stage = "feed"
	stageFetch  stark.Stage = "fetch"
)

// defaultMemoryBytes stands in for the memory of a machine that does not report it.
const defaultMemoryBytes = 8 << 30

// attachedBudget is the memory that the traces of unfinished attached jobs may take together.
func (s *Server) attachedBudget() int64 {
	return cmp.Or(s.LimitBytes, cmp.Or(s.MemoryBytes, defaultMemoryBytes)/4)
}

// submit hands the job to the cluster, and returns the job's ID.
func (c *call) submit(q *request) ([]byte, error) {
	if err := c.Cluster.KnownDown(); err != nil && q.hasFallback {
		return nil, err
	}
	circuit, err := c.circuit(q)
	if err != nil {
		return nil, err
	}
	st, err := usercircuit.Statement(q.statement, circuit.Circuit())
	if err != nil {
		return nil, registered.ForCluster(err)
	}
	if err := st.Weaknesses(q.refusedLeaks()).Refusal(); err != nil { // before the cluster can be found to be down
		return nil, err
	}
	c.report(stageSubmit)
	traces, unmap, err := c.mapTraces()
	if err != nil {
		return nil, err
	}
	r := caller.CircuitRequest{Circuit: circuit, Name: caller.DefaultName(circuit), Statement: st.Encode(), Traces: traces, Urgency: q.urgency}
	r.AcceptWeaknesses = q.accepted.Strings()
	r.IdempotencyKey = q.idempotencyKey
	if q.seed != nil {
		r.Seed = new(*q.seed) // the request's own copy is cleared when the call ends
	}
	c.large = len(traces) > keptBytes
	id, err := c.Cluster.Submit(c.watchClient(), r, q.hasFallback, func() {
		unmap()
		if r.Seed != nil {
			clear(r.Seed[:])
		}
	})
	if err != nil {
		return nil, err
	}
	c.submitted = &id
	return id[:], nil
}

// circuit returns the circuit of a definition. If the cache lacks the circuit, it receives the preprocessed values.
// The circuit keeps these values, because the cluster may drop its registration. The request for a registered
// circuit gets a circuit without values instead.
func (c *call) circuit(q *request) (*caller.Circuit, error) {
	defer c.giveBack() // a call must not delay other calls while it waits for the cluster
	plan := func(s custom.Circuit) (demand, error) {
		size := decodedBytes(q.body) + int64(len(q.body)) + q.valuesBytes(s)
		return demand{key: size, building: size, modes: []int64{0}}, nil
	}
	g, err := c.acquireWith(q, plan, func(s custom.Circuit, size int64) (cachedKey, error) {
		if size != q.valuesBytes(s) {
			return nil, fmt.Errorf("%w: there are %d bytes of preprocessed values, but the tables need %d", errProtocol, size, s.ValuesBytes())
		}
		values := make([]byte, size)
		if _, err := io.ReadFull(c.socket, values); err != nil {
			return nil, fmt.Errorf("%w: the preprocessed values end early: %v", errProtocol, err)
		}
		return caller.CircuitWith(s.Body(), values) // The crate has compared the values with their commitment.
	})
	if err != nil {
		return nil, err
	}
	return g.key.(*caller.Circuit), nil
}
