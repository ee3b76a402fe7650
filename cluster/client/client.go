package client

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// Client calls a cluster with one user's identity. It is safe for any number of concurrent calls, and may stay open for
// any time.
//
// A call ends at the deadline of its context. Without a deadline, it ends after 30 seconds without progress, so a slow
// upload or download continues. [api.WithStallLimit] changes that time. The wait for a proof has no such limit,
// and neither has the wait behind the client's other calls.
type Client struct {
	// MinVersion makes Fetch accept a stored proof of a superseded circuit version from this one on, although that
	// version can prove a false statement. The default 0 refuses every superseded version. Set it before the first call.
	MinVersion uint32

	caller *caller.Caller
}

// Open returns a client for the identity in identityDir, a directory that 'rpp-node join' created. Each
// address is the host:port of a node. If no address is given, the client uses the addresses stored in
// the directory.
//
// The client renews its certificate until Close, and follows the files if another process replaces them. The directory
// may be read-only. Open also renews an expired certificate, which is possible for 30 days after expiry.
//
// Open refuses a node's directory, and an identity that the cluster refuses. It waits a few seconds for that
// answer, and succeeds if no node can be reached. [Client.Check] finds more mistakes.
func Open(identityDir string, addresses ...string) (*Client, error) {
	c, err := caller.OpenForService(context.Background(), caller.Options{
		Dir: identityDir, Addresses: addresses, WaitOnOverload: true,
		Disk: identity.OS, Now: time.Now, Rand: rand.Reader, Dial: transport.TCP,
	})
	if err != nil {
		return nil, err
	}
	if c.Identity.Role.Node() {
		err = c.CheckSubmitter()
	} else {
		err = c.CheckAccepted(context.Background())
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return &Client{caller: c}, nil
}

// Close ends the renewal of the certificate, and closes the client's connections. Call it after the last call has returned.
func (c *Client) Close() { c.caller.Close() }

// Request describes the proof to make.
type Request struct {
	Family  string
	Witness []byte // a witness file, JSON or binary
	// Profile names the proof parameters; the default is "production". Hash names the hash function; the
	// default is "poseidon2".
	Profile, Hash string
	// Key is an optional idempotency key. A request with the same key is submitted only once, however often
	// it is sent. Without a key, equal requests share one job.
	Key string
	// Deadline, unless it is zero, is when the job fails with fault.CodeDeadline if it has no proof yet. Only the time
	// that is left goes to the cluster, so this machine's clock may be wrong.
	Deadline time.Time
	// Priority orders the tenant's own jobs, from -1000 to 1000, higher first. A request for a job that was already
	// submitted under its key changes neither Deadline nor Priority.
	Priority int32
	// MaxWorkers limits the workers that share the proof, each of which sees the witness. 1 forbids a split, and 0 is no
	// limit.
	MaxWorkers uint32
}

func (c *Client) submission(r Request) (*rppv1.SubmitRequest, error) {
	req := &rppv1.SubmitRequest{
		Family: r.Family, Witness: r.Witness, Profile: r.Profile, Hash: r.Hash,
		ChainId: c.caller.Membership.ChainID, IdempotencyKey: r.Key,
	}
	return req, caller.Urgency{Deadline: r.Deadline, Priority: r.Priority, MaxWorkers: r.MaxWorkers}.Apply(req)
}

// ID identifies a job. It is the digest of the job's spec.
type ID [32]byte

func (id ID) String() string { return fmt.Sprintf("%x", id[:]) }

// Submit submits a job and returns its ID. Once Submit succeeds, the job survives the loss of any
// minority of the voters. Submit checks that the ID belongs to this exact request, so the proof that
// Fetch returns for the ID is a proof of this witness.
func (c *Client) Submit(ctx context.Context, r Request) (ID, error) {
	req, err := c.submission(r)
	if err != nil {
		return ID{}, err
	}
	resp, err := c.caller.Submit(ctx, req)
	if err != nil {
		return ID{}, err
	}
	return ID(resp.Job.Id), nil
}

// Find returns the ID of the job that the tenant has submitted with an idempotency key, such as before a restart. If there
// is no such job, the error has fault.CodeNoJob. Unlike Submit, Find cannot check the ID, so compare the statement in the
// job's proof with your own.
func (c *Client) Find(ctx context.Context, key string) (ID, error) {
	return c.caller.Find(ctx, key)
}

// Watch calls see each time the job changes, and returns the job when it has ended: released, failed,
// cancelled or quarantined. The function see may be nil. If it returns an error, Watch stops.
func (c *Client) Watch(ctx context.Context, id ID, see func(*rppv1.Job) error) (*rppv1.Job, error) {
	return c.caller.Watch(ctx, id, see)
}

// Fetch waits until the job has ended, then downloads, verifies and returns its proof file. If the job
// ended without a proof, the error is an [*Unproved]. If the proof has a superseded circuit version that
// MinVersion does not accept, the error wraps circuit.ErrMinVersion.
//
// For a node of an aggregation, Fetch checks the node's proof but no leaves. Pass the aggregate file to
// proof.VerifyAggregate with its items.
func (c *Client) Fetch(ctx context.Context, id ID) ([]byte, error) {
	job, err := c.released(ctx, id)
	if err != nil {
		return nil, err
	}
	file, err := c.caller.FetchProofOf(ctx, id[:], job, c.MinVersion)
	return c.deliver(ctx, file, err, id[:])
}

// deliver returns the result of a download. If the download has succeeded, it confirms that the jobs' proofs are fetched.
func (c *Client) deliver(ctx context.Context, file []byte, err error, jobs ...[]byte) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	c.caller.ConfirmFetched(ctx, jobs...)
	return file, nil
}

func (c *Client) released(ctx context.Context, id ID) (*rppv1.Job, error) {
	job, err := c.Watch(ctx, id, nil)
	if err == nil && job.State != rppv1.JobState_JOB_STATE_RELEASED {
		return nil, &Unproved{ID: id, Job: job}
	}
	return job, err
}

// Prove submits a job, waits for it and returns its verified proof file. It combines Submit and Fetch.
func (c *Client) Prove(ctx context.Context, r Request) ([]byte, error) {
	id, err := c.Submit(ctx, r)
	if err != nil {
		return nil, err
	}
	file, err := c.Fetch(ctx, id)
	return file, nameIfInterrupted(ctx, err, id)
}

// ProveBundle proves a chain of witnesses in parallel and returns their verified bundle file. Each
// witness must start from the state where the previous witness ends. All fields of r apply except
// Witness. If one child proof causes the failure, the error is a *bundle.ChildError that names it.
func (c *Client) ProveBundle(ctx context.Context, r Request, witnesses [][]byte) ([]byte, error) {
	r.Witness = nil
	req, err := c.submission(r)
	if err != nil {
		return nil, err
	}
	ids, err := c.caller.SubmitBundle(ctx, req, witnesses, func(int, bool) {})
	jobs := make([]ID, len(ids))
	for i, id := range ids {
		copy(jobs[i][:], id) // After an error, the length of an ID may be unchecked.
	}
	if err != nil {
		return nil, nameIfInterrupted(ctx, err, jobs...)
	}
	file, err := c.caller.FetchBundle(ctx, ids, func(_ int, id [32]byte) (*rppv1.Job, error) { return c.released(ctx, id) })
	file, err = c.deliver(ctx, file, err, ids...)
	return file, nameIfInterrupted(ctx, err, jobs...)
}

// API returns the underlying API client, for calls that Client does not provide.
func (c *Client) API() *api.Client { return c.caller.Client }

// Unproved is the error for a job that ended without a proof.
type Unproved struct {
	ID  ID
	Job *rppv1.Job
}

func (u *Unproved) Error() string {
	return fmt.Sprintf("job %.16s has no proof: %s: %s", u.ID, u.Job.Code, u.Job.Reason)
}
