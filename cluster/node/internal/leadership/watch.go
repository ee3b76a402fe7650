package leadership

import (
	"context"
	"sync"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/leader/succession"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/replication/diskwatch"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

const (
	// heardWithin is how much longer than a heartbeat timeout a voter's last answer may be ago.
	heardWithin = time.Second
	// reportDue is the age up to which a report is on time.
	reportDue = reporting.Interval + time.Second
	// transferTimeout limits a handover.
	transferTimeout = 10 * time.Second
)

// Local is the part of status.Local that this package uses.
type Local interface {
	Health() health.Health
	AvailableBytes() uint64
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	RecordAs(actor, action, subject string, details ...string)
}

// Parts are the parts of a node that a Watch uses.
type Parts struct {
	Self     *self.Self
	Tasks    *lifecycle.Group
	Raft     *raft.Node
	Gossip   *gossip.Gossip
	Links    *Links
	Disks    *diskwatch.Watch
	Local    Local
	Monitor  *health.Monitor
	Recorder Recorder
	Reports  *reporting.Table
	View     *view.View
}

// Watch judges the voters, and hands the leadership over if this voter leads but cannot serve or is too slow. Only
// Ranking may be called before Parts is set.
type Watch struct {
	Parts

	mu      sync.Mutex // guards the rest; never held across a call out
	planner succession.Planner
	own     []health.Finding // this voter's findings at the latest tick
	ranking []string         // the IDs of the successors at the latest tick
}

// Run looks at the voters once per tick, until ctx is done.
func (w *Watch) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.Tasks.Next(succession.Tick):
		}
		if h := w.tick(); h != nil {
			w.handOver(ctx, h)
		}
	}
}

func (w *Watch) tick() *succession.Handover {
	cluster, _ := w.Monitor.Cluster()
	s := succession.Sight{CommitIndex: w.Raft.CommitIndex(), Own: w.Local.Health().Findings, Cluster: cluster.Findings}
	if w.Raft.State() == raft.Leader {
		s.Voters = w.gather(s.Own, w.Local.AvailableBytes())
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.own = s.Own
	w.planner.Observe(s)
	w.planner.Judge(s.Voters)
	w.ranking = nil
	for _, v := range w.planner.Rank(s.Voters) {
		w.ranking = append(w.ranking, v.ID)
	}
	return w.planner.Decide(s.Voters)
}

// Ranking returns the IDs of the successors at the latest tick, the best first. It returns at once, even on a stalled disk.
func (w *Watch) Ranking() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.ranking
}

// LeaderSyncTime returns this voter's succession.Voter.LeaderSyncTime.
func (w *Watch) LeaderSyncTime() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.planner.LeaderSyncTime()
}

func (w *Watch) handOver(ctx context.Context, h *succession.Handover) {
	w.Self.Log.Warn("the leader hands over to a better voter", "successor", h.To.Name, "reason", h.Because.Reason)
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(transferTimeout))
	defer cancel()
	err := w.Raft.TransferLeadership(ctx, h.To.ID)
	// A transfer first sends the rest of the log, which may not pass a blocked link, and may need a new connection.
	cannotSend := h.Because.Cause == health.CannotReplicate || h.Because.Cause == health.OpenFiles
	if err != nil && cannotSend && w.Raft.Resign(h.Because.Reason) {
		err = nil
	}
	if err != nil {
		w.Self.Log.Warn("failed to hand over the leadership", "successor", h.To.Name, "error", err)
		w.mu.Lock()
		defer w.mu.Unlock()
		w.planner.NoteProblem(h.To.Name)
		return
	}
	w.Recorder.RecordAs(w.Self.Name, "leadership.transfer", h.To.Name, "cause", string(h.Because.Cause))
}

// Voters judges the voters now, on the leader. own are the leader's findings about itself.
func (w *Watch) Voters(own []health.Finding) []succession.Voter {
	voters := w.gather(own, 0)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.planner.Judge(voters)
	return voters
}

// Successors judges the other voters now, and returns the best successor first.
func (w *Watch) Successors() []succession.Voter {
	w.mu.Lock()
	own := w.own
	w.mu.Unlock()
	voters := w.Voters(own)
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.planner.Rank(voters)
}

// gather collects what this leader sees of each voter that has a vote.
func (w *Watch) gather(own []health.Finding, availableBytes uint64) (voters []succession.Voter) {
	members := w.Raft.Members()
	now := w.Self.Now()
	reports := w.Reports.Fresh(now)
	for _, m := range members {
		id, err := identity.ParseNodeID(m.ID)
		if err != nil || !m.Voter {
			continue
		}
		unheard := now.Sub(m.LastContact) - w.Self.ElectionTimeout()
		link := w.Links.link(fsm.NodeID(id))
		v := succession.Voter{
			ID: m.ID, Name: w.View.NameOf(m.ID), Leads: fsm.NodeID(id) == w.Self.ID, LastIndex: m.LastIndex,
			Prompt: unheard <= 0, Heard: unheard <= stretch.Timeout(heardWithin), Blocked: link.Blocked(), Refused: link.Refused,
		}
		w.addGossip(&v, gossip.ID(id))
		if v.Alive && !v.Heard && !v.Leads { // A probe shows why the voter does not answer.
			w.Links.isUrgent.Store(true)
		}
		if r, reported := reports[fsm.NodeID(id)]; v.Leads {
			v.Findings, v.AvailableBytes = own, availableBytes
			v.SyncTime, _ = w.Disks.SyncTime()
		} else if reported {
			v.Findings, v.AvailableBytes, v.Reported = health.FromMessages(r.Findings), r.AvailableBytes, now.Sub(r.At) < reportDue
			v.Level = health.Worst(v.Findings)
			v.SyncTime, v.LeaderSyncTime = r.SyncTime, r.LeaderSyncTime
		}
		voters = append(voters, v)
	}
	return voters
}

// addGossip adds what a voter has announced. Its findings spread more slowly than its level, so they count only if both agree.
func (w *Watch) addGossip(v *succession.Voter, id gossip.ID) {
	g, known := w.Gossip.Member(id)
	if !known {
		v.Level = health.Degraded
		return
	}
	v.Alive, v.Level = g.Liveness == gossip.Alive, health.Level(g.Meta.Health)
	status, _ := w.Gossip.Status(id)
	said := &rppv1.Member{}
	reporting.MergeDescription(said, status.Payload)
	if said.Health == v.Level.String() {
		v.Findings = health.FromMessages(said.Findings)
	}
}
