package local

import (
	"bytes"
	"context"
	"crypto/rand"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/circuit"
	"rpp-node/prover/platform/testenv"
)

// prove has a job proved and released.
func prove(ctx context.Context, t *testing.T, v *caller.Caller, seed uint64) *rppv1.Job {
	t.Helper()
	f, err := circuit.ByName("pruning")
	if err != nil {
		t.Fatal(err)
	}
	w, err := f.Sample(f.DefaultSize, seed)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := v.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: f.Name, Witness: w.Binary()})
	if err != nil {
		t.Fatal(api.FromError(err))
	}
	job, err := v.Watch(ctx, [32]byte(resp.Job.Id), func(*rppv1.Job) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	if job.State != rppv1.JobState_JOB_STATE_RELEASED {
		t.Fatalf("job %x is %s: %s", job.Id, job.State, job.Reason)
	}
	return job
}

// callAt calls single nodes.
func callAt(dir string, addresses ...string) (*caller.Caller, error) {
	return caller.Open(caller.Options{Dir: dir, Addresses: addresses, WaitOnOverload: true, Disk: identity.OS, Now: time.Now, Rand: rand.Reader, Dial: transport.TCP})
}

// TestVotersComeAndGo: a voter that was away, and comes back at other addresses, serves what
// was released meanwhile, and the cluster outlives the voter that founded it, whose issuer let all the others in.
func TestVotersComeAndGo(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster")
	ctx, cancel := context.WithTimeout(t.Context(), testLimit)
	defer cancel()
	c, err := Start(ctx, testOptions(t, 3, 1))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	v, err := c.Validator(ctx, "acme")
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	prove(ctx, t, v, 1)

	away := "voter-3"
	if c.Leader() == c.Node(away) {
		away = "voter-2"
	}
	c.Kill(away)
	job := prove(ctx, t, v, 2)
	if err := os.Remove(filepath.Join(c.opt.Dir, away+".ports")); err != nil { // it comes back elsewhere
		t.Fatal(err)
	}
	if err := c.Restart(ctx, away); err != nil {
		t.Fatal(err)
	}
	o, err := c.Operator()
	if err != nil {
		t.Fatal(err)
	}
	defer o.Close()
	poll.Until(ctx, t, "the proof from the voter that was away", waitLimit, func() error {
		one, err := callAt(datadir.OperatorDir(filepath.Join(c.opt.Dir, "voter-1")), c.Node(away).APIAddress())
		if err != nil {
			return err
		}
		defer one.Close()
		p, err := one.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: job.Id})
		if err == nil && !bytes.Equal(p.Digest, job.ProofDigest) {
			t.Fatalf("digest %x, want %x", p.Digest, job.ProofDigest)
		}
		return err
	})

	poll.Until(ctx, t, "another leader than the founder", waitLimit, func() error {
		_, err := o.Cluster.TransferLeadership(ctx, &rppv1.TransferLeadershipRequest{Node: "voter-2"})
		return err
	})
	poll.Until(ctx, t, "removing the founder", waitLimit, func() error {
		_, err := o.Cluster.Remove(ctx, &rppv1.RemoveRequest{Node: "voter-1"})
		return err
	})
	c.Kill("voter-1")
	for _, name := range []string{"voter-2", "voter-3"} { // so that every connection is a new one
		c.Kill(name)
		if err := c.Restart(ctx, name); err != nil {
			t.Fatal(err)
		}
	}
	again, err := callAt(filepath.Join(c.opt.Dir, "validator-acme"), c.Addresses()...)
	if err != nil {
		t.Fatal(err)
	}
	defer again.Close()
	prove(ctx, t, again, 3)
}

// TestStartedAgain: a cluster that was closed goes on where it was, with all the voters that
// it had, and with one worker more if that is asked for.
func TestStartedAgain(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster")
	ctx, cancel := context.WithTimeout(t.Context(), testLimit)
	defer cancel()
	o := testOptions(t, 3, 1)
	c, err := Start(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	v, err := c.Validator(ctx, "acme")
	if err != nil {
		t.Fatal(err)
	}
	job := prove(ctx, t, v, 1)
	v.Close()
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}

	o.Voters, o.Workers = 1, 2
	if c, err = Start(ctx, o); err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if want := []string{"voter-1", "voter-2", "voter-3", "worker-1", "worker-2"}; !slices.Equal(c.Names(), want) {
		t.Errorf("nodes %v, want %v", c.Names(), want)
	}
	if v, err = c.Validator(ctx, "acme"); err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	p, err := v.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: job.Id})
	if err != nil {
		t.Fatal(api.FromError(err))
	}
	if !bytes.Equal(p.Digest, job.ProofDigest) {
		t.Errorf("digest %x, want %x", p.Digest, job.ProofDigest)
	}
	prove(ctx, t, v, 2)
}
