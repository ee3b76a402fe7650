package circuits

import (
	"context"
	"sync/atomic"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

const (
	// fetchesMax limits the downloads that wait to be recorded. A download that is never recorded only keeps its job
	// until the retention period ends.
	fetchesMax = 4 * fsm.MaxFetched
	// fetchesPause is the time before a command that has failed is sent again.
	fetchesPause = 200 * time.Millisecond
	// recordWait is how long a download waits for its record.
	recordWait = time.Second
)

// Fetches records in the replicated state which proofs this voter has sent to their tenants.
// It sends one command at a time, with all downloads that have arrived meanwhile.
type Fetches struct {
	commit    self.Committer
	peers     *peers.Pool
	view      *view.View
	downloads chan download
	failing   atomic.Bool // the latest command has failed
}

type download struct {
	fsm.Download
	tried chan struct{} // closed after the first attempt to record it
}

// NewFetches returns a recorder that has nothing to record yet.
func NewFetches(commit self.Committer, peers *peers.Pool, view *view.View) *Fetches {
	return &Fetches{commit: commit, peers: peers, view: view, downloads: make(chan download, fetchesMax)}
}

// Served notes that a caller has downloaded a job's proof. An operator's or an auditor's download does not count.
//
// For a registered circuit, it waits for the record, so that the caller can at once delete its fetched proofs or remove
// the circuit. A download needs no leader, so the record is made in the background if the leader is slow or absent.
func (f *Fetches) Served(ctx context.Context, caller api.Caller, j *fsm.Job) {
	if !j.AwaitsFetchBy(caller.Tenant) || !j.IsRegistered() && f.view.LogVersion() < fsm.FetchesVersion {
		return
	}
	d := download{fsm.Download{Job: j.ID, Tenant: caller.Tenant}, make(chan struct{})}
	select {
	case f.downloads <- d:
	default:
		return
	}
	if !j.IsRegistered() || f.failing.Load() {
		return
	}
	select {
	case <-d.tried:
	case <-ctx.Done():
	case <-time.After(recordWait):
	}
}

// Run sends the downloads to the leader until ctx is done.
func (f *Fetches) Run(ctx context.Context) {
	for req := new(internalv1.NoteFetchedRequest); ; {
		var added []download
		for len(req.Jobs) == 0 || len(req.Jobs) < fsm.MaxDownloads && len(f.downloads) > 0 {
			select {
			case <-ctx.Done():
				return
			case d := <-f.downloads:
				req.Jobs, req.Tenants = append(req.Jobs, d.Job[:]), append(req.Tenants, d.Tenant)
				added = append(added, d)
			}
		}
		err := f.send(ctx, req)
		f.failing.Store(err != nil)
		for _, d := range added {
			close(d.tried)
		}
		if err == nil {
			req = new(internalv1.NoteFetchedRequest)
			continue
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
		_, err = f.peers.Leader().Peer.NoteFetched(ctx, req)
	}
	return err
}

// NoteFetched implements the call of PeerService on the leader.
func (f *Fetches) NoteFetched(ctx context.Context, _ api.Caller, req *internalv1.NoteFetchedRequest) (*internalv1.NoteFetchedResponse, error) {
	_, err := f.commit.ProposeAs(ctx, "", noteOf(req, f.view.LogVersion()))
	return &internalv1.NoteFetchedResponse{}, err
}

// noteOf returns the command that records the downloads of a request in the given log version.
func noteOf(req *internalv1.NoteFetchedRequest, logVersion uint32) fsm.Command {
	if logVersion < fsm.FetchesVersion {
		c := &fsm.NoteFetched{}
		for _, id := range req.Jobs {
			c.Jobs = append(c.Jobs, fsm.JobID(id))
		}
		return c
	}
	c := &fsm.NoteDownloads{}
	for i, id := range req.Jobs {
		c.Downloads = append(c.Downloads, fsm.Download{Job: fsm.JobID(id), Tenant: req.Tenants[i]})
	}
	return c
}
