package admin

import (
	"fmt"
	"strings"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/health"
)

// largeCluster returns the status of 5 voters and 200 workers, of which the first worker is busy.
func largeCluster() *rppv1.StatusResponse {
	s := &rppv1.StatusResponse{
		Cluster: "production", ChainId: 4711, Leader: "voter-0", LogVersion: 11, LogVersionReadable: 11, MinCircuitVersion: 99,
		Queue:    &rppv1.Queue{Waiting: 1234, Running: 1, Assembled: 2, Released: 123456, OldestUnprovenMs: 754_321},
		Capacity: &rppv1.Capacity{WindowMs: 900_000, ProofsPerHour: 1200, Utilisation: 0.4},
	}
	for i := range 5 {
		s.Members = append(s.Members, &rppv1.Member{Name: fmt.Sprint("voter-", i), Role: "voter", RaftState: "follower", Liveness: "alive", Health: "healthy"})
	}
	for i := range 200 {
		name := fmt.Sprint("w", i)
		s.Members = append(s.Members, &rppv1.Member{Name: name, Role: "worker", Liveness: "alive", Health: "healthy", Devices: []*rppv1.Device{{Name: name + "/0"}}})
	}
	s.Members[0].RaftState = "leader"
	s.Members[5].Devices[0].Running = []byte{1}
	return s
}

func assessAndSummarise(t *testing.T, s *rppv1.StatusResponse, want ...string) string {
	t.Helper()
	t.Setenv("COLUMNS", "80")
	const nowMS = 1_900_000_000_000
	for _, m := range s.Members {
		m.SeenMs = nowMS
	}
	health.Assess(s, time.UnixMilli(nowMS))
	var b strings.Builder
	if err := printSummary(&b, s); err != nil {
		t.Fatal(err)
	}
	words := strings.Join(strings.Fields(b.String()), " ")
	for _, text := range want {
		if !strings.Contains(words, text) {
			t.Errorf("no %q in\n%s", text, &b)
		}
	}
	return b.String()
}

func TestHealthyStatusHasAtMost12Lines(t *testing.T) {
	s := largeCluster()
	for _, m := range s.Members[6:10] {
		m.Draining = true
	}
	text := assessAndSummarise(t, s, ": healthy; leader voter-0", "5 alive", "196 alive", "4 drained (w1, w2, …)", "--verbose shows 3 more notes",
		"1 busy, 195 idle, 4 unavailable", "1234 waiting, 3 running", "12m old")
	if lines := strings.Count(text, "\n"); lines > 12 {
		t.Errorf("the status has %d lines:\n%s", lines, text)
	}
}

func TestShortStatusShowsEveryProblem(t *testing.T) {
	s := largeCluster()
	s.Members[6].Liveness = "dead"
	s.Members[7].Quarantined = true
	s.Members[8].Liveness = "left"
	s.Members[9].Devices[0].Quarantined, s.Members[9].Devices[0].Uuid = true, "GPU-1234"
	s.LogVersionReadable = 12
	s.Queue.Stranded, s.Queue.StrandedReason = 1, "it needs 9 GiB"
	assessAndSummarise(t, s, ": degraded;", "w1 is dead", "cluster remove w1", "GPU-1234", "an upgrade can be finalised",
		"1 dead (w1), 1 quarantined (w2), 1 shut down (w3)", "no device can prove 1 job: it needs 9 GiB")
}

// An operator who reads "3 alive" may stop a voter, so that count must not include voters that cannot elect a leader.
func TestShortStatusCountsVotersWithoutAVoteSeparately(t *testing.T) {
	s := largeCluster()
	s.Members[2].RaftState = "learner"
	s.Members[3].RaftState = "" // The leader has not added this voter to Raft yet.
	s.Members[4].RaftState, s.Members[4].Liveness = "learner", "dead"
	assessAndSummarise(t, s, "2 alive (voter-0, voter-1), 2 without a vote yet (voter-2, voter-3), 1 dead (voter-4)")
}

func TestSummaryShowsEveryNoteAboutASetting(t *testing.T) {
	var notes []health.Finding
	for _, cause := range []health.Cause{health.NodeDrained, health.PoolToken, health.SettingsDiffer, health.RetentionLimited} {
		notes = append(notes, health.Finding{Level: health.Healthy, Cause: cause})
	}
	if kept, omitted := withFirstNote(notes); len(kept) != 3 || omitted != 1 {
		t.Errorf("the summary shows %v, and omits %d notes", kept, omitted)
	}
}
