package client

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/node"
	"rpp-node/cluster/transport"
)

// Client is somebody's access to a cluster.
type Client struct{ caller *node.Caller }

// Open opens the access of an identity, by the directory that 'rpp-node join' made. Addresses
// are host:port of nodes; without any, those that the directory names are called. A
// certificate that has ended is renewed, which is possible for 30 days.
func Open(identityDir string, addresses ...string) (*Client, error) {
	ctx, cancel := context.WithTimeout(context.Background(), renewTimeout)
	defer cancel()
	c, err := node.CallRenewed(ctx, node.Calling{
		Dir: identityDir, Addresses: addresses, Patient: true,
		Disk: identity.OS, Now: time.Now, Rand: rand.Reader, Dial: transport.TCP,
	})
	if err != nil {
		return nil, err
	}
	return &Client{c}, nil
}

const renewTimeout = 30 * time.Second

// Close ends the connections.
func (c *Client) Close() { c.caller.Close() }

// Request asks for a proof.
type Request struct {
	Family  string
	Witness []byte // a witness file, JSON or binary
	// Profile and Hash are production and poseidon2 if they are empty.
	Profile, Hash string
	// Key names the request: with the same key, it is submitted once, however often it is
	// sent. Without one, equal requests are one job.
	Key string
}

// ID names a job.
type ID [32]byte

func (id ID) String() string { return fmt.Sprintf("%x", id[:]) }

// Submit has a job accepted. When it returns, the job survives the loss of any minority of
// the voters. Submit checks that the identifier stands for this very request, so the proof that
// Fetch returns for it is the proof of the witness.
func (c *Client) Submit(ctx context.Context, r Request) (ID, error) {
	resp, err := c.caller.Submit(ctx, &rppv1.SubmitRequest{
		Family: r.Family, Witness: r.Witness, Profile: r.Profile, Hash: r.Hash,
		ChainId: c.caller.Membership.ChainID, IdempotencyKey: r.Key,
	})
	if err != nil {
		return ID{}, err
	}
	return ID(resp.Job.Id), nil
}

// Watch calls see with the job each time that it changes, and returns it when it has ended:
// released, failed, cancelled or quarantined. see may be nil; its error ends the watching.
func (c *Client) Watch(ctx context.Context, id ID, see func(*rppv1.Job) error) (*rppv1.Job, error) {
	if see == nil {
		see = func(*rppv1.Job) error { return nil }
	}
	return c.caller.Watch(ctx, id, see)
}

// Fetch waits until a job has ended, and returns its proof file, verified.
func (c *Client) Fetch(ctx context.Context, id ID) ([]byte, error) {
	job, err := c.released(ctx, id)
	if err != nil {
		return nil, err
	}
	return c.caller.FetchProofOf(ctx, id[:], job)
}

func (c *Client) released(ctx context.Context, id ID) (*rppv1.Job, error) {
	job, err := c.Watch(ctx, id, nil)
	if err == nil && job.State != rppv1.JobState_JOB_STATE_RELEASED {
		return nil, &Unproved{ID: id, Job: job}
	}
	return job, err
}

// Prove is Submit and Fetch.
func (c *Client) Prove(ctx context.Context, r Request) ([]byte, error) {
	id, err := c.Submit(ctx, r)
	if err != nil {
		return nil, err
	}
	return c.Fetch(ctx, id)
}

// ProveBundle has witnesses proved side by side of which each begins where the one before ends, and returns
// the file of their bundle, verified. r says all but the witness. A *bundle.ChildError names a child at fault.
func (c *Client) ProveBundle(ctx context.Context, r Request, witnesses [][]byte) ([]byte, error) {
	ids, err := c.caller.SubmitBundle(ctx, &rppv1.SubmitRequest{
		Family: r.Family, Profile: r.Profile, Hash: r.Hash, ChainId: c.caller.Membership.ChainID, IdempotencyKey: r.Key,
	}, witnesses, func(int) {})
	if err != nil {
		return nil, err
	}
	return c.caller.FetchBundle(ctx, ids, func(_ int, id [32]byte) (*rppv1.Job, error) { return c.released(ctx, id) })
}

// API has every call of the cluster, for what is not here.
func (c *Client) API() *api.Client { return c.caller.Client }

// Unproved says that a job has ended without a proof.
type Unproved struct {
	ID  ID
	Job *rppv1.Job
}

func (u *Unproved) Error() string {
	return fmt.Sprintf("job %.16s has no proof: %s: %s", u.ID, u.Job.Code, u.Job.Reason)
}
