package auditlog

import (
	"context"
	"errors"
	"slices"
	"sync"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/audit"
)

// routine lists the frequent actions that describe only one node's work. They are not part of the history.
var routine = []string{"proof.make", "proof.verify", "certificate.renew", audit.ActionFill}

// History copies the audit records that this voter lacks from the other voters, so that the records outlive their
// writers. These are the records of entries that this voter has not applied, and of actions outside the Raft log.
type History struct {
	rec   *Recorder
	peers *peers.Pool
	// settled has the IDs of the voters that have no more records, or that do not answer.
	settled sync.Map
}

// NewHistory must be called before Raft opens. A new voter then writes the history before its newer records,
// because the times in an audit log cannot decrease.
func NewHistory(rec *Recorder, pool *peers.Pool) *History {
	rec.awaitsHistory.Store(rec.Machine != nil && rec.Stores.Audit.Head().Sequence == 0)
	return &History{rec: rec, peers: pool}
}

// Run copies new records until ctx is done.
func (h *History) Run(ctx context.Context) {
	for {
		pause := batchPause
		if h.isMember() {
			h.copyFromAll(ctx)
			h.rec.awaitsHistory.Store(false)
			pause = copyPause
		}
		select {
		case <-ctx.Done():
			return
		case <-h.rec.Tasks.Next(pause):
		}
	}
}

func (h *History) isMember() (member bool) {
	h.rec.Machine.View(func(s *fsm.State) { _, member = s.Member(h.rec.Self.ID) })
	return member
}

// CatchUp copies the newest records, and reports whether this voter has the history of every voter that answers.
func (h *History) CatchUp(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	h.copyFromAll(ctx)
	return !slices.ContainsFunc(h.peers.View.OtherVoters(), func(m *fsm.Member) bool {
		_, settled := h.settled.Load(m.ID)
		return !settled
	})
}

func (h *History) copyFromAll(ctx context.Context) {
	var copying sync.WaitGroup
	for _, m := range h.peers.View.OtherVoters() {
		copying.Go(func() { h.copyFrom(ctx, m) })
	}
	copying.Wait()
}

func (h *History) copyFrom(ctx context.Context, voter *fsm.Member) {
	more, err := h.copyPage(ctx, voter.ID)
	// A voter that has answered, or is only busy, is worth waiting for.
	answers := more || fault.Is(err, fault.CodeOverload)
	for more && err == nil {
		h.settled.Delete(voter.ID)
		more, err = h.copyPage(ctx, voter.ID)
	}
	if err != nil {
		h.rec.Self.Log.Debug("cannot copy audit records", "voter", voter.Name, "error", err)
	}
	if err == nil || !answers && ctx.Err() == nil {
		h.settled.Store(voter.ID, true)
	}
}

func (h *History) copyPage(ctx context.Context, voter fsm.NodeID) (more bool, _ error) {
	client, ok := h.peers.Of(voter)
	if !ok {
		return false, view.ErrNoAddress
	}
	ctx = api.WithStallLimit(ctx, api.StallLimit{After: copyTimeout})
	log := h.rec.Stores.Audit
	seen := log.Copied(voter)
	resp, err := client.Peer.ReadHistory(ctx, &internalv1.ReadHistoryRequest{Sequence: seen.Sequence, Digest: seen.Digest[:]})
	if err != nil {
		return false, err
	}
	next := headOf(resp.Sequence, resp.Digest)
	if next == seen {
		return false, nil
	}
	if err := h.store(resp.Records); err != nil && !errors.Is(err, audit.ErrEvent) {
		return false, err
	}
	return resp.More, log.SetCopied(voter, next)
}

func (h *History) store(records [][]byte) error {
	var events []audit.Shared
	for _, line := range records {
		var r audit.Record
		if err := r.UnmarshalJSON(line); err != nil {
			return err
		}
		if isOwn := r.IsCopy() && r.Node == h.rec.Self.ID; !isOwn {
			events = append(events, r.Share())
		}
	}
	return h.rec.Stores.Audit.AppendShared(events)
}

func headOf(sequence uint64, digest []byte) audit.Head {
	head := audit.Head{Sequence: sequence}
	copy(head.Digest[:], digest)
	return head
}

// ReadHistory implements the call of PeerService. It skips damaged records, which 'audit verify' reports.
func (h *History) ReadHistory(ctx context.Context, _ api.Caller, req *internalv1.ReadHistoryRequest) (*internalv1.ReadHistoryResponse, error) {
	if !h.rec.awaitsHistory.Load() {
		h.rec.Flush()
	}
	log := h.rec.Stores.Audit
	seen := headOf(req.Sequence, req.Digest)
	if holds, _ := log.Holds(seen); !holds {
		seen = audit.Head{}
	}
	last := log.Head().Sequence
	var page []audit.Record
	for from := max(seen.Sequence+1, log.First()); from <= last && len(page) == 0 && ctx.Err() == nil; from++ {
		page, _ = log.Scan(from, audit.MaxScanCount)
	}
	var records [][]byte
	for _, r := range page {
		seen = audit.Head{Sequence: r.Sequence, Digest: r.Digest}
		if slices.Contains(routine, r.Action) {
			continue
		}
		line, err := r.MarshalJSON()
		if err != nil {
			return nil, err
		}
		records = append(records, line)
	}
	return &internalv1.ReadHistoryResponse{Records: records, Sequence: seen.Sequence, Digest: seen.Digest[:], More: seen.Sequence < last}, nil
}
