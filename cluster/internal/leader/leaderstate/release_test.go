package leaderstate

import (
	"io"
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// assembling is a rig in which the three voters are asked about the proof of "job".
func assembling(t *testing.T) (*rig, *Session, []RequestReceipt) {
	r, a, g := running(t)
	r.hand(a, proof(g, "proof"))
	questions := take[RequestReceipt](r)
	if len(questions) != 3 {
		t.Fatalf("%d voters are asked", len(questions))
	}
	return r, a, questions
}

func TestQuorumOfReceiptsReleases(t *testing.T) {
	r, a, questions := assembling(t)
	r.sign(questions[0])
	none(t, take[Propose](r))
	r.sign(questions[1])
	r.sign(questions[2])
	c, _ := proposal[*fsm.ReleaseJob](r)
	none(t, sent(r, a, takens)) // the worker keeps the proof until the release
	r.commit(c)
	one(t, sent(r, a, takens))
	if !one(t, told[scheduler.JobFinished](r)).Released || r.Attempts(c.Job) != 1 {
		t.Errorf("not finished as released, or %d attempts", r.Attempts(c.Job))
	}
	if s := one(t, take[StoreTimeline](r)); len(s.Timeline.Spans) != 3 {
		t.Errorf("timeline: %v", s.Timeline)
	}
	for _, what := range []string{"granted consensus", "decided grant", "counted a grant", "decided assembled", "span queue", "span lease", "span release", "span job"} {
		r.wantObserved(what, 1)
	}
	if parts, proofs := r.RetainedCounts(); parts != 0 || proofs != 0 || r.CheckInvariants() != nil {
		t.Errorf("%d parts and %d proofs are kept: %v", parts, proofs, r.CheckInvariants())
	}
}

func TestRejectedProofIsMadeAgain(t *testing.T) {
	r, a, questions := assembling(t)
	for _, q := range questions {
		r.ReceiptAnswered(q, fsm.Receipt{}, &majority.Rejection{Code: "V001"})
	}
	one(t, told[scheduler.ProofRejected](r))
	one(t, sent(r, a, takens))
	none(t, take[Propose](r))
	r.wantObserved("refused worker", 1)
}

func TestSilentVoterIsAskedAgain(t *testing.T) {
	r, _, questions := assembling(t)
	r.ReceiptAnswered(questions[0], fsm.Receipt{}, io.EOF)
	none(t, take[RequestReceipt](r))
	_, tick := r.Effects()
	if tick <= 0 || tick >= tickIntervalMax {
		t.Fatalf("the next tick is in %v", tick)
	}
	r.wait(tick)
	if q := one(t, take[RequestReceipt](r)); q.Voter != questions[0].Voter {
		t.Errorf("asks %s", q.Voter)
	}
}

func TestReleaseIsProposedUntilItIsAnswered(t *testing.T) {
	r, _, questions := assembling(t)
	r.sign(questions[0])
	r.sign(questions[1])
	_, p := proposal[*fsm.ReleaseJob](r)
	for _, err := range []error{io.EOF, fault.New(fault.CodeNoQuorum, "no quorum")} {
		r.ProposeDone(p, err)
		if _, p = proposal[*fsm.ReleaseJob](r); p.Delay != proposeRetryDelay {
			t.Errorf("a pause of %v", p.Delay)
		}
	}
	r.ProposeDone(p, fault.New(fault.CodeReceipts, "refused"))
	r.wait(releaseRetryDelay - time.Millisecond)
	none(t, take[Propose](r))
	r.wait(time.Millisecond)
	proposal[*fsm.ReleaseJob](r)
}

func TestFewerVotersNeedFewerReceipts(t *testing.T) {
	r, _, questions := assembling(t)
	r.sign(questions[0])
	r.voters = []fsm.NodeID{questions[0].Voter}
	r.StateChanged(fsm.Event{Kind: fsm.VotersChanged})
	proposal[*fsm.ReleaseJob](r)
}

func TestVotersGetTheProofThatWasChosen(t *testing.T) {
	r := newRig(t)
	job := r.submit("job")
	choose := func(digest byte) {
		r.perform(scheduler.Assembled{Job: scheduler.JobID(job), ProofDigest: [32]byte{digest}})
	}
	r.keepProof(job, &receivedProof{digest: fsm.Digest{1}})
	r.keepProof(job, &receivedProof{digest: fsm.Digest{2}})
	choose(1)
	choose(1)
	none(t, told[scheduler.ProofLost](r))
	if q := take[RequestReceipt](r); len(q) != 3 || q[0].Request.Digest != (fsm.Digest{1}) {
		t.Errorf("%v", q)
	}
	choose(2) // its bytes were let go
	one(t, told[scheduler.ProofLost](r))
}

func TestNoVoterIsAskedOnceReceiptsSuffice(t *testing.T) {
	r, _, questions := assembling(t)
	r.sign(questions[0])
	r.sign(questions[1])
	r.ReceiptAnswered(questions[2], fsm.Receipt{}, io.EOF)
	r.wait(time.Second)
	none(t, take[RequestReceipt](r))
}

// Whichever of several proofs is due first decides the next tick.
func TestEarliestQuestionSetsTheTick(t *testing.T) {
	for first := range 3 {
		r := newRig(t)
		s := r.join("a")
		for _, name := range []string{"one", "two", "three"} {
			r.submit(name)
			r.hand(s, proof(r.granted(s), "proof"))
		}
		questions := take[RequestReceipt](r) // three for each job; one job's stay open
		r.ReceiptAnswered(questions[3*first], fsm.Receipt{}, io.EOF)
		_, want := r.Effects()
		r.wait(time.Millisecond)
		r.ReceiptAnswered(questions[3*((first+1)%3)], fsm.Receipt{}, io.EOF)
		if _, tick := r.Effects(); tick != want-time.Millisecond || want >= tickIntervalMax {
			t.Errorf("job %d: a tick in %v, want %v", first, tick, want-time.Millisecond)
		}
	}
}

func TestLogLineNamesTheFamily(t *testing.T) {
	r := newRig(t)
	if known, gone := r.proofLogAttrs(r.submit("job")), r.proofLogAttrs(fsm.JobID{}); !slices.Contains(known, any(variant.Family)) || slices.Contains(gone, any("family")) {
		t.Errorf("%v and %v", known, gone)
	}
}
