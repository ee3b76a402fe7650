package gpu

import (
	"context"
	"errors"
	"slices"
	"testing"

	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/merkle"
)

// inFlight is a driver that knows whether it has work for which nobody has waited.
type inFlight struct {
	driver.Driver
	busy bool
}

func (f *inFlight) Launch(k driver.Kernel, groups, columns int, args []driver.Arg) error {
	f.busy = true
	return f.Driver.Launch(k, groups, columns, args)
}

func (f *inFlight) Wait() error {
	f.busy = false
	return f.Driver.Wait()
}

func TestHaltLeavesNoWorkInFlightAndWipesIfItHasTime(t *testing.T) {
	d := open(t)
	tracked := &inFlight{Driver: d.guard.driver}
	d.guard.driver = tracked
	defer d.reclaim()
	late, cancel := context.WithCancel(t.Context())
	cancel()
	secret := d.newColumns(pageWords, 2)
	for wiping, want := range map[context.Context]uint32{t.Context(): 0, late: 7} {
		if d.set(secret, 7); !tracked.busy {
			t.Fatalf("no work is queued: %v", d.err)
		}
		if d.Halt(wiping); tracked.busy || d.guard.mu.TryLock() {
			t.Errorf("work is in flight (%v), or the driver can still be called", tracked.busy)
		}
		d.guard.mu.Unlock()
		words := d.download(secret.buffer, 0, 2*pageWords)
		if d.wait(); d.err != nil || uint32(slices.Max(words)) != want {
			t.Errorf("the buffer holds %d, want %d: %v", slices.Max(words), want, d.err)
		}
	}
}

// dying is a driver whose launches fail. If the error is lasting, its waits fail too, as CUDA's do.
type dying struct {
	driver.Driver
	lasting bool
}

var errLaunch = errors.New("the launch has failed")

func (dying) Launch(driver.Kernel, int, int, []driver.Arg) error { return errLaunch }

func (d dying) Wait() error {
	if err := d.Driver.Wait(); err != nil || !d.lasting {
		return err
	}
	return errLaunch
}

func TestOnlyALastingErrorLosesTheGPU(t *testing.T) {
	d, s := open(t), smallest(t, "pruning", "fast", merkle.Keccak)
	sound := d.driver
	defer func() { d.driver = sound }()
	for _, lasting := range []bool{false, true} {
		d.driver = dying{sound, lasting}
		if _, err := s.prove(d); err != nil || errors.Is(d.Lost(), errLaunch) != lasting {
			t.Errorf("lasting %v: the proof ends with %v, and the loss is %v", lasting, err, d.Lost())
		}
	}
}
