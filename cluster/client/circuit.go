package client

import (
	"context"

	"rpp-node/cluster/caller"
)

// Circuit is a program's own circuit. It is safe for concurrent use, and can serve any number of requests.
type Circuit struct{ circuit *caller.Circuit }

// NewCircuit reads a definition file, which must include the preprocessed values if the circuit has any. It refuses
// a circuit that no cluster accepts: a hiding circuit, or a circuit that exceeds a limit.
func NewCircuit(definitionFile []byte) (*Circuit, error) {
	c, err := caller.NewCircuit(definitionFile)
	if err != nil {
		return nil, err
	}
	return &Circuit{c}, nil
}

// Fingerprint returns the digest that identifies the circuit.
func (c *Circuit) Fingerprint() [32]byte { return c.circuit.Fingerprint() }

// CircuitRequest describes a proof of a program's own circuit.
type CircuitRequest struct {
	Circuit           *Circuit
	Statement, Traces []byte // the statement file and the traces file, together at most 64 MiB
	// Name is an optional label for the circuit. It is used if this request has to register the circuit.
	Name string
	// Key is an optional idempotency key, as in Request.
	Key string
}

// RegisterCircuit registers a circuit for the client's tenant, with an optional label. Calling it is optional,
// because SubmitCircuit registers a circuit when that is necessary.
func (c *Client) RegisterCircuit(ctx context.Context, circuit *Circuit, name string) error {
	_, err := c.caller.RegisterCircuit(ctx, circuit.circuit, "", name)
	return err
}

// SubmitCircuit is like Submit for a program's own circuit. It registers the circuit if the cluster does not have it.
func (c *Client) SubmitCircuit(ctx context.Context, r CircuitRequest) (ID, error) {
	resp, err := c.caller.SubmitCircuit(ctx, caller.CircuitRequest{
		Circuit: r.Circuit.circuit, Statement: r.Statement, Traces: r.Traces, Name: r.Name, IdempotencyKey: r.Key,
	})
	if err != nil {
		return ID{}, err
	}
	return ID(resp.Job.Id), nil
}

// FetchCircuit is like Fetch, but verifies the proof against the given circuit instead of downloading the definition.
// It therefore also works after the cluster has removed the circuit.
func (c *Client) FetchCircuit(ctx context.Context, circuit *Circuit, id ID) ([]byte, error) {
	job, err := c.released(ctx, id)
	if err != nil {
		return nil, err
	}
	return c.caller.FetchCircuitProof(ctx, circuit.circuit, id[:], job)
}

// ProveCircuit combines SubmitCircuit and FetchCircuit. The proof file contains the statement, and the proof in
// Plonky3's encoding. Package container reads it.
func (c *Client) ProveCircuit(ctx context.Context, r CircuitRequest) ([]byte, error) {
	id, err := c.SubmitCircuit(ctx, r)
	if err != nil {
		return nil, err
	}
	return c.FetchCircuit(ctx, r.Circuit, id)
}
