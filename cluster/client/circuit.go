package client

import (
	"cmp"
	"context"
	"errors"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
)

// Circuit is a program's own circuit. It is safe for concurrent use, and can serve any number of requests.
type Circuit struct{ circuit *caller.Circuit }

// NewCircuit reads a definition file, which must include the preprocessed values if the circuit has any. It refuses
// a circuit that exceeds a limit of every cluster. A file of more than 72 MiB is not copied, so it may be a mapping,
// and must not change while the circuit is in use.
func NewCircuit(definitionFile []byte) (*Circuit, error) {
	c, err := caller.NewCircuit(definitionFile)
	if err != nil {
		return nil, err
	}
	return &Circuit{c}, nil
}

// check refuses a circuit that NewCircuit has not made.
func (c *Circuit) check() error {
	if c == nil || c.circuit == nil {
		return fault.New(fault.CodeField, "the circuit is missing; create it with NewCircuit")
	}
	return nil
}

// Fingerprint returns the digest that identifies the circuit.
func (c *Circuit) Fingerprint() [32]byte { return c.circuit.Fingerprint() }

// Delivery says how the traces of a job reach its worker.
type Delivery = caller.Delivery

const (
	// Automatic attaches the traces if the circuit hides or they have more than 64 MiB, and stores them otherwise.
	Automatic = caller.Automatic
	// Stored traces are kept by the voters, so the job survives the program. The limit is 64 MiB.
	Stored = caller.Stored
	// Attached traces go from the program to the worker, and no voter stores them. The job needs the program until
	// it has ended.
	Attached = caller.Attached
)

// Feeding says how many bytes of attached traces have been sent to a worker.
type Feeding = caller.Feeding

// CircuitRequest describes a proof of a program's own circuit.
type CircuitRequest struct {
	Circuit *Circuit
	// Statement and Traces are the contents of the two files, together at most 256 GiB. They must not change during the
	// call. Attached traces are not copied, so they may be a mapping of a large file. If that file shrinks, the call fails.
	Statement, Traces []byte
	// Name is an optional label for the circuit. It is used if this request has to register the circuit.
	// The default is the name of the circuit's first table, if that name is short and plain.
	Name string
	// Key is an optional idempotency key, as in Request. Without a key, each request for a hiding circuit is a new job.
	// With the key and the statement of an earlier request, it gets that request's proof, or a new job if that has failed.
	Key      string
	Delivery Delivery
	// Progress, if it is not nil, is called while attached traces are sent. They are sent again if a worker is lost.
	Progress func(Feeding)
	// Observe, if it is not nil, is called by ProveCircuit with the accepted job and with each change. The job has its ID,
	// its state and, while it runs, its progress. Observe never runs at the same time as Progress.
	Observe func(*rppv1.Job)
	// Deadline, Priority and MaxWorkers are optional, as in Request.
	Deadline   time.Time
	Priority   int32
	MaxWorkers uint32
	// AcceptWeaknesses has the names of the weaknesses that the job may have, such as "short-salt". A job with another
	// weakness that can leak its witness is refused. docs/reference/circuit-checks.md lists the names.
	AcceptWeaknesses []string
}

func (r *CircuitRequest) forCaller() caller.CircuitRequest {
	return caller.CircuitRequest{
		Circuit: r.Circuit.circuit, Statement: r.Statement, Traces: r.Traces, Name: cmp.Or(r.Name, caller.DefaultName(r.Circuit.circuit)), IdempotencyKey: r.Key,
		Delivery: r.Delivery, Progress: r.Progress, Urgency: caller.Urgency{Deadline: r.Deadline, Priority: r.Priority, MaxWorkers: r.MaxWorkers},
		AcceptWeaknesses: r.AcceptWeaknesses,
	}
}

// Check finds the mistakes that would make every call of a service fail, and is meant for its start. It refuses an identity
// that cannot submit jobs. It also refuses each request whose circuit and statement the cluster could not prove, such as a
// hiding table with too few rows. Check ignores the traces, and registers the circuits that the cluster lacks.
func (c *Client) Check(ctx context.Context, requests ...CircuitRequest) error {
	if err := c.caller.CheckSubmitter(); err != nil {
		return err
	}
	if _, err := c.caller.Jobs.List(ctx, &rppv1.ListRequest{Limit: 1}); err != nil {
		return err
	}
	for _, r := range requests {
		if err := r.Circuit.check(); err != nil {
			return err
		}
		if err := c.caller.CheckCircuit(ctx, r.forCaller()); err != nil {
			return err
		}
	}
	return nil
}

// RegisterCircuit registers a circuit for the client's tenant, with an optional label. Calling it is optional,
// because SubmitCircuit registers a circuit when that is necessary. The label replaces an earlier label, unless the
// cluster's upgrade is not finalised.
func (c *Client) RegisterCircuit(ctx context.Context, circuit *Circuit, name string) error {
	if err := circuit.check(); err != nil {
		return err
	}
	_, err := c.caller.RegisterCircuit(ctx, circuit.circuit, "", name)
	return err
}

// SubmitCircuit is like Submit for a program's own circuit. It registers the circuit if the cluster does not have it.
// It refuses a request whose traces are attached, which needs ProveCircuit.
func (c *Client) SubmitCircuit(ctx context.Context, r CircuitRequest) (ID, error) {
	if err := r.Circuit.check(); err != nil {
		return ID{}, err
	}
	resp, err := c.caller.SubmitCircuit(ctx, r.forCaller())
	if err != nil {
		return ID{}, err
	}
	return ID(resp.Job.Id), nil
}

// FetchCircuit is like Fetch, but verifies the proof against the given circuit instead of downloading the definition.
// It therefore also works after the cluster has removed the circuit.
func (c *Client) FetchCircuit(ctx context.Context, circuit *Circuit, id ID) ([]byte, error) {
	if err := circuit.check(); err != nil {
		return nil, err
	}
	job, err := c.released(ctx, id)
	if err != nil {
		return nil, err
	}
	file, err := c.caller.FetchCircuitProof(ctx, circuit.circuit, id[:], job)
	return c.deliver(ctx, file, err, id[:])
}

// ProveCircuit submits a job, waits for it and returns its verified proof file. It sends attached traces to each worker
// that is given the job. The proof file contains the statement, and the proof in Plonky3's encoding. Package container
// reads it. If the job ends without a proof, the error is an [*Unproved].
//
// If the context ends first, the error is an [*Interrupted]. The call then cancels a job whose proof nobody could
// collect: a hiding job without a key, or one whose attached traces no worker has yet. That delays the call by up to ten
// seconds if the cluster does not answer.
func (c *Client) ProveCircuit(ctx context.Context, r CircuitRequest) ([]byte, error) {
	if err := r.Circuit.check(); err != nil {
		return nil, err
	}
	j, err := c.caller.NewCircuitJob(r.forCaller())
	if err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	job, err := submitAndWait(ctx, j, r.Observe)
	if err != nil {
		cancelled := j.Abandon(ctx)
		err = nameIfInterrupted(ctx, err, j.ID())
		if interrupted, ok := errors.AsType[*Interrupted](err); ok {
			interrupted.Cancelled = cancelled
		}
		return nil, err
	}
	id := j.ID()
	if job.State != rppv1.JobState_JOB_STATE_RELEASED {
		return nil, &Unproved{ID: id, Job: job}
	}
	file, err := c.caller.FetchCircuitProof(ctx, r.Circuit.circuit, id[:], job)
	file, err = c.deliver(ctx, file, err, id[:])
	return file, nameIfInterrupted(ctx, err, id)
}

func submitAndWait(ctx context.Context, j *caller.CircuitJob, observe func(*rppv1.Job)) (*rppv1.Job, error) {
	if _, err := j.Submit(ctx); err != nil {
		return nil, err
	}
	return j.Wait(ctx, func(job *rppv1.Job) error {
		if observe != nil {
			observe(job)
		}
		return nil
	})
}
