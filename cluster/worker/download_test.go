package worker

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/transfer/pacing"
	"rpp-node/cluster/internal/workerstate"
)

func TestDownloadEndsOnlyWithoutProgress(t *testing.T) {
	for name, c := range map[string]struct {
		breaksAfter func(try int) (seconds int, ends bool)
		arrives     bool
	}{
		"later breaks":    {func(try int) (int, bool) { return try, try == 200 }, true},
		"earlier breaks":  {func(try int) (int, bool) { return 100 - 20*try, try == 4 }, true},
		"the same break":  {func(try int) (int, bool) { return 30, try == 200 }, false},
		"nothing arrives": {func(try int) (int, bool) { return 0, try == 62 }, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			tries := 0
			p := &part{Part: new(workerstate.Part), ctx: t.Context()}
			err := new(Worker).downloadWithRetry(p, &internalv1.Grant{}, func(ctx context.Context, _ *internalv1.Grant) error {
				tries++
				seconds, ends := c.breaksAfter(tries)
				for range seconds {
					time.Sleep(time.Second)
					pacing.ProgressOf(ctx)(1 << 20)
				}
				if ends {
					return nil
				}
				return fault.New(fault.CodeUnreachable, "the connection has broken")
			})
			if (err == nil) != c.arrives {
				t.Errorf("%s: %v after %d tries", name, err, tries)
			}
		})
	}
}
