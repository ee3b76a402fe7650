package pipe

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/jobspec"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/container"
	"rpp-node/prover/custom"
	"rpp-node/prover/decode"
	"rpp-node/prover/plaintext"
	"rpp-node/prover/registered"
	"rpp-node/prover/stark"
)

// The stages of a cluster's job, besides its states.
const (
	stageSubmit stark.Stage = "submit"
	stageFeed   stark.Stage = "feed"
	stageFetch  stark.Stage = "fetch"
)

const (
	// transferTimeout is how long the upload of a job or the download of a proof may make no progress.
	transferTimeout = 5 * time.Minute
	// checkPause lies between two checks that the cluster of a running job is still up.
	checkPause = 5 * time.Second
	// outageTimeout is how long the engine waits for a cluster that has accepted the job, or may be receiving large values.
	outageTimeout = 30 * time.Second
)

// submit hands the job to the cluster, and returns the job's ID.
func (c *call) submit(q *request) ([]byte, error) {
	if err := c.Cluster.knownDown(); err != nil {
		return nil, err
	}
	circuit, err := c.circuit(q)
	if err != nil {
		return nil, err
	}
	st, err := decode.Statement(q.statement, circuit.Circuit())
	if err != nil {
		return nil, registered.ForCluster(err)
	}
	if err := st.Weaknesses(q.refusedLeaks()).Refusal(); err != nil { // before the cluster can be found to be down
		return nil, err
	}
	if err := c.checkBlinding(q, circuit.Circuit(), st); err != nil {
		return nil, err
	}
	ctx := c.watchClient()
	to, err := c.Cluster.connect(ctx)
	if err != nil {
		return nil, err
	}
	c.report(stageSubmit)
	fingerprint := circuit.Fingerprint()
	err = c.Cluster.probe(ctx, func(ctx context.Context) error {
		_, err := to.Circuits.Get(ctx, &rppv1.GetCircuitRequest{Fingerprint: fingerprint[:]})
		return err
	})
	if err != nil && (!fault.Is(err, fault.CodeNoCircuit) || circuit.LacksValues()) {
		return nil, err
	}
	traces, unmap, err := c.mapTraces()
	if err != nil {
		return nil, err
	}
	r := caller.CircuitRequest{Circuit: circuit, Name: caller.DefaultName(circuit), Statement: st.Encode(), Traces: traces, Urgency: q.urgency}
	r.AcceptWeaknesses = q.accepted.Strings()
	if most := c.Cluster.MaxWorkers; most != 0 {
		r.Urgency.MaxWorkers = min(cmp.Or(r.Urgency.MaxWorkers, most), most)
	}
	if q.seed != nil {
		r.Seed = new(*q.seed) // the request's own copy is cleared when the call ends
	}
	return c.hand(ctx, to, r, func() {
		if unmap(); r.Seed != nil {
			clear(r.Seed[:])
		}
	})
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

// hand submits a request. It calls free as soon as the traces and the seed are no longer needed, which for an
// attached job is after the call.
func (c *call) hand(ctx context.Context, to *caller.Caller, r caller.CircuitRequest, free func()) ([]byte, error) {
	job, err := to.NewCircuitJob(r)
	if err != nil {
		free()
		return nil, err
	}
	id := job.ID()
	timeout := silentTimeout
	if r.Circuit.SlowToRegister() {
		timeout = outageTimeout
	}
	submit := func(ctx context.Context) error {
		ctx = api.WithStallLimit(ctx, api.StallLimit{After: transferTimeout})
		if err := job.Register(ctx); err != nil {
			return err
		}
		_, err := job.Submit(ctx)
		return err
	}
	if !job.Attached() {
		c.large = len(r.Traces) > keptBytes
		defer free()
		return id[:], whileUp(ctx, to, timeout, submit)
	}
	var held *attachment
	err = whileUp(ctx, to, timeout, func(ctx context.Context) (err error) {
		if held, err = c.Cluster.attached.add(ctx, id, int64(len(r.Traces)), c.attachedBudget()); err != nil {
			return err
		}
		return submit(ctx)
	})
	if err != nil {
		free()
		c.Cluster.attached.remove(held)
		return nil, err
	}
	go func() {
		end, err := job.Wait(held.ctx, nil)
		if err == nil && wasNotFed(end) {
			err = explainEnd(held.ctx, to, end) // only this copy of the job says why the last feed failed
		}
		if held.ctx.Err() == nil {
			held.failure = err
		}
		free()
		c.Cluster.attached.remove(held)
	}()
	return id[:], nil
}

// collect waits for a job and returns its bare proof. The client verifies the proof.
func (c *call) collect(id [32]byte) ([]byte, error) {
	ctx := c.watchClient()
	to, err := c.Cluster.connect(ctx)
	if err != nil {
		return nil, err
	}
	var file []byte
	err = whileUp(ctx, to, outageTimeout, func(ctx context.Context) error {
		job, err := c.await(ctx, to, id)
		if err != nil {
			return err
		}
		ctx = api.WithStallLimit(ctx, api.StallLimit{After: transferTimeout})
		if job.State != rppv1.JobState_JOB_STATE_RELEASED {
			return explainEnd(ctx, to, job)
		}
		c.report(stageFetch)
		file, err = to.FetchFile(ctx, id[:], job.ProofDigest)
		return err
	})
	if isDown(err) {
		c.Cluster.attached.abandon(id) // the client may need that memory for a local proof
	}
	if err != nil {
		return nil, err
	}
	f, err := container.Decode(file)
	if err != nil {
		return nil, err
	}
	to.ConfirmFetched(ctx, id[:])
	return f.Proof, nil
}

// await reports the stages of a job, and returns the job when it has ended.
func (c *call) await(ctx context.Context, to *caller.Caller, id [32]byte) (*rppv1.Job, error) {
	var last stark.Stage
	var reported time.Time
	see := func(j *rppv1.Job) error {
		stage := stark.Stage(output.EnumName(j.State.Descriptor(), j.State.Number()))
		if j.Feed != nil {
			stage = stageFeed
		}
		switch {
		case stage != last && !api.Final(j.State):
			c.report(stage)
		case j.Progress != nil && time.Since(reported) >= terminal.LogPause:
			c.report(stage + ": " + stark.Stage(plaintext.Screen(output.Progress(j.Progress), output.MaxMessageBytes)))
		default:
			return nil
		}
		last, reported = stage, time.Now()
		return nil
	}
	job, err := to.Watch(ctx, id, see)
	if err != nil || !wasNotFed(job) {
		return job, err
	}
	// If the engine still has the traces, it may revive the job. Otherwise it may know the cause.
	failure, err := c.Cluster.attached.wait(ctx, id)
	if err != nil {
		return nil, err
	}
	if job, err = to.Watch(ctx, id, see); err == nil && wasNotFed(job) {
		err = failure
	}
	return job, err
}

// wasNotFed reports whether a job has failed because its attached traces reached no worker.
func wasNotFed(job *rppv1.Job) bool {
	return caller.MissedCaller(job) || job.State == rppv1.JobState_JOB_STATE_FAILED && fault.Code(job.Code) == fault.CodeFeedStalled
}

// whileUp runs work, and ends it once the cluster has not answered for the given time. The client
// library alone would try again for as long as the work may take.
func whileUp(ctx context.Context, to *caller.Caller, timeout time.Duration, work func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(checkPause):
			}
			asking := api.WithStallLimit(ctx, api.StallLimit{After: timeout})
			_, err := to.Jobs.List(asking, &rppv1.ListRequest{Limit: 1})
			if isDown(err) {
				cancel(err)
			}
		}
	}()
	if err := work(ctx); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	return nil
}

// explainEnd returns the error of a job that has ended without a proof.
func explainEnd(ctx context.Context, to *caller.Caller, job *rppv1.Job) error {
	code := fault.Code(job.Code)
	if job.State == rppv1.JobState_JOB_STATE_CANCELLED {
		return &fault.Error{Kind: fault.Conflict, Code: fault.CodeFinal, Message: "the job was cancelled", Remedy: "submit the job again"}
	}
	err := &fault.Error{Kind: fault.KindOf(code), Code: code, Message: job.Reason, Remedy: job.Remedy}
	violation := jobspec.ViolationOf(job)
	if violation == nil {
		return err
	}
	var tables []string // without them, the error names no table's position
	resp, failed := to.Circuits.Get(ctx, &rppv1.GetCircuitRequest{Fingerprint: job.GetSpec().GetKeyFingerprint(), WithBody: true})
	if failed == nil {
		if s, failed := decode.Registered(resp.Body); failed == nil {
			for _, t := range s.Tables() {
				tables = append(tables, t.Name)
			}
		}
	}
	return unsatisfied(violation, job.Reason, tables)
}
