package worker

import (
	"cmp"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

func TestStoppingDeviceHearsThatItIsNeeded(t *testing.T) {
	for name, c := range map[string]struct {
		stoppedBytes uint64
		nextDevice   string
		needed       bool
	}{
		"a part for the device":                    {0, "", true},
		"a part for another slot":                  {0, "slot1", false},
		"a part that waits for the exclusive part": {1 << 29, "slot1", true},
	} {
		bubbleWith(t, func(c *Config) { twoSlots(c) }, func(r *rig) {
			leader := r.connect()
			stopped, next := grant(1), grant(2)
			stopped.PeakBytes = c.stoppedBytes
			r.dev.set(func() { r.dev.stopsAfter = time.Second })
			leader.grant(stopped)
			leader.revoke(fence(1), false)
			isNeeded := func() bool {
				synctest.Wait()
				var first *Task
				r.dev.set(func() { first = r.dev.tasks[0] })
				select {
				case <-first.Needed:
					return true
				default:
					return false
				}
			}
			if isNeeded() {
				t.Errorf("%s: the device is needed before that part is granted", name)
			}
			next.Device = cmp.Or(c.nextDevice, next.Device)
			leader.grant(next)
			if isNeeded() != c.needed {
				t.Errorf("%s: needed is %v", name, !c.needed)
			}
			time.Sleep(2 * time.Second)
		})
	}
}

func TestHelperOfAnEndedJobDoesNotFinishItsStep(t *testing.T) {
	withGroup(t, tablePeers(), func(r *rig, leader *conn) {
		g := tableGrant(r.t, 1)
		task := startHelper(r, leader, g)
		r.dev.set(func() { r.dev.stopsAfter = time.Second })
		leader.send(&internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Revoke{Revoke: &internalv1.Revoke{Fence: g.Fence, JobEnded: true}}})
		synctest.Wait()
		select {
		case <-task.Displaced:
		default:
			t.Error("the helper waits for a takeover")
		}
		time.Sleep(2 * time.Second)
	})
}
