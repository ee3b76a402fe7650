package circuits

import (
	"context"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
)

const (
	// fetchesMax limits the downloads that wait to be recorded. A download that is never recorded only keeps its job
	// until the retention period ends.
	fetchesMax = 4 * fsm.MaxFetched
	// fetchesPause is the least time between two commands of one voter.
	fetchesPause = 200 * time.Millisecond
)

// Fetches records in the replicated state which proofs of registered circuits this voter has sent to their tenants.
// It does so in the background, because a download needs no leader.
type Fetches struct {
	commit self.Committer
	peers  *peers.Pool
	view   *view.View
	jobs   chan fsm.JobID
}

// NewFetches returns a recorder that has nothing to record yet.
func NewFetches(commit self.Committer, peers *peers.Pool, view *view.View) *Fetches {
	return &Fetches{commit, peers, view, make(chan fsm.JobID, fetchesMax)}
}

// Served notes that a caller has downloaded a job's proof. An operator's or an auditor's download does not count.
func (f *Fetches) Served(caller api.Caller, j *fsm.Job) {
	if !j.AwaitsFetch() || caller.Tenant != j.Owner() {
		return
	}
	select {
	case f.jobs <- j.ID:
	default:
	}
}

// Run sends the downloads to the leader until ctx is done.
func (f *Fetches) Run(ctx context.Context) {
	for req := new(internalv1.NoteFetchedRequest); ; {
		for len(req.Jobs) == 0 || len(req.Jobs) < fsm.MaxFetched && len(f.jobs) > 0 {
			select {
			case <-ctx.Done():
				return
			case id := <-f.jobs:
				req.Jobs = append(req.Jobs, id[:])
			}
		}
		if f.send(ctx, req) == nil {
			req = new(internalv1.NoteFetchedRequest)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(fetchesPause):
		}
	}
}

func (f *Fetches) send(ctx context.Context, req *internalv1.NoteFetchedRequest) (err error) {
	if f.view.Leading() {
		_, err = f.NoteFetched(ctx, api.Caller{}, req)
	} else {
		_, err = f.peers.Leader().Peer.NoteFetched(ctx, connect.NewRequest(req))
	}
	return err
}

// NoteFetched implements the call of PeerService on the leader.
func (f *Fetches) NoteFetched(ctx context.Context, _ api.Caller, req *internalv1.NoteFetchedRequest) (*internalv1.NoteFetchedResponse, error) {
	c := &fsm.NoteFetched{}
	for _, id := range req.Jobs {
		c.Jobs = append(c.Jobs, fsm.JobID(id))
	}
	_, err := f.commit.ProposeAs(ctx, "", c)
	return &internalv1.NoteFetchedResponse{}, err
}
