package pipe

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
)

func TestAttachedTracesStayWithinTheBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const budget = 10
		var a attachments
		large, err := a.add(t.Context(), [32]byte{1}, 2*budget, budget)
		if err != nil {
			t.Fatal(err)
		}
		var small *attachment
		ended := false
		go func() { small, _ = a.add(t.Context(), [32]byte{2}, 1, budget) }()
		go func() { failure, _ := a.wait(t.Context(), large.job); ended = failure == errProtocol }()
		a.abandon([32]byte{2})
		if synctest.Wait(); small != nil || ended || large.ctx.Err() != nil {
			t.Fatal("the first job does not hold up the second")
		}
		cancelled, cancel := context.WithCancel(t.Context())
		cancel()
		if h, err := a.add(cancelled, [32]byte{3}, 1, budget); h != nil || !errors.Is(err, context.Canceled) {
			t.Errorf("a cancelled call: %v", err)
		}
		if a.abandon(large.job); large.ctx.Err() == nil {
			t.Error("the abandoned job goes on")
		}
		large.failure = errProtocol
		a.remove(large)
		if synctest.Wait(); small == nil || !ended {
			t.Fatal("the second job still waits")
		}
		if _, err := a.add(cancelled, [32]byte{3}, budget-1, budget); err != nil {
			t.Errorf("a job that fits: %v", err)
		}
		for range 2 * maxAttached {
			_, _ = a.add(cancelled, [32]byte{4}, 0, budget)
		}
		if len(a.held) != maxAttached {
			t.Errorf("%d jobs are held, want %d", len(a.held), maxAttached)
		}
	})
}
