package leaderstate

import (
	"io"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition/container"
	"rpp-node/scheduler"
)

func (r *rig) wantProofs(want int) {
	r.t.Helper()
	if _, proofs := r.RetainedCounts(); proofs != want {
		r.t.Errorf("%d proofs are kept, want %d", proofs, want)
	}
}

func TestFlawedProofEndsOnlyTheAttempt(t *testing.T) {
	for _, c := range []struct {
		corrupt func(*internalv1.PartReport)
		want    fault.Code
	}{
		{func(p *internalv1.PartReport) { p.ProofFile[0]++ }, fault.CodeCorrupt},
		{func(p *internalv1.PartReport) { p.ProofDigest = nil }, fault.CodeCorrupt},
		{func(p *internalv1.PartReport) { p.ProofFile = make([]byte, container.MaxRegisteredBytes+1) }, fault.CodeTooBig},
	} {
		r, a, g := running(t)
		p := proof(g, "proof")
		c.corrupt(p)
		r.hand(a, p)
		if e := one(t, told[scheduler.Report](r)); e.Outcome != scheduler.Unavailable || e.Code != string(c.want) {
			t.Errorf("%+v, want %s", e, c.want)
		}
		one(t, sent(r, a, takens))
		r.wantProofs(0)
		r.wantObserved("refused worker", 1)
	}
}

func TestProofWithoutALeaseIsNotKept(t *testing.T) {
	for name, change := range map[string]func(*rig, *internalv1.PartReport){
		"an unknown fence": func(_ *rig, p *internalv1.PartReport) { p.Fence, p.Epoch = &internalv1.Fence{Term: 1, Sequence: 99}, 0 },
		"another job":      func(r *rig, p *internalv1.PartReport) { job := r.submit("other"); p.Job = job[:] },
		"an unknown job":   func(_ *rig, p *internalv1.PartReport) { p.Job = make([]byte, 32) },
	} {
		t.Run(name, func(t *testing.T) {
			r, a, g := running(t)
			p := proof(g, "proof")
			change(r, p)
			r.hand(a, p)
			one(t, sent(r, a, takens))
			none(t, take[RequestReceipt](r))
			r.wantProofs(0)
			if span := r.spans(g, timeline.Lease)[0]; span.Outcome != "" {
				t.Errorf("the lease has ended: %v", span)
			}
			if p.Fence != g.Fence {
				r.wantObserved("span lease", 0)
			}
		})
	}
}

func TestWorkOfAFormerEpochCountsForNothing(t *testing.T) {
	rotated := func() (*rig, *Session, *internalv1.Grant) {
		r, a, g := running(t)
		r.commit(&fsm.RotateKeys{Family: variant.Family, Epoch: 2, GraceUntilMS: r.clock.UnixMilli()})
		r.commit(&fsm.PutKey{VariantID: variant, Build: "build"})
		r.commit(submission("other", "job")) // wants the proof in the new epoch
		return r, a, g
	}
	for epoch, want := range []scheduler.Outcome{0: scheduler.Unavailable, 1: scheduler.Unavailable, 2: scheduler.Proved} {
		r, a, g := rotated()
		g.Epoch = uint64(epoch)
		r.hand(a, proof(g, "proof"))
		if e := one(t, told[scheduler.Report](r)); e.Outcome != want {
			t.Errorf("a proof of epoch %d: %+v", epoch, e)
		}
	}
	r, a, g := rotated()
	r.hand(a, ending(g, internalv1.Outcome_OUTCOME_CRASHED))
	if e := one(t, told[scheduler.Report](r)); e.Outcome != scheduler.Crashed {
		t.Errorf("a crash: %+v", e)
	}
	r, _, g = rotated()
	unknown := someResident(9)
	unknown.Epoch = 1
	none(t, r.kept(r.join("a", resident(g), unknown)))
}

func TestFirstReportEndsTheSpan(t *testing.T) {
	r, a, g := running(t)
	r.hand(a, proof(g, "proof"))
	r.hand(a, ending(g, internalv1.Outcome_OUTCOME_CRASHED))
	if span := r.spans(g, timeline.Lease)[0]; span.Name != "prove" || span.Outcome != "proved" {
		t.Errorf("%v", span)
	}
}

func TestRepeatedJobHasOneTimeline(t *testing.T) {
	r, _, g := running(t)
	r.wait(r.config.Lease)
	r.granted(r.join("a")) // The expiry has closed the session, because the job may take a whole lease period.
	r.wantObserved("granted consensus", 1)
	if spans := r.spans(g, timeline.Lease); len(spans) != 2 || !strings.HasPrefix(spans[0].Outcome, "revoked") {
		t.Errorf("%v", spans)
	}
	if r.Attempts(fsm.JobID(g.Job)) != 2 || r.Timeline(fsm.JobID{}) != nil {
		t.Errorf("%d attempts, or a timeline of no job", r.Attempts(fsm.JobID(g.Job)))
	}
}

func TestProofsOfAJobAreBounded(t *testing.T) {
	r := newRig(t)
	job := r.submit("job")
	for i := range receivedProofsMax + 2 {
		for range 2 {
			r.keepProof(job, &receivedProof{digest: fsm.Digest{byte(i)}})
		}
		r.wantProofs(min(i+1, receivedProofsMax))
	}
	if err := r.CheckInvariants(); err != nil {
		t.Error(err)
	}
}

func TestInvalidWitnessFailsTheJob(t *testing.T) {
	for _, c := range []struct {
		err   error
		fails bool
	}{{ErrInvalidWitness, true}, {ErrTooHeavy, true}, {io.EOF, false}, {nil, false}} {
		r, a, g := running(t)
		r.hand(a, ending(g, internalv1.Outcome_OUTCOME_INVALID_WITNESS))
		r.wait(time.Second)
		r.ReferenceDone(one(t, take[RunReference](r)), fsm.Digest{1}, c.err)
		if e := one(t, told[scheduler.ReferenceResult](r)); e.InvalidWitness != (c.err == ErrInvalidWitness) || (e.Err == "") != (c.err == nil) {
			t.Errorf("%v: %+v", c.err, e)
		}
		if c.fails {
			if f, _ := proposal[*fsm.FailJob](r); f.Code != fault.CodeInvalidWitness {
				t.Errorf("fails with %s", f.Code)
			}
			r.wantObserved("refused witness", 1)
		}
	}
	r := newRig(t)
	r.perform(scheduler.Fail{Code: scheduler.CodeAttempts})
	r.wantObserved("refused witness", 0)
	r.perform(scheduler.RunReference{})
	if e := one(t, told[scheduler.ReferenceResult](r)); e.Err == "" {
		t.Error("a job that is gone has a reference proof")
	}
}

func TestEachAttemptIsCountedOnce(t *testing.T) {
	r, a, g := running(t)
	r.hand(a, proof(g, "proof"))
	r.hand(a, proof(g, "proof"))
	r.wantObserved("counted a proof", 1)

	for outcome, want := range map[internalv1.Outcome]int{internalv1.Outcome_OUTCOME_CRASHED: 1, internalv1.Outcome_OUTCOME_DECLINED: 0} {
		r, a, g := running(t)
		report := ending(g, outcome)
		report.WallMs = 0
		r.hand(a, report)
		r.hand(a, report)
		r.wantObserved("counted "+outcomes[outcome].String(), want)
	}
}
