package steps

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
)

// helper is a participant with a GPU in a proof that the CPU makes. It repeats the shards that a test chooses.
type helper struct {
	shard.Participant // nil until its first task
	join              func() shard.Participant
	job               *shard.Job
	reference         shard.Participant
	choose            func(h *helper, s *shard.Step) (shards []int)
	tasks             int // that the GPU should have done
}

var errOtherResult = errors.New("the result differs from the result on the CPU")

func (h *helper) RunStep(s *shard.Step) ([]shard.Result, error) {
	if s.Kind == shard.Grind && h.job.Plan.Even { // a proof shares only those other proofs of work that are too long for a test
		for batch := range 3 {
			if _, err := h.compare(&shard.Step{Kind: shard.Grind, Seen: s.Seen, Puzzle: s.Puzzle, Bits: 6, Batch: batch}); err != nil {
				return nil, err
			}
		}
	}
	return h.compare(s)
}

func (h *helper) compare(s *shard.Step) ([]shard.Result, error) {
	want, err := shard.LocalOf(h.reference).RunStep(s)
	shards := h.choose(h, s)
	if err != nil || len(shards) == 0 {
		return want, err
	}
	if h.Participant == nil {
		h.Participant = h.join()
	}
	if s.Kind != shard.Grind || !h.job.Sys.Hides() {
		h.tasks += len(shards)
	}
	got, err := h.Do(s, shards...)
	for k := range got {
		expected := want[shards[k]]
		if len(expected.Digests)+len(got[k].Digests) == 0 {
			expected.Digests = got[k].Digests
		}
		if !reflect.DeepEqual(got[k], expected) {
			return nil, fmt.Errorf("step %s, shard %d: %w", s.Kind, shards[k], errOtherResult)
		}
	}
	return want, err
}

func (h *helper) leave() {
	if h.Participant != nil {
		h.Release()
		h.Participant = nil
	}
}

// help proves an exam on the CPU with a helper, and returns the number of tasks that were meant for the GPU.
func (e *exam) help(t *testing.T, d *Device, choose func(*helper, *shard.Step) []int) (tasks int, err error) {
	k, w, err := e.set()
	must(t, err)
	defer k.Release()
	h := &helper{choose: choose}
	defer h.leave()
	_, err = stark.Prove(k, w, stark.Options{
		Device: cpu, Plan: e.plan, Force: true,
		Runner: func(j *shard.Job, own shard.Participant) shard.Runner {
			h.job, h.reference = j, own
			h.join = func() shard.Participant { return shard.NewParticipant(j, w.Traces, cpu, shard.Part{Accelerator: d}) }
			return h
		},
	})
	return h.tasks, err
}

// joinedExam draws a small exam with 2 to 32 shards. Three of four have an even plan.
func joinedExam(seed int) *exam {
	rng := rand.New(rand.NewPCG(uint64(seed), 2))
	e := standardExam(field.KoalaBear4, merkle.Keccak)
	e.fri.LogBlowup, e.fri.QueryPoWBits = 2+rng.IntN(2), 4
	e.plan = shard.Plan{LogShards: 5 - seed%5, LogCrown: 2, Even: seed%4 != 3}
	e.logs, e.widths = []int{6, 4 + rng.IntN(2), 3 + rng.IntN(2)}, []int{5, 3, 4}
	if seed%3 == 2 {
		e.x, e.fri.LogBlowup = field.KoalaBear5, 1+rng.IntN(2) // with a blow-up of 2, the quotient has no samples
		return e
	}
	e.protocol = new(system.DefaultProtocol(e.hash, e.fri))
	if seed%3 == 0 {
		e.protocol.Format, e.protocol.Hiding = system.Format08, system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
		e.logs, e.widths = []int{6, 5}, e.widths[:2]
	}
	return e
}

// someShards gives a helper up to three shards in three of four steps, so that shards move away and come back.
func someShards(seed int) func(*helper, *shard.Step) []int {
	rng := rand.New(rand.NewPCG(uint64(seed), 3))
	return func(h *helper, _ *shard.Step) []int {
		shards := rng.Perm(h.job.Shards())[:min(rng.IntN(4), h.job.Shards())]
		slices.Sort(shards)
		return shards
	}
}

// newHelpers gives one shard of every step to a helper that has seen no earlier step.
func newHelpers(seed int) func(*helper, *shard.Step) []int {
	rng := rand.New(rand.NewPCG(uint64(seed), 4))
	return func(h *helper, _ *shard.Step) []int {
		h.leave()
		return []int{rng.IntN(h.job.Shards())}
	}
}

// A GPU gives the CPU's results for any shard of any step, whichever steps it has seen before.
func testJoining(t *testing.T, d *Device) {
	check := func(what string, seed int, choose func(*helper, *shard.Step) []int) {
		what = fmt.Sprintf("%s, seed %d", what, seed)
		tasks, err := joinedExam(seed).help(t, d, choose)
		if u := wantOnGPU(t, d, what); err != nil || u.Tasks != tasks {
			t.Errorf("%s: the GPU has done %d of %d tasks: %v", what, u.Tasks, tasks, err)
		}
	}
	for seed := range max(60/testenv.Scale(t), 6) {
		check("shards that move", seed, someShards(seed))
	}
	for seed := range max(12/testenv.Scale(t), 1) {
		check("a new helper in every step", seed, newHelpers(seed))
	}
}

// A helper uploads its inputs when it is told to expect a shard, so that its first step does not wait for them.
func testHelperExtendsInAdvance(t *testing.T, d *Device) {
	_, err := joinedExam(0).help(t, d, func(h *helper, s *shard.Step) []int {
		if s.Kind != shard.Open && h.Participant != nil {
			return nil
		}
		h.leave()
		h.Participant = h.join()
		if s.Kind == shard.Open {
			_, err := h.Do(s) // for no shard, so that the helper only learns the challenges and the chunks
			must(t, err)
		}
		before := d.Counts.Uploaded
		if h.Expect([]int{1}); d.Counts.Uploaded == before {
			t.Errorf("before step %s, the helper uploads nothing", s.Kind)
		}
		return []int{1}
	})
	must(t, err)
	wantOnGPU(t, d, "a prepared helper")
}

// Wherever the driver fails under an even plan, the helper's CPU gives the same results.
func testFallBackOfAHelper(t *testing.T, d *Device) {
	sound, left := d.Driver, 0
	defer func() { d.Driver = sound }()
	d.Driver = faulty{sound, func(driver.Kernel, []driver.Arg) error {
		if left--; left == -1 {
			return errors.New("fallen off the bus")
		}
		return nil
	}}
	for seed := range 2 {
		left = -1
		d.Trim()
		_, err := joinedExam(seed).help(t, d, someShards(seed))
		must(t, err)
		launches := d.Usage().Launches
		for part := range 4 {
			left = part * launches / 5 // the last launches only wipe the GPU
			if _, err := joinedExam(seed).help(t, d, someShards(seed)); err != nil || d.Usage().Fallbacks != 1 {
				t.Errorf("seed %d, after %d fifths of the launches: %v", seed, part, err)
			}
		}
	}
}

// A GPU that has committed to wrong masks says so in its next step, even if another participant has opened its shard.
func testMasksOfAReturningHelper(t *testing.T, d *Device) {
	e := joinedExam(0)
	masking, err := d.Kernel(maskModule.over(e.x.Base), "subtractTwice")
	must(t, err)
	sound := d.Driver
	defer func() { d.Driver = sound }()
	d.Driver = faulty{sound, func(k driver.Kernel, args []driver.Arg) error {
		if k == masking {
			args[0].Value = 0
		}
		return nil
	}}
	for _, next := range []shard.Kind{shard.Open, shard.Reduce, shard.CommitFold, shard.Query} {
		_, err := e.help(t, d, func(h *helper, s *shard.Step) []int {
			if s.Kind == shard.Commit && s.Tree.Round == system.Quotient { // a group would not compare this result
				h.Participant = h.join()
				_, err := h.Do(s, 0)
				must(t, err)
			}
			if s.Kind != next {
				return nil
			}
			return []int{0}
		})
		if d.Usage(); !errors.Is(err, shard.ErrWrong) {
			t.Errorf("the helper returns for step %s: %v", next, err)
		}
	}
}
