package steps

import (
	"errors"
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
	"rpp-node/prover/merkle"
)

// Wherever the driver fails, the processor makes the same proof, and that is counted.
func TestFallBack(t *testing.T) {
	d, s := open(t), smallest(t, "pruning", "fast", merkle.Keccak)
	want, err := s.prove(d)
	must(t, err)
	launches, left := d.Usage().Launches, 0
	d.Driver = faulty{d.Driver, func(driver.Kernel, []driver.Arg) error {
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
	x := field.KoalaBear4
	for name, p := range map[string]program{
		"extend": nttModule.over(x.Base), "nodes": keccakModule.over(x.Base),
		"running": airModule.overExt(x), "total": friModule.overExt(x), "reduce": friModule.overExt(x),
	} {
		d := open(t)
		wrong, err := d.Kernel(p, name)
		must(t, err)
		d.Driver = faulty{d.Driver, func(k driver.Kernel, args []driver.Arg) error {
			if k == wrong && name == "extend" {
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
	leaves, err := d.Kernel(keccakModule.over(e.x.Base), "leaves")
	must(t, err)
	w := watch(d)
	d.Driver = faulty{w, func(k driver.Kernel, args []driver.Arg) error {
		if w.waits > 0 {
			return errors.New("fallen off the bus")
		} else if k == leaves {
			args[len(args)-3].Value-- // the width, which only the constants follow
		}
		return nil
	}}
	_, err = stark.Prove(k, witness, stark.Options{Device: cpu, Plan: e.plan, Force: true, Accelerator: d})
	if d.Driver = w.Driver; !errors.Is(err, shard.ErrWrong) {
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
	unused, err := d.Kernel(airModule.overExt(field.BabyBear4), "running") // the circuit has no lookups
	must(t, err)
	var failure error
	sound := d.Driver
	broken := faulty{sound, func(k driver.Kernel, args []driver.Arg) error {
		if k != unused {
			return nil
		}
		args[0].Value = 0
		return failure
	}}
	d.Driver = broken
	if _, err := o.locally(d); !errors.Is(err, shard.ErrWrong) || !strings.Contains(err.Error(), "known-answer test") {
		t.Errorf("with a wrong kernel: %v", err)
	}
	failure = errors.New("fallen off the bus")
	o.same(t, d)
	if u := d.Usage(); u.Tasks > 0 || u.Fallbacks != 2 {
		t.Errorf("with a failing driver: %+v", u)
	}
	for _, d.Driver = range []driver.Driver{sound, broken} {
		o.same(t, d)
		wantOnGPU(t, d, "after the test was passed")
	}
}
