package sim

import (
	"testing"
	"time"

	"rpp-node/prover/platform/testenv"
)

// A proof of three minutes is started exactly once, whatever happens to the voters while it runs.
func TestLongProofSurvivesOutages(t *testing.T) {
	testenv.Long(t)
	restart := func(w *world, v *voter, after time.Duration) {
		v.crash(true)
		w.client.after(after, v.open)
	}
	for name, outage := range map[string]func(*world, *voter){
		"killed":              func(w *world, v *voter) { restart(w, v, time.Minute) },
		"killed-past-the-end": func(w *world, v *voter) { restart(w, v, 4*time.Minute) },
		"paused":              func(_ *world, v *voter) { v.pause(time.Minute) },
		"cut-off": func(w *world, v *voter) {
			w.client.after(time.Minute, w.net.sever([]*node{v.node}, w.nodes()[len(w.voters):], true))
		},
		"cut-off-and-restarted": func(w *world, v *voter) {
			w.client.after(time.Minute, w.net.sever([]*node{v.node}, w.nodes()[len(w.voters):], true))
			restart(w, v, time.Second)
		},
		"upgraded": func(w *world, v *voter) {
			w.client.after(time.Duration(v.index)*20*time.Second, func() { restart(w, v, 15*time.Second) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(10) {
				long := newSpec("long", good, 1, 3, 180*5e6, 1<<30)
				o := Run(seed, Seams{Basic: true, scenario: func(w *world) {
					w.config.TimeLimitMax, w.config.SplitMax, w.noise, w.swarm.healAt = time.Hour, 1, 0, 7*time.Minute
					q := &request{tenant: "t", key: "long", spec: long, neverGivesUp: true}
					w.addSpec(long)
					w.requests = append(w.requests, q)
					w.client.after(10*time.Second, func() { w.submit(q) })
					for _, v := range w.voters {
						w.client.after(30*time.Second, func() { outage(w, v) })
					}
				}}, nil)
				if long.starts != 1 || len(o.complaints()) > 0 {
					t.Errorf("seed %d: the proof was started %d times; violations: %q", seed, long.starts, o.complaints())
				}
			}
		})
	}
}
