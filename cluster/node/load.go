package node

import (
	"cmp"
	"context"
	"math"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/usage"
)

const (
	// loadPause is how much of its recording a leader may lose with its term.
	loadPause = time.Second
	// loadPatience is how long another voter may be silent about its lines.
	loadPatience = 5 * time.Second
	// loadMessageBytes of lines make a message.
	loadMessageBytes = 256 << 10
)

func (n *Node) loadShelf() usage.Shelf { return usage.Shelf{DB: n.data} }

// recordLoad takes the leader's lines to the disk.
func (n *Node) recordLoad(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.pace.next(loadPause):
			n.shelveLoad(ctx)
		}
	}
}

func (n *Node) shelveLoad(ctx context.Context) {
	if !n.Leading() {
		return
	}
	n.shelvingLoad.Lock()
	defer n.shelvingLoad.Unlock()
	lines := n.leader.TakeLoad(ctx, n.machines())
	n.history.Observe(lines)
	if len(lines) == 0 || n.data.Admit(0) != nil { // the last of a disk is for what was promised
		return
	}
	if err := n.loadShelf().Put(lines); err != nil {
		n.log.Warn("load not recorded", "error", err)
	}
}

// capacityService is CapacityService.
type capacityService struct{ n *Node }

func (c capacityService) ReadLoad(ctx context.Context, _ api.Caller, req *rppv1.ReadLoadRequest, send func(*rppv1.ReadLoadResponse) error) error {
	n := c.n
	n.shelveLoad(ctx)
	err := n.loadShelf().Read(req.SinceMs, cmp.Or(req.UntilMs, math.MaxInt64), loadMessageBytes, func(lines []byte) error {
		return send(&rppv1.ReadLoadResponse{Lines: lines})
	})
	if req.Own {
		return err
	}
	for _, voter := range (raftAdapter{n.raft}).Voters() {
		if err == nil && voter != n.id && !n.relayLoad(ctx, voter, req, send) {
			err = send(&rppv1.ReadLoadResponse{Missing: n.nameOf(voter.String())})
		}
	}
	return err
}

// relayLoad passes another voter's lines on, and says whether they were all.
func (n *Node) relayLoad(ctx context.Context, voter fsm.NodeID, req *rppv1.ReadLoadRequest, send func(*rppv1.ReadLoadResponse) error) bool {
	c, ok := n.peers.of(n, voter)
	if !ok {
		return false
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	silence := time.AfterFunc(loadPatience, cancel)
	defer silence.Stop()
	stream, err := c.Capacity.ReadLoad(ctx, connect.NewRequest(&rppv1.ReadLoadRequest{SinceMs: req.SinceMs, UntilMs: req.UntilMs, Own: true}))
	if err != nil {
		return false
	}
	defer stream.Close()
	for ; stream.Receive(); silence.Reset(loadPatience) {
		if silence.Stop(); send(stream.Msg()) != nil {
			return false
		}
	}
	return stream.Err() == nil
}
