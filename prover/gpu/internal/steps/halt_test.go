package steps

import (
	"context"
	"errors"
	"slices"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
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
	reader := open(t) // A halted device blocks, so a second device on its driver reads the buffer.
	late, cancel := context.WithCancel(t.Context())
	cancel()
	for wiping, want := range map[context.Context]field.Elem{t.Context(): 0, late: 7} {
		tracked := &inFlight{Driver: reader.Driver}
		d := withDriver(reader.Info, tracked)
		secret := d.newColumns(hardware.PageWords, 2)
		if d.set(secret, 7); !tracked.busy {
			t.Fatalf("no work is queued: %v", d.Err)
		}
		if d.Halt(wiping); tracked.busy {
			t.Error("work is in flight")
		}
		cells := reader.download(secret.buffer, 0, 2*hardware.PageWords)
		if reader.wait(); reader.Err != nil || slices.Max(cells) != want {
			t.Errorf("the buffer holds %d, want %d: %v", slices.Max(cells), want, reader.Err)
		}
		reader.wipe(secret)
		reader.Drain()
		must(t, reader.Driver.Free(secret.buffer))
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
	sound := d.Driver
	defer func() { d.Driver = sound }()
	for _, lasting := range []bool{false, true} {
		d.Driver = dying{sound, lasting}
		if _, err := s.prove(d); err != nil || errors.Is(d.Lost(), errLaunch) != lasting {
			t.Errorf("lasting %v: the proof ends with %v, and the loss is %v", lasting, err, d.Lost())
		}
	}
}
