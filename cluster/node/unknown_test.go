package node

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/node/internal/status"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/cluster/test/poll"
)

func causes(s *rppv1.StatusResponse) (list []health.Cause) {
	for _, f := range s.Findings {
		list = append(list, health.Cause(f.Cause))
	}
	return list
}

// A voter without a quorum names the voters that it cannot reach, and judges nothing that only a leader knows. That
// holds for a voter with an old copy of the state, and for a voter that has restarted and applied nothing.
func TestStatusWithoutQuorum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		if s := w.status(); len(s.Unknown) > 0 || s.Quorum.GetReachable() != 3 {
			t.Errorf("with a leader: unknown %v, quorum %v", s.Unknown, s.Quorum)
		}
		missing := []string{w.node("voter-2").APIAddress(), w.node("voter-3").APIAddress()}
		alone := func(when string) {
			n := w.node("voter-1")
			poll.True(t, "the voter has no leader", func() bool { id, _ := n.raft.Leader(); return id == "" && !n.Leading() })
			s, err := n.ClusterStatus(ctx)
			check(t, err)
			if q := s.Quorum; q.GetVoters() != 3 || q.Reachable != 1 || len(q.Unreachable) != 2 {
				t.Errorf("%s: quorum %v", when, q)
			}
			for _, address := range missing {
				listed := slices.ContainsFunc(s.Members, func(m *rppv1.Member) bool { return m.ApiAddress == address && m.Liveness != "alive" })
				if !listed || !strings.Contains(strings.Join(s.Reasons, "\n"), address) {
					t.Errorf("%s: %s is not reported as missing: %v", when, address, s)
				}
			}
			if s.Unknown[health.FieldMinVersion] == "" || s.Unknown[health.FieldQueue] == "" || slices.Contains(causes(s), health.NoDevice) {
				t.Errorf("%s: unknown %v, causes %v", when, s.Unknown, causes(s))
			}
			if metrics := w.metricNames(n); slices.Contains(metrics, "rpp_cluster_family_frozen") || slices.Contains(metrics, "rpp_cluster_quarantined") {
				t.Errorf("%s: the voter exports gauges of its old state", when)
			}
		}
		if !slices.Contains(w.metricNames(w.node("voter-1")), "rpp_cluster_family_frozen") {
			t.Error("with a leader, the voter does not export the gauges of its state")
		}
		w.kill("voter-2")
		w.kill("voter-3")
		alone("after the loss of two voters")
		w.kill("voter-1")
		w.open("voter-1")
		alone("after a restart")

		w.open("voter-2")
		poll.True(t, "everything is known again", func() bool {
			s, err := w.node("voter-1").ClusterStatus(ctx)
			return err == nil && len(s.Unknown) == 0 && s.Quorum.Reachable == 2 && !slices.Contains(causes(s), health.StateUnknown)
		})
	})
}

// A restarted voter can learn of the leader before it has applied an entry. Its empty state must not serve requests.
func TestVoterWithAnEmptyStateIsNotReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, w := start(t, 1, 0)
		n := w.leader()
		if missing := (&status.Local{Self: n.self, Inventory: &n.replica.Inventory, Raft: n.raft, Machine: n.machine}).Ready(); len(missing) > 0 {
			t.Errorf("with its state, the voter is not ready: %q", missing)
		}
		empty := fsm.NewMachine(n.self.Cluster, func(err error) { t.Error(err) })
		if missing := (&status.Local{Self: n.self, Inventory: &n.replica.Inventory, Raft: n.raft, Machine: empty}).Ready(); len(missing) == 0 {
			t.Error("with an empty state, the voter is ready")
		}
	})
}

// metricNames lists the metrics that a node exports.
func (w *world) metricNames(n *Node) (names []string) {
	w.t.Helper()
	text, err := w.callAt(w.operatorDir()).Page(w.t.Context(), n.APIAddress(), "/metrics")
	check(w.t, err)
	for line := range strings.Lines(string(text)) {
		name, _, _ := strings.Cut(line, "{")
		names = append(names, name)
	}
	return names
}

// The leader does not pass off its ignorance of a worker as an idle worker or as loaded keys.
func TestUnreachableWorkerIsUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		w.release(ctx, w.validator("acme"), w.witness())
		drain := func(undo bool) *rppv1.DrainResponse {
			resp, err := w.op.Cluster.Drain(ctx, &rppv1.DrainRequest{Node: "worker-1", Undo: undo})
			check(t, err)
			return resp
		}
		if r := drain(true); r.Unknown != "" {
			t.Errorf("a connected worker: %v", r)
		}
		w.kill("worker-1")
		w.kill("voter-1")
		w.open("voter-1")
		w.leader()
		if r := drain(false); r.Unknown == "" {
			t.Errorf("a worker that this leader has not heard from has %d running jobs", r.Running)
		}
		s := w.status()
		if loads := s.Keys[0].Loads; len(loads) != 1 || loads[0].State != keys.LoadUnknown || loads[0].Reason == "" {
			t.Errorf("its keys: %v", loads)
		}
		if i := slices.IndexFunc(s.Members, func(m *rppv1.Member) bool { return m.Prover != nil }); i >= 0 {
			t.Errorf("%s has figures: %v", s.Members[i].Name, s.Members[i].Prover)
		}
	})
}
