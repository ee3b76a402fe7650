package child

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestStoppedHelperRunsUntilItIsDisplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stopped, stop := context.WithCancel(t.Context())
		displaced := make(chan struct{})
		ctx, cancel := untilDisplaced(stopped, displaced)
		defer cancel()
		stop()
		time.Sleep(time.Hour)
		if ctx.Err() != nil {
			t.Error("the helper is cancelled before it is displaced")
		}
		close(displaced)
		synctest.Wait()
		if ctx.Err() == nil {
			t.Error("the displaced helper is not cancelled")
		}
	})
}
