package caller

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
)

// A hiding job's ID covers its random seed, so a repeated request is another job, but an idempotency key names one job for
// good. A request whose key is taken by a job of the same circuit and statement therefore follows that job. If that job has
// ended without a proof, nobody has the seed to revive it, and the request takes the next of the keys KEY, KEY#2, KEY#3
// and so on. A key that leaves no space for the number is replaced by its digest.

// keyGenerationsMax is how many jobs one key of a hiding request can name in turn.
const keyGenerationsMax = 100

func keyGeneration(key string, n int) string {
	if n == 1 {
		return key
	}
	if next := fmt.Sprintf("%s#%d", key, n); len(next) <= api.IdempotencyKeyBytesMax {
		return next
	}
	return fmt.Sprintf("%x#%d", blake3.Sum256([]byte(key)), n)
}

// Find returns the ID of the job that the caller's tenant has submitted with an idempotency key. If there is none, the
// error has fault.CodeNoJob. The ID is the cluster's word, so check the statement of the proof that it leads to.
func (c *Caller) Find(ctx context.Context, key string) ([32]byte, error) {
	job, _, err := c.JobWithKey(ctx, "", key)
	if err != nil {
		return [32]byte{}, err
	}
	return [32]byte(job.Id), nil
}

// JobWithKey is Find for any tenant; an empty tenant means the caller's own. It also returns the key under which the
// cluster knows the job, which differs if the job has replaced a hiding job that got no proof.
func (c *Caller) JobWithKey(ctx context.Context, tenant, key string) (job *rppv1.Job, clusterKey string, err error) {
	job, generation, err := c.lastGeneration(ctx, tenant, key)
	return job, keyGeneration(key, generation), err
}

func (c *Caller) lastGeneration(ctx context.Context, tenant, key string) (job *rppv1.Job, generation int, err error) {
	get := func(n int) (*rppv1.Job, error) {
		resp, err := c.Jobs.Get(ctx, &rppv1.GetRequest{IdempotencyKey: keyGeneration(key, n), Tenant: tenant})
		if err == nil && len(resp.Job.GetId()) != 32 {
			err = fault.New(fault.CodeInternal, "the cluster's answer does not contain a valid job")
		}
		return resp.GetJob(), err
	}
	if job, err = get(1); err != nil {
		return nil, 1, err
	}
	for generation = 1; generation < keyGenerationsMax && endedUnproved(job) && len(job.Spec.GetStatementDigest()) > 0; generation++ {
		next, err := get(generation + 1)
		if fault.Is(err, fault.CodeNoJob) || fault.Is(err, fault.CodeField) || err == nil && !sameStatement(job.Spec, next.Spec) {
			break
		}
		if err != nil {
			return nil, generation, err
		}
		job = next
	}
	return job, generation, nil
}

func endedUnproved(job *rppv1.Job) bool {
	return api.Final(job.State) && job.State != rppv1.JobState_JOB_STATE_RELEASED
}

// sameStatement reports whether two jobs of registered circuits prove the same thing.
func sameStatement(a, b *rppv1.Spec) bool {
	return a.GetTenant() == b.GetTenant() && bytes.Equal(a.GetKeyFingerprint(), b.GetKeyFingerprint()) && bytes.Equal(a.GetStatementDigest(), b.GetStatementDigest())
}

// resume handles the refusal of a hiding request whose key is taken. It returns the earlier job if the request now follows
// that job, and nil if the request has got its next key.
func (j *CircuitJob) resume(ctx context.Context, taken error) (*rppv1.Job, error) {
	key := j.request.IdempotencyKey
	earlier, generation, err := j.caller.lastGeneration(ctx, j.submission.Tenant, key)
	if err != nil {
		return nil, err
	}
	if !sameStatement(earlier.Spec, jobspec.Message(j.spec)) {
		return nil, taken
	}
	if endedUnproved(earlier) {
		next := keyGeneration(key, generation+1)
		if generation == keyGenerationsMax || next == j.submission.IdempotencyKey {
			return nil, taken
		}
		j.submission.IdempotencyKey = next
		return nil, nil
	}
	asked, err := jobspec.Registered(earlier) // This checks that the ID belongs to the statement.
	if err != nil {
		return nil, err
	}
	j.earlier.Store(asked)
	return earlier, nil
}

const (
	// abandonTimeout is how long a call may outlast its context to cancel its job.
	abandonTimeout = 10 * time.Second
	// A submission that was cut off may still be on its way. Abandon looks for its job this often, and for this long.
	lateSubmissionPause, lateSubmissionMax = 250 * time.Millisecond, time.Second
)

// Abandon cancels a job even though ctx has ended, which takes at most ten seconds. The job may be that of a submission
// whose outcome is unknown. Abandon reports whether the job is cancelled or does not exist.
func (c *Caller) Abandon(ctx context.Context, id [32]byte) bool {
	return c.abandon(ctx, &rppv1.CancelRequest{Id: id[:]})
}

func (c *Caller) abandon(ctx context.Context, req *rppv1.CancelRequest) bool {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abandonTimeout)
	defer cancel()
	for began := time.Now(); ; time.Sleep(lateSubmissionPause) {
		_, err := c.Jobs.Cancel(ctx, req)
		if !fault.Is(err, fault.CodeNoJob) {
			return err == nil
		}
		if time.Since(began) >= lateSubmissionMax {
			return true
		}
	}
}

// Collectable reports whether another call can get the job's proof if this one gives up. A repeated request finds a job
// that does not hide. A hiding job needs a key and, if it is attached, a worker that already has the traces.
func (j *CircuitJob) Collectable() bool {
	if !j.hides() || j.earlier.Load() != nil {
		return true
	}
	return j.request.IdempotencyKey != "" && (!j.Attached() || j.fed.Load())
}

// Abandon is for a call whose Submit or Wait has failed or was interrupted. Unless the job is Collectable, it cancels the
// job as Caller.Abandon does. It reports whether the cluster is known not to be proving the job.
func (j *CircuitJob) Abandon(ctx context.Context) bool {
	if j.Collectable() {
		return false
	}
	id := j.ID()
	return !j.submitted.Load() || j.caller.abandon(ctx, &rppv1.CancelRequest{Id: id[:], Tenant: j.submission.Tenant})
}
