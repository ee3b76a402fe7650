package steps

import (
	"cmp"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
)

// Device proves on a GPU, over the fields of this instance.
type Device struct {
	*hardware.GPU

	move       moveKernels
	stripCells int                   // gpusize.StripCells, except during smallStrips
	sequels    []func()              // what is to be done with the downloads that are on their way
	checks     []func() error        // of results that have arrived; see checkLater
	samples    sequence              // chooses the leaves to audit, and the point of checksums
	passed     map[*field.Field]bool // the known-answer test of all their kernels
	prepared   map[Scheme]bool       // the schemes that have passed their own test
}

// New returns a device. Several devices may take turns on one GPU.
func New(c *hardware.GPU) *Device {
	d := &Device{GPU: c, stripCells: gpusize.StripCells, passed: map[*field.Field]bool{}, prepared: map[Scheme]bool{}}
	d.move = moveKernels{d.module(moving)}
	return d
}

func (d *Device) module(p program) hardware.Module { return hardware.Module{GPU: d.GPU, Program: p} }

// alloc returns a buffer for so many cells, with anything in it.
func (d *Device) alloc(cells int) driver.Buffer { return d.Alloc(cells * field.ElemWords) }

// download returns a slice that holds cells of a buffer after the next wait. The buffer may be freed at once.
func (d *Device) download(b driver.Buffer, from, count int) []field.Elem {
	out := make([]field.Elem, count)
	d.Download(field.Words(out), b, from*field.ElemWords)
	return out
}

// elementsOf returns elements as the constants of a launch. They must not change while they are in use.
func elementsOf(values []field.Elem) *hardware.Constants {
	return hardware.ConstantsOf(field.Words(values))
}

// then has the next wait call a function once the downloads have arrived, unless the job has failed. The
// functions are called in order, and must not queue work.
func (d *Device) then(sequel func()) { d.sequels = append(d.sequels, sequel) }

// checkLater leaves a check of a result to the next wait, at which the GPU has other work.
func (d *Device) checkLater(check func() error) { d.checks = append(d.checks, check) }

// runChecks makes the checks that are left. Their error replaces a driver's error, after which the CPU would go on
// from the wrong result.
func (d *Device) runChecks() {
	for _, check := range d.checks {
		d.Err = cmp.Or(check(), d.Err)
	}
	d.checks = nil
}

// wait completes all downloads, and calls their sequels. While the GPU has work, it also makes the checks of
// earlier downloads.
func (d *Device) wait() {
	var meanwhile func()
	if len(d.checks) > 0 {
		meanwhile = d.runChecks
	}
	d.Wait(meanwhile)
	for _, sequel := range d.sequels {
		if d.Err == nil {
			sequel()
		}
	}
	d.sequels = nil
}
