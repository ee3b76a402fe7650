package sim

import (
	"fmt"
	"io"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"time"
)

// Outcome is what came of a run.
type Outcome struct {
	Faults int // injected
	// What must be zero: accepted submits that a voter does not know; second releases;
	// releases that no quorum had verified; accepted jobs that did not end; voters whose
	// entries or states differ.
	Lost, Duplicated, Unverified, Stuck, Diverged int
	// Violations say in words what was wrong, the above and everything else.
	Violations []string
	// Findings say where time was wasted. They have a budget, whereas any violation fails a run.
	Findings  []string
	Hits      [hitsCount]int
	Hash      uint64 // of all that happened
	Events    int
	Simulated time.Duration

	ledger ledger
}

func newWorld(seed uint64, seams *Seams, trace io.Writer) *world {
	w := &world{
		rng: rand.New(rand.NewPCG(seed, 0x73696d)), seams: seams, trace: trace, leaders: map[uint64]*voter{}, hash: 0xcbf29ce484222325,
	}
	w.varied = (seams.Groups || seams.Mixed) && !seams.unvaried && seed%variedEvery == 1
	w.oracle = newOracle(w)
	return w
}

// Run runs a cluster from a seed. trace is written to, if it is not nil.
func Run(seed uint64, seams Seams, trace io.Writer) (out Outcome) {
	w := newWorld(seed, &seams, trace)
	defer func() {
		if r := recover(); r != nil {
			w.violate("panic: %v", r)
			w.tracef("%s", debug.Stack())
			out = w.outcome(0, 0)
		}
	}()
	w.populate()
	w.inject()
	_, audit := w.pace()
	w.run(w.swarm.healAt, audit, nil)
	dead := w.repair()
	deadline := w.now + 3*w.faultFree()
	w.run(deadline, 500*time.Millisecond, func() bool { return w.quiet() || w.deadlocked() })
	stuck := w.stuck()
	for _, v := range dead {
		v.open()
	}
	w.run(w.now+20*time.Second, 500*time.Millisecond, w.level)
	return w.outcome(w.checkAll(), stuck)
}

func (w *world) outcome(lost, stuck int) Outcome {
	w.ledger.specs = w.specs
	o := Outcome{
		Lost: lost, Duplicated: w.oracle.duplicated, Unverified: w.oracle.unverified, Stuck: stuck, Diverged: w.oracle.diverged,
		Violations: w.violations, Findings: w.findings, Hits: w.hits, Hash: w.hash, Events: w.count, Simulated: w.now, ledger: w.ledger,
	}
	for _, n := range w.hits[:faultsCount] {
		o.Faults += n
	}
	return o
}

// complaints lists the violations and the findings. A scripted situation must have neither.
func (o *Outcome) complaints() []string { return slices.Concat(o.Violations, o.Findings) }

func (o *Outcome) String() string {
	return fmt.Sprintf("faults=%d lost=%d duplicated=%d unverified=%d stuck=%d diverged=%d violations=%d findings=%d",
		o.Faults, o.Lost, o.Duplicated, o.Unverified, o.Stuck, o.Diverged, len(o.Violations), len(o.Findings))
}

// pace is how often workers send a heartbeat, and how often the oracle audits the cluster while there are faults.
func (w *world) pace() (heartbeat, audit time.Duration) {
	if w.mixed != nil {
		return w.mixed.heartbeat, w.mixed.audit
	}
	return time.Second, time.Second
}
