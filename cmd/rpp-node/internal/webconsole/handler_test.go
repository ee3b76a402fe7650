package webconsole

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// Without a quorum, a call waits until its context ends. A page must show that error sooner than a command does.
func TestReadWithoutAnAnswerEndsSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		unanswered := prompt(func(ctx context.Context, _ int) (int, error) {
			<-ctx.Done()
			return 0, ctx.Err()
		})
		began := time.Now()
		_, err := unanswered(t.Context(), 0)
		if took := time.Since(began); err == nil || took > 10*time.Second {
			t.Errorf("the call has ended after %v with %v", took, err)
		}
	})
}
