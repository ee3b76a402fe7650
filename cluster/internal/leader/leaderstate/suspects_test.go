package leaderstate

import (
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// failedCheck has a and b split a hiding job under a version of the log, and a report a failed check.
func failedCheck(t *testing.T, version uint32) (splitCase, *fsm.SubmitJob) {
	r := newRig(t)
	for _, m := range r.state.Members() {
		r.commit(&fsm.AnnounceVersion{NodeID: m.ID, CommandVersion: version})
	}
	r.commit(&fsm.Finalise{Version: version})
	r.hides = true
	s, job := splitCase{rig: r, a: r.join("a"), b: r.join("b")}, submission("t", "job")
	job.Cells = 40e6
	r.commit(job)
	s.coordinates, s.helps = r.granted(s.a), r.granted(s.b)
	s.hand(s.a, journalReport(s.coordinates, journal("false", true, 1)))
	return s, job
}

func TestSuspectsOutlastAnElectionAndARevival(t *testing.T) {
	s, job := failedCheck(t, fsm.CommandVersion)
	c, p := proposal[*fsm.SuspectWorkers](s.rig)
	none(t, sent(s.rig, s.a, takens))
	s.commit(c)
	s.ProposeDone(p, nil)
	one(t, sent(s.rig, s.a, takens))

	s.commit(&fsm.FailJob{Job: c.Job, Code: fault.CodeCallerAbsent})
	s.commit(job)
	s.elect()
	for _, name := range []string{"a", "b"} {
		session := s.join(name)
		s.wait(10 * time.Second)
		none(t, sent(s.rig, session, grants))
	}
	uninvolved := s.join("c")
	s.wait(time.Second)
	s.granted(uninvolved)
}

// The leader has died before it could record the suspects, and the next leader has already given the job to the helper.
func TestCoordinatorTellsTheNextLeaderOfAFailedCheck(t *testing.T) {
	s, _ := failedCheck(t, fsm.CommandVersion)
	s.elect()
	s.wait(time.Minute)
	helper := s.join("b")
	s.wait(time.Second)
	s.granted(helper)
	finished := &internalv1.Resident{Job: s.coordinates.Job, Fence: s.coordinates.Fence, Device: "a/0", Started: true, Finished: true, Crew: s.coordinates.Crew, Spoiled: true}
	s.join("a", finished)
	if c, _ := proposal[*fsm.SuspectWorkers](s.rig); !slices.Equal(c.Workers, []string{"a", "b"}) {
		t.Errorf("the suspects are %v", c.Workers)
	}
	one(t, sent(s.rig, helper, revokes))
	s.wantState("job", scheduler.JobQueued)
}

func TestJobFailsIfItsSuspectsCannotBeRecorded(t *testing.T) {
	s, _ := failedCheck(t, fsm.SettingsVersion)
	if c, _ := proposal[*fsm.FailJob](s.rig); c.Code != fault.CodeSuspectWorkers {
		t.Errorf("the job fails with %s: %s", c.Code, c.Reason)
	}
}
