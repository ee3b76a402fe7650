package caller

import (
	"bytes"
	"context"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

const (
	// sendTimeout is the least StallLimit of a call that carries many preprocessed values. It exceeds the time in
	// which the leader must store them.
	sendTimeout = 150 * time.Second
	// uploadRounds is how often a registration sends the pieces that are missing. Each new leader needs another round.
	uploadRounds = 32
)

// Uploading is told how many bytes of a circuit's preprocessed values the cluster has.
type Uploading func(sent, total int64)

// RegisterCircuit registers a circuit for a tenant, with an optional label, which replaces an earlier label if the
// cluster supports that. An empty tenant means the caller's own.
func (c *Caller) RegisterCircuit(ctx context.Context, circuit *Circuit, tenant, name string) (*rppv1.RegisterCircuitResponse, error) {
	return c.RegisterShowing(ctx, circuit, tenant, name, nil)
}

// RegisterShowing is RegisterCircuit with a function, which may be nil, that shows the progress.
func (c *Caller) RegisterShowing(ctx context.Context, circuit *Circuit, tenant, name string, show Uploading) (*rppv1.RegisterCircuitResponse, error) {
	if err := c.checkRegistration(ctx, circuit, tenant); err != nil {
		return nil, err
	}
	req := &rppv1.RegisterCircuitRequest{Tenant: tenant, Name: name, Body: circuit.body}
	if !circuit.inPieces() {
		// The values may be the mapping of a file, which only readValues reads safely.
		if err := readValues(func() { req.Values = bytes.Clone(circuit.values) }); err != nil {
			return nil, err
		}
		return c.register(ctx, req)
	}
	digests, err := circuit.digests()
	if err != nil {
		return nil, err
	}
	req.PieceDigests = []byte(digests.pieces)
	for range uploadRounds {
		resp, err := c.register(ctx, req)
		if err != nil || len(resp.MissingPieces) == 0 {
			return resp, err
		}
		err = c.sendPieces(ctx, req, circuit.values, resp.MissingPieces, show)
		if err != nil && !fault.Is(err, fault.CodeNoCircuit) {
			return nil, err
		}
	}
	return nil, fault.New(fault.CodeNoLeader, "the leader or the voters have changed %d times while the preprocessed values were sent", uploadRounds)
}

// checkRegistration refuses damaged values. Comparing values that go in pieces takes minutes, so that is left to the
// workers, unless the values would replace others.
func (c *Caller) checkRegistration(ctx context.Context, circuit *Circuit, tenant string) error {
	if circuit.compare != nil && circuit.inPieces() {
		resp, err := c.Circuits.Get(ctx, &rppv1.GetCircuitRequest{Tenant: tenant, Fingerprint: circuit.fingerprint[:]})
		if err != nil || !circuit.differsFrom(resp.Circuit) {
			return nil // The registration reports a lasting error.
		}
	}
	return circuit.checkValues()
}

func (c *Caller) register(ctx context.Context, req *rppv1.RegisterCircuitRequest) (*rppv1.RegisterCircuitResponse, error) {
	if _, limited := ctx.Deadline(); !limited && len(req.Values) >= checkFirstBytes {
		ctx = api.WithStallLimit(ctx, c.stallLimit.AtLeast(sendTimeout))
	}
	return c.Circuits.Register(ctx, req)
}

// sendPieces sends the pieces that the leader has asked for.
func (c *Caller) sendPieces(ctx context.Context, of *rppv1.RegisterCircuitRequest, values []byte, missing []uint32, show Uploading) error {
	pieces := fsm.Pieces(of.PieceDigests)
	digest := pieces.Digest()
	buffer := make([]byte, fsm.PieceBytes)
	for done, index := range missing {
		if int(index) >= pieces.Count() {
			return fault.New(fault.CodeInternal, "the cluster asks for piece %d, but the values have %d pieces", index, pieces.Count())
		}
		req := &rppv1.StorePieceRequest{Tenant: of.Tenant, PiecesDigest: digest[:], Index: index}
		if err := readValues(func() { req.Data = buffer[:copy(buffer, values[int(index)*fsm.PieceBytes:])] }); err != nil {
			return err
		}
		if err := c.sendPiece(ctx, req); err != nil {
			return err
		}
		if show != nil {
			left := (len(missing) - done - 1) * fsm.PieceBytes
			show(int64(max(len(values)-left, 0)), int64(len(values)))
		}
	}
	return nil
}

// sendPiece waits for a leader that is busy with other uploads, because one refusal would end a long transfer.
func (c *Caller) sendPiece(ctx context.Context, req *rppv1.StorePieceRequest) error {
	limit := c.stallLimit.AtLeast(sendTimeout)
	ctx = api.WithStallLimit(ctx, limit)
	for began := time.Now(); ; {
		_, err := c.Circuits.StorePiece(ctx, req)
		if !fault.Is(err, fault.CodeOverload) || time.Since(began) > limit.After {
			return err
		}
		select {
		case <-time.After(max(fault.Of(err).RetryAfter, time.Second)):
		case <-ctx.Done():
			return err
		}
	}
}

// Register sends the preprocessed values of the job's circuit if the cluster lacks them. Submit does so too, but a caller
// that treats the errors of the two steps differently calls Register first.
func (j *CircuitJob) Register(ctx context.Context) error {
	circuit := j.request.Circuit
	if j.valuesSent || len(circuit.values) == 0 {
		return nil
	}
	if circuit.compare != nil && !circuit.SlowToRegister() {
		return circuit.checkValues()
	}
	known, err := j.registration(ctx)
	switch {
	case fault.Is(err, fault.CodeNoCircuit):
		err = j.register(ctx)
	case err != nil || !circuit.differsFrom(known):
	case known.GetLiveJobs() > 0: // Unfinished jobs keep their values.
		err = circuit.checkValues()
	default: // Perhaps nobody has compared the registered values with their commitment.
		err = j.register(ctx)
	}
	j.valuesSent = err == nil
	return err
}

// differsFrom reports whether a registration has other values, so that one of the two copies is damaged.
func (c *Circuit) differsFrom(known *rppv1.Circuit) bool {
	if len(known.GetValuesDigest()) == 0 {
		return false
	}
	own, err := c.digests()
	return err == nil && !bytes.Equal(own.whole[:], known.ValuesDigest)
}

// checkIfReleased refuses damaged values if the job already has a proof, because no worker will then compare them.
func (j *CircuitJob) checkIfReleased(ctx context.Context) error {
	circuit, id := j.request.Circuit, j.ID()
	if circuit.compare == nil || !circuit.inPieces() {
		return nil
	}
	resp, err := j.caller.Jobs.Get(ctx, &rppv1.GetRequest{Id: id[:]})
	if err != nil || resp.Job.GetState() != rppv1.JobState_JOB_STATE_RELEASED {
		return nil
	}
	return circuit.checkValues()
}

func (j *CircuitJob) registration(ctx context.Context) (*rppv1.Circuit, error) {
	resp, err := j.caller.Circuits.Get(ctx, &rppv1.GetCircuitRequest{Tenant: j.submission.Tenant, Fingerprint: j.submission.CircuitFingerprint})
	if err != nil {
		return nil, err
	}
	return resp.Circuit, nil
}

// register registers the job's circuit, unless the job is below the cluster's floor.
func (j *CircuitJob) register(ctx context.Context) error {
	if j.request.Circuit.LacksValues() {
		return fault.New(fault.CodeNoCircuit, "the cluster does not have the circuit, and this caller lacks its preprocessed values")
	}
	j.announce("registering the circuit")
	if err := j.checkFloors(ctx); err != nil {
		return err
	}
	if err := j.checkIfReleased(ctx); err != nil {
		return err
	}
	_, err := j.caller.RegisterShowing(ctx, j.request.Circuit, j.submission.Tenant, j.request.Name, j.request.Uploading)
	return err
}
