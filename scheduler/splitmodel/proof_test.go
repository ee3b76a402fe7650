package splitmodel

import (
	"math"
	"slices"
	"testing"
	"time"
)

// rig is a host whose devices all work at the same speed, and answer from some moment on.
type rig struct {
	now, wake time.Duration
	proof     *Proof
}

type rigDevice struct {
	*rig
	from time.Duration
}

func (d rigDevice) Running() bool        { return d.now >= d.from }
func (d rigDevice) Answers() bool        { return d.Running() }
func (d rigDevice) Clock() time.Duration { return max(d.now-d.from, 0) }
func (rigDevice) Slowdown() float64      { return 1 }

func (r *rig) Wake(after time.Duration) { r.wake = min(r.wake, r.now+max(after, 0)) }
func (*rig) Observe(Event, *Member)     {}

const whole = 20 * time.Hour

var shapeH = WorkFractions{Blocks: 16, Shards: 32, Repeated: 0.01, Extension: 0.15}

// begin starts an attempt whose members have these results. The helpers answer after a delay.
func (r *rig) begin(results []*Results, resumes bool, delay time.Duration) {
	r.proof = New(shapeH, r)
	r.proof.Open = true
	for rank, held := range results {
		from := r.now + delay*time.Duration(min(rank, 1))
		r.proof.Join(&Member{Results: held, Device: rigDevice{r, from}, Rank: rank, Whole: whole, MaxBlocks: shapeH.Blocks, Share: 4})
	}
	r.proof.Begin(resumes)
}

// runUntil advances the proof until it is within a step, or has finished.
func (r *rig) runUntil(step int) {
	for {
		r.wake = r.now + time.Minute
		if r.proof.Advance(r.now) == Finished || r.proof.step >= step {
			return
		}
		r.now = r.wake
	}
}

func (r *rig) finish() time.Duration {
	r.runUntil(QueryStep + 1)
	return r.now
}

func eightWorkers() (*rig, []*Results) {
	r, results := new(rig), make([]*Results, 8)
	for i := range results {
		results[i] = &Results{Fractions: shapeH}
	}
	r.begin(results, false, 0)
	return r, results
}

func calmTime() time.Duration {
	r, _ := eightWorkers()
	return r.finish()
}

// blockRows and shardWork are the times for the rows of a block, and for all other work on a shard.
const blockRows, shardWork = whole * 15 / 100 / 16, whole * 84 / 100 / 32

func TestStepsAddUpToTheProof(t *testing.T) {
	var sum proofStep
	for _, s := range proofSteps {
		sum.repeated += s.repeated
		sum.extension += s.extension
		sum.shards += s.shards
	}
	if math.Abs(sum.repeated-1)+math.Abs(sum.extension-1)+math.Abs(sum.shards-1) > 1e-9 {
		t.Errorf("the weights add up to %+v", sum)
	}
	if got, want := calmTime(), whole/100+2*blockRows+4*shardWork; (got - want).Abs() > time.Second {
		t.Errorf("eight workers take %v, want %v", got, want)
	}
}

func TestHeirHashesWholeSubtreesOnlyToConfirmThem(t *testing.T) {
	delay := func(gpu bool) time.Duration {
		r, _ := eightWorkers()
		lost := r.proof.Members()[7]
		lost.NeedsConfirmation = gpu
		r.runUntil(foldStep)
		r.proof.Leave(lost)
		return r.finish() - calmTime()
	}
	if d := delay(false); d < blockRows || d > blockRows+shardWork/5 {
		t.Errorf("a lost CPU costs %v, but the rows of a block take %v", d, blockRows)
	}
	if d := delay(true); d < blockRows+shardWork*9/10 {
		t.Errorf("a lost GPU costs only %v, but the work on a shard takes %v", d, shardWork)
	}
}

func TestTakeoverRepeatsNoCommitment(t *testing.T) {
	delay := func(successors func(helpers []*Results) []*Results, answerAfter time.Duration) time.Duration {
		r, results := eightWorkers()
		r.runUntil(SettledStep)
		r.begin(successors(results[1:]), true, answerAfter)
		return r.finish() - calmTime()
	}
	evaluation := 4 * time.Duration(float64(shardWork)*proofSteps[evaluateStep].shards)
	if d := delay(slices.Clone, 0); d < blockRows+evaluation || d > blockRows+shardWork/3 {
		t.Errorf("a takeover costs %v, but the rows of a block take %v, and the evaluation takes %v", d, blockRows, evaluation)
	}
	withNewcomer := func(helpers []*Results) []*Results { return append([]*Results{{Fractions: shapeH}}, helpers...) }
	if d := delay(withNewcomer, 5*time.Minute); d > calmTime()/2 {
		t.Errorf("a takeover by a newcomer costs %v, as if its helpers had no results", d)
	}
}
