package sim

import (
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
	"rpp-node/scheduler"
)

// predictedEnd is when the leader expects the only running group to end.
func (w *world) predictedEnd() time.Duration {
	v := w.leading().term.View()
	coordinator := scheduler.DeviceID(w.runningMembers(false)[0].slot.name)
	at := slices.IndexFunc(v.Devices, func(d scheduler.DeviceView) bool { return d.ID == coordinator })
	return w.now + v.Devices[at].FreeAt.Sub(v.Now)
}

// lostHelper is the loss of one helper during a long proof.
type lostHelper struct {
	change  func(long *spec)
	at      time.Duration
	returns bool // The worker restarts after a minute, and may join again.
}

// run returns the proof's latency, and the delay that the leader predicts two minutes after the loss.
func (c lostHelper) run(t *testing.T) (latency, predicted time.Duration) {
	var before, after time.Duration
	r := runLongProof(t, func(w *world, long *spec) {
		c.change(long)
		w.at(c.at, func() {
			before = w.predictedEnd()
			helper := w.runningMembers(true)[0].worker
			helper.crash(true)
			if c.returns {
				w.at(w.now+time.Minute, helper.open)
			}
		})
		w.at(c.at+2*time.Minute, func() { after = w.predictedEnd() })
	})
	return r.latency, after - before
}

// longProofs change the job of runLongProof.
var longProofs = map[string]func(*spec){
	"4 hours": func(*spec) {},
	"20 hours with less extension": func(long *spec) {
		long.demand.Cells *= 5
		long.demand.SplitProfile.Extension = fsm.WholeTime * 15 / 100
	},
}

// The scheduler's price of a helper is compared with the delay that splitmodel computes independently.
func TestDelayOfALostHelperIsPredicted(t *testing.T) {
	for name, change := range longProofs {
		calm := runLongProof(t, func(_ *world, long *spec) { change(long) }).latency
		for _, returns := range []bool{false, true} {
			for quarters := time.Duration(1); quarters <= 3; quarters++ {
				latency, predicted := lostHelper{change, calm * quarters / 4, returns}.run(t)
				simulated := latency - calm
				report := t.Logf
				if predicted > 2*simulated || simulated > 2*predicted {
					report = t.Errorf
				}
				report("%s, loss after %d quarters, returns %t: predicted %v, simulated %v", name, quarters, returns, predicted.Round(time.Second), simulated.Round(time.Second))
			}
		}
	}
}

func TestReplacementNeverDelaysAProof(t *testing.T) {
	testenv.Long(t)
	for name, change := range longProofs {
		calm := runLongProof(t, func(_ *world, long *spec) { change(long) }).latency
		for tenths := time.Duration(1); tenths <= 7; tenths += 2 {
			without, _ := lostHelper{change, calm * tenths / 10, false}.run(t)
			with, _ := lostHelper{change, calm * tenths / 10, true}.run(t)
			if with > without+time.Second {
				t.Errorf("%s, loss after %d tenths: the proof takes %v with a replacement, and %v without", name, tenths, with, without)
			}
		}
	}
}
