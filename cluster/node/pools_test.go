package node

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/state/fsm"
)

// Neither an absence nor a new data directory ends the drain or quarantine of a pool worker.
func TestRestrictionOfAPoolWorkerOutlastsItsProcess(t *testing.T) {
	for name, restrict := range map[string]func(fsm.NodeID) fsm.Command{
		"drained":     func(id fsm.NodeID) fsm.Command { return &fsm.Drain{NodeID: id, Draining: true} },
		"quarantined": func(id fsm.NodeID) fsm.Command { return &fsm.QuarantineDevice{Device: "held/0", Node: id} },
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, w := start(t, 1, 0, func(c *config.Config) { c.Limits.PoolTimeout = config.Duration(10 * time.Second) })
			pool, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "worker", Pool: "spot", Limit: 1})
			held := w.joining(pool, "held")
			check(t, join(ctx, held))
			_, err := w.leader().commit.ProposeAs(ctx, "test", restrict(w.leader().view.Workers()[0].ID))
			check(t, err)
			time.Sleep(time.Minute)
			if len(w.leader().view.Workers()) != 1 {
				t.Fatalf("the %s worker was removed", name)
			}
			wantCode(t, name+", with a new data directory", join(ctx, w.joining(pool, "held")), fault.CodeField)

			// A full pool still takes another machine, and the restricted worker then stays out.
			check(t, join(ctx, w.joining(pool, "other")))
			held.Again = true
			wantCode(t, name+", after its place was taken", join(ctx, held), fault.CodeRevoked)
		})
	}
}

func TestPoolTokenReplacesOnlyWorkersOfItsPool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 0)
		spot, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "worker", Pool: "spot", Limit: 5})
		gpus, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "worker", Pool: "gpus", Limit: 5})
		single, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "worker"})
		check(t, errors.Join(join(ctx, w.joining(spot, "own")), join(ctx, w.joining(gpus, "foreign")), join(ctx, w.joining(single, "permanent"))))
		time.Sleep(time.Minute)
		for _, name := range []string{"foreign", "permanent"} {
			wantCode(t, name, join(ctx, w.joining(spot, name)), fault.CodeField)
		}
		check(t, join(ctx, w.joining(spot, "own")))
	})
}

func TestHealthWarnsBeforeAPoolTokenExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 0)
		request := &rppv1.CreateTokenRequest{Role: "worker", Pool: "spot", Limit: 1, TtlMs: (100 * time.Second).Milliseconds()}
		wantWarning := func(when string, want bool) {
			findings := w.status().Findings
			if slices.ContainsFunc(findings, func(f *rppv1.HealthFinding) bool { return f.Cause == string(health.PoolToken) }) != want {
				t.Errorf("%s, the findings are %v", when, findings)
			}
		}
		pool, _ := w.newToken(request)
		check(t, join(ctx, w.joining(pool, "w")))
		time.Sleep(85 * time.Second)
		wantWarning("before the token's last tenth", false)
		time.Sleep(8 * time.Second)
		wantWarning("in its last tenth", true)
		w.newToken(request)
		time.Sleep(3 * time.Second)
		wantWarning("with a new token", false)
	})
}

// Whichever of the two comes first, a drain that succeeds outlasts the worker's retirement.
func TestDrainThatRacesARetirementIsKeptOrRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 0)
		w.setDelay(10*time.Millisecond, 10*time.Millisecond)
		pool, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "worker", Pool: "spot", Limit: 50})
		kept, retired := 0, 0
		for i, lead := 0, -50*time.Millisecond; lead <= 50*time.Millisecond; i, lead = i+1, lead+5*time.Millisecond {
			name := fmt.Sprint("spot-", i)
			check(t, join(ctx, w.joining(pool, name)))
			leader := w.leader()
			worker, err := leader.view.Member(name)
			check(t, err)
			var names []string
			var retireErr error
			var retiring sync.WaitGroup
			retiring.Go(func() {
				time.Sleep(lead)
				names, retireErr = leader.commit.Retire(ctx, []fsm.NodeID{worker.ID})
			})
			time.Sleep(-lead)
			_, err = leader.commit.ProposeAs(ctx, "test", &fsm.Drain{NodeID: worker.ID, Draining: true})
			retiring.Wait()
			check(t, retireErr)
			if err != nil {
				wantCode(t, "the drain of a retired worker", err, fault.CodeNoMember)
				retired += len(names)
			} else if m, err := leader.view.Member(name); err != nil || !m.Draining || len(names) > 0 {
				t.Errorf("a drain %v before the retirement is lost: %v", lead, err)
			} else {
				kept++
			}
		}
		if kept == 0 || retired == 0 {
			t.Errorf("%d drains came first, and %d retirements", kept, retired)
		}
	})
}
