package status

import (
	"cmp"
	"context"
	"math"
	"sync"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/recording/usage"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// LoadRecorder stores load records, and implements CapacityService.
type LoadRecorder struct {
	Self    *self.Self
	Tasks   *lifecycle.Group
	Leader  *leader.Leader
	Gossip  *gossip.Gossip
	History *Samples
	Stores  *storage.Stores
	Commit  self.Committer
	Peers   *peers.Pool
	View    *view.View

	mu sync.Mutex // held while records move from the leader to the disk, when a reader would miss them
}

// machines returns the machine of each node, as known from gossip.
func (lr *LoadRecorder) machines() usage.Machines {
	on := usage.Machines{}
	for _, g := range lr.Gossip.Members() {
		if st, ok := lr.Gossip.Status(g.Meta.ID); ok {
			var m rppv1.Member
			reporting.MergeDescription(&m, st.Payload)
			on[g.Name] = m.Machine
		}
	}
	return on
}

const (
	// loadPause is the interval between writes. A leader may lose that much of its records when its term ends.
	loadPause = time.Second
	// loadMessageTimeout is how long to wait for the next message of another voter's records.
	loadMessageTimeout = 5 * time.Second
	// loadMessageBytes is the size of the records that are sent in one message.
	loadMessageBytes = 256 << 10
)

func (lr *LoadRecorder) usageStore() usage.Store { return usage.Store{DB: lr.Stores.Data} }

// Run writes the leader's load records to disk periodically, until ctx is done.
func (lr *LoadRecorder) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-lr.Tasks.Next(loadPause):
			lr.store(ctx)
		}
	}
}

func (lr *LoadRecorder) store(ctx context.Context) {
	if !lr.View.Leading() {
		return
	}
	lr.mu.Lock()
	defer lr.mu.Unlock()
	lines := lr.Leader.TakeLoad(ctx, lr.machines())
	lr.History.Observe(lines)
	if len(lines) == 0 || lr.Stores.Data.Admit(0) != nil { // the remaining disk space is reserved for accepted jobs
		return
	}
	if err := lr.usageStore().Put(lines); err != nil {
		lr.Self.Log.Warn("failed to store the load records", "error", err)
	}
}

// ReadLoad streams this voter's load records and, unless req.Own is set, those of the other voters. The stream
// names each voter whose records could not be read completely.
func (lr *LoadRecorder) ReadLoad(ctx context.Context, _ api.Caller, req *rppv1.ReadLoadRequest, send func(*rppv1.ReadLoadResponse) error) error {
	lr.store(ctx)
	err := lr.usageStore().Read(req.SinceMs, cmp.Or(req.UntilMs, math.MaxInt64), req.Splits, loadMessageBytes, func(lines []byte) error {
		return send(&rppv1.ReadLoadResponse{Lines: lines})
	})
	if req.Own {
		return err
	}
	for _, voter := range lr.Commit.Voters() {
		if err == nil && voter != lr.Self.ID && !lr.relayLoad(ctx, voter, req, send) {
			err = send(&rppv1.ReadLoadResponse{Missing: lr.View.NameOf(voter.String())})
		}
	}
	return err
}

// relayLoad forwards another voter's records, and reports whether it forwarded all of them.
func (lr *LoadRecorder) relayLoad(ctx context.Context, voter fsm.NodeID, req *rppv1.ReadLoadRequest, send func(*rppv1.ReadLoadResponse) error) bool {
	c, ok := lr.Peers.Of(voter)
	if !ok {
		return false
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	silence := time.AfterFunc(loadMessageTimeout, cancel)
	defer silence.Stop()
	stream, err := c.Capacity.ReadLoad(ctx, &rppv1.ReadLoadRequest{SinceMs: req.SinceMs, UntilMs: req.UntilMs, Own: true, Splits: req.Splits})
	if err != nil {
		return false
	}
	defer stream.Close()
	for m, err := range api.Messages(stream) {
		if silence.Stop(); err != nil || send(m) != nil {
			return false
		}
		silence.Reset(loadMessageTimeout)
	}
	return true
}

// Expire deletes the records whose retention period has ended.
func (lr *LoadRecorder) Expire(now time.Time) error { return lr.usageStore().Expire(now) }
