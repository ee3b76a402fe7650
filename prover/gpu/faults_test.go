package gpu

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"

	"rpp-node/prover/circuit/circuittest/small"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/merkle"
)

// faulty is a driver that gives its launches to a function first.
type faulty struct {
	driver.Driver
	before func(k driver.Kernel, args []driver.Arg) error
}

func (f faulty) Launch(k driver.Kernel, groups, columns int, args []driver.Arg) error {
	if err := f.before(k, args); err != nil {
		return err
	}
	return f.Driver.Launch(k, groups, columns, args)
}

// Wherever the driver fails, the processor makes the same proof, and that is counted.
func TestFallBack(t *testing.T) {
	d, s := open(t), smallest(t, "pruning", "fast", merkle.Keccak)
	want, err := s.prove(d)
	must(t, err)
	launches, left := d.Usage().Launches, 0
	d.driver = faulty{d.driver, func(driver.Kernel, []driver.Arg) error {
		if left--; left == -1 {
			return errors.New("fallen off the bus")
		}
		return nil
	}}
	check := func(failure string) {
		got, err := s.prove(d)
		if u := d.Usage(); got != want || u.Fallbacks != 1 || !strings.Contains(u.Failure, failure) {
			t.Errorf("%v, %+v", err, u)
		}
	}
	for at := 0; at < launches; at += launches / 16 {
		left = at
		check("off the bus")
	}
	d.MemoryBytes = 1 << 20
	check("the proof needs")
}

// A kernel that skips its last item, or an NTT that skips its last coset, is the GPU's fault and never the witness's.
func TestWrongResults(t *testing.T) {
	s := smallest(t, "pruning", "fast", merkle.Keccak)
	for name, m := range map[string]source.Module{"extend": source.NTT, "nodes": source.Keccak, "running": source.AIR, "total": source.FRI, "reduce": source.FRI} {
		d := open(t)
		wrong, err := d.kernel(m.For(field.KoalaBear4), name)
		must(t, err)
		d.driver = faulty{d.driver, func(k driver.Kernel, args []driver.Arg) error {
			if k == wrong && m == source.NTT {
				args[len(args)-1].Value--
			} else if k == wrong {
				args[0].Value--
			}
			return nil
		}}
		if _, err := s.prove(d); !errors.Is(err, shard.ErrWrong) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The CPU must not go on from a wrong tree, even if the driver fails before that tree is audited.
func TestWrongTreeBeforeAFailure(t *testing.T) {
	d, e := open(t), standardExam(field.KoalaBear4, merkle.Keccak)
	e.plan.LogShards = 0
	k, witness, err := e.set()
	must(t, err)
	defer k.Release()
	leaves, err := d.kernel(source.Keccak.For(e.x), "leaves")
	must(t, err)
	w := watch(d)
	d.driver = faulty{w, func(k driver.Kernel, args []driver.Arg) error {
		if w.waits > 0 {
			return errors.New("fallen off the bus")
		} else if k == leaves {
			args[len(args)-1].Value-- // the width
		}
		return nil
	}}
	_, err = stark.Prove(k, witness, stark.Options{Device: cpu, Plan: e.plan, Force: true, Accelerator: d})
	if d.driver = w.Driver; !errors.Is(err, shard.ErrWrong) {
		t.Errorf("got %v, want %v", err, shard.ErrWrong)
	}
}

// A GPU coordinates, a processor helps.
func TestSharedWithAProcessor(t *testing.T) {
	d, s := open(t), smallest(t, "pruning", "fast", merkle.Keccak)
	want, err := s.prove(nil)
	must(t, err)
	here, there := net.Pipe()
	ended := make(chan error)
	go func() { ended <- family.Serve(there, s.keys, small.Chain, cpu) }()
	helper := &split.Peer{Stream: here}
	made, err := s.Prove(s.keys, small.Chain, engine.Options{Device: cpu, Plan: lowCrown, Accelerator: d}, helper)
	must(t, errors.Join(err, helper.Err, here.Close(), <-ended))
	if u := d.Usage(); string(made.File.Proof) != want || u.Tasks == 0 || u.Fallbacks > 0 {
		t.Errorf("%+v", u)
	}
}

// The first proof of a scheme runs that scheme's known-answer test, and so does every proof until the device has passed.
func testKnownAnswersPrecedeTheFirstProof(t *testing.T) {
	d := open(t)
	delete(d.passed, field.BabyBear)
	o := newScene(field.BabyBear4, 5, 2, false).order(t)
	unused, err := d.kernel(source.AIR.For(field.BabyBear4), "running") // the circuit has no lookups
	must(t, err)
	var failure error
	sound := d.driver
	broken := faulty{sound, func(k driver.Kernel, args []driver.Arg) error {
		if k != unused {
			return nil
		}
		args[0].Value = 0
		return failure
	}}
	d.driver = broken
	if _, err := o.locally(d); !errors.Is(err, shard.ErrWrong) || !strings.Contains(err.Error(), "known-answer test") {
		t.Errorf("with a wrong kernel: %v", err)
	}
	failure = errors.New("fallen off the bus")
	o.same(t, d)
	if u := d.Usage(); u.Tasks > 0 || u.Fallbacks != 2 {
		t.Errorf("with a failing driver: %+v", u)
	}
	for _, d.driver = range []driver.Driver{sound, broken} {
		o.same(t, d)
		wantOnGPU(t, d, "after the test was passed")
	}
}

// A new process loads only the programs of its circuit, and tests every kernel that the proof launches.
func testSchemesPrepareTheirOwnKernels(t *testing.T) {
	for seed := range 12 { // each field with each hash suite
		d, e := open(t), userExam(t, seed)
		clear(d.passed)
		k, _, err := e.set()
		must(t, err)
		defer k.Release()
		must(t, d.Prepare(SchemeOf(k.Sys)))
		tested := len(d.kernels)
		compareExam(t, d, e, fmt.Sprint("seed ", seed))
		used := map[source.Program]bool{}
		for key := range d.kernels {
			used[key.program] = true
		}
		if len(d.kernels) != tested || len(d.programs) != len(used) {
			t.Errorf("seed %d: %d of %d kernels were tested, and %d of %d programs are used", seed, tested, len(d.kernels), len(used), len(d.programs))
		}
	}
}
