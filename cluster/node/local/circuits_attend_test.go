package local

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/usercircuit/registered"
)

// unfedJob submits an attached job that names the digest of a stored witness, and never feeds it.
func (c *circuitWorld) unfedJob(ctx context.Context, t *testing.T) {
	g, other := c.all[0], c.validator(ctx, t, "bystander")
	stored, _, err := circuitProof(ctx, c.acme, g.job(t, 100))
	if err != nil {
		t.Fatal(err)
	}
	submit := func(by *caller.Caller, statement []byte) (*rppv1.SubmitResponse, error) {
		return by.Jobs.Submit(ctx, &rppv1.SubmitRequest{
			CircuitFingerprint: g.fingerprint(), Statement: statement, WitnessDigest: stored.Spec.WitnessDigest,
		})
	}
	attend := func(by *caller.Caller, id []byte) (*rppv1.AttendResponse, error) {
		return by.Jobs.Attend(ctx, &rppv1.AttendRequest{Id: id})
	}
	wantCode(t, "half a statement", errorOf(submit(c.acme, g.Statement[:len(g.Statement)/2])), fault.CodeWitness)
	wantCode(t, "another tenant's circuit", errorOf(submit(other, g.Statement)), fault.CodeNoCircuit)
	c.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true, FloorConjecturedBits: 80})
	wantCode(t, "test parameters", errorOf(submit(c.acme, g.Statement)), fault.CodeFloor)
	c.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})

	job := must(submit(c.acme, g.Statement))(t).Job
	if size := len(registered.EncodeWitness(g.Statement, g.Traces)); !job.Spec.Attached || job.WitnessBytes == 0 || job.WitnessBytes > uint64(size) {
		t.Errorf("the job of a witness of %d bytes: %v", size, job)
	}
	wantCode(t, "another tenant attends", errorOf(attend(other, job.Id)), fault.CodeNoJob)
	wantCode(t, "a stored job is attended", errorOf(attend(c.acme, stored.Id)), fault.CodeField)
	var feed *rppv1.Feed
	poll.Until(ctx, t, "a lease waits for the traces", waitLimit, func() error {
		resp, err := attend(c.acme, job.Id)
		if err != nil {
			return err
		}
		if feed = resp.Job.Feed; feed == nil || resp.AgainMs <= 0 {
			return errors.New(resp.Job.Decision)
		}
		return nil
	})

	holder := c.callAt(t, filepath.Join(c.opt.Dir, feed.Worker), c.Node(c.leaderName(ctx, t)).APIAddress())
	_, err = holder.Peer.Chunk(ctx, &internalv1.ChunkRequest{
		Digest: stored.Spec.WitnessDigest, Job: job.Id, Fence: &internalv1.Fence{Term: feed.Term, Sequence: feed.Sequence},
	})
	if err == nil || !strings.Contains(err.Error(), "does not belong to that job") {
		t.Errorf("the lease of an attached job opens a stored witness: %v", err)
	}
	if ended := must(c.acme.Jobs.Cancel(ctx, &rppv1.CancelRequest{Id: job.Id}))(t).Job; ended.Feed != nil {
		t.Errorf("a cancelled job asks for its traces: %v", ended)
	}
}
