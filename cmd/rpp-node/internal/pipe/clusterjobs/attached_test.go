package clusterjobs

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"

	"rpp-node/cluster/client/caller"
)

func TestAttachedTracesStayWithinTheBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const budget = 10
		var a attachments
		large := &attachment{job: [32]byte{1}, bytes: 2 * budget}
		if err := a.add(t.Context(), large, budget); err != nil {
			t.Fatal(err)
		}
		added, ended := false, false
		go func() { added = a.add(t.Context(), &attachment{job: [32]byte{2}, bytes: 1}, budget) == nil }()
		go func() { failure, _ := a.wait(t.Context(), large.job); ended = failure == io.EOF }()
		a.stop([32]byte{2}, "")
		a.stop(large.job, "another key")
		if synctest.Wait(); added || ended || large.ctx.Err() != nil {
			t.Fatal("the first job does not hold up the second")
		}
		cancelled, cancel := context.WithCancel(t.Context())
		cancel()
		if err := a.add(cancelled, &attachment{bytes: 1}, budget); !errors.Is(err, context.Canceled) {
			t.Errorf("a cancelled call: %v", err)
		}
		if a.stop(large.job, ""); large.ctx.Err() == nil {
			t.Error("the abandoned job goes on")
		}
		large.failure = io.EOF
		a.remove(large)
		if synctest.Wait(); !added || !ended {
			t.Fatal("the second job still waits")
		}
		if err := a.add(cancelled, &attachment{bytes: budget - 1}, budget); err != nil {
			t.Errorf("a job that fits: %v", err)
		}
		for range 2 * maxAttached {
			_ = a.add(cancelled, new(attachment), budget)
		}
		if len(a.held) != maxAttached {
			t.Errorf("%d jobs are held, want %d", len(a.held), maxAttached)
		}
	})
}

// Several calls can submit the same job, if it does not hide. It is fed for as long as one of them wants it.
func TestAbandoningStopsOneSubmissionWithoutAKey(t *testing.T) {
	var a attachments
	job := [32]byte{1}
	named, first, second := &attachment{job: job, key: "k"}, &attachment{job: job}, &attachment{job: job}
	for _, h := range []*attachment{named, first, second} {
		h.submission = new(caller.CircuitJob)
		if err := a.add(t.Context(), h, 1); err != nil {
			t.Fatal(err)
		}
	}
	if a.stopOneWithoutKey(job) != first.submission || first.ctx.Err() == nil || second.ctx.Err() != nil {
		t.Error("the first call has not stopped exactly one submission")
	}
	if a.stopOneWithoutKey(job) != second.submission || a.stopOneWithoutKey(job) != nil || named.ctx.Err() != nil {
		t.Error("the submission with a key is not the only one left")
	}
}
