package gpus

import (
	"errors"
	"fmt"
	"os"
	"time"

	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu"
	"rpp-node/prover/usercircuit/custom"
)

// Open opens a GPU, unless the environment forbids that. hostAvailable may be nil (see gpu.Open). From then on, a
// signal that ends the process halts the GPU first.
func Open(name string, hostAvailable func() int64) (*gpu.Device, error) {
	signals := haltOnSignals()
	d, err := open(name, hostAvailable)
	if err == nil {
		signals.add(d)
	}
	return d, err
}

// Describe checks that a GPU can be opened, and returns it closed. It leaves the handling of signals to the caller.
func Describe(name string) (*gpu.Device, error) {
	d, err := open(name, nil)
	if err != nil {
		return nil, err
	}
	return d, d.Close()
}

func open(name string, hostAvailable func() int64) (*gpu.Device, error) {
	if health.GPUDisabled(os.Getenv(health.GPUSwitch)) {
		return nil, fmt.Errorf("%w may be used: %s is set", gpu.ErrAbsent, health.GPUSwitch)
	}
	return gpu.Open(name, hostAvailable)
}

// SchemeOf returns the scheme of a user's circuit that GPUs support.
func SchemeOf(s custom.Scheme) gpu.Scheme {
	return gpu.Scheme{
		Field: s.Field, Degree: s.Degree, Hash: s.Hash, Challenger: s.Challenger, OwnConstants: s.OwnConstants, Hides: s.Hides(),
	}
}

// CheckEarly runs a scheme's known-answer test at once instead of in the first proof, and reports only a wrong answer.
// After another failure, such as a lack of memory, each proof repeats the test or uses the CPU.
func CheckEarly(d interface{ Prepare(gpu.Scheme) error }, s gpu.Scheme) error {
	return ifWrong(d.Prepare(s))
}

func ifWrong(err error) error {
	if errors.Is(err, shard.ErrWrong) {
		return err
	}
	return nil
}

// OpenChecked is Open, followed by the known-answer test for the field of the built-in families. Only a wrong answer is an error.
func OpenChecked(name string, hostAvailable func() int64) (*gpu.Device, error) {
	d, err := Open(name, hostAvailable)
	if err != nil {
		return nil, err
	}
	if err := ifWrong(d.CheckField(field.KoalaBear)); err != nil {
		_ = d.Close() // the wrong answer is the error to report
		return nil, err
	}
	return d, nil
}

// Serve is device.Serve on standard input and output, with the GPU of that name if there is one. A GPU
// takes the known-answer tests of all fields first, so that they use none of a job's time, and so that the retest of
// a GPU that was set aside includes them. slots is the number of processes that share it.
func Serve(name string, slots int, hostAvailable func() int64, o device.Options) error {
	device.ServeProfiles()
	if name != "" {
		d, err := Open(name, hostAvailable)
		if err == nil {
			defer d.Close()
			if slots > 1 {
				d.Share(slots, device.InheritedTurnLock(gpu.TurnTimeoutMillis*time.Millisecond).Take)
			}
			err = d.CheckOnce()
		}
		if o.GPU = (served{d}); err != nil {
			o.GPU = newBroken(name, err)
		}
	}
	in, out := device.NonblockingStdio()
	o.ReceiveFile, o.HeartbeatInterval = device.ReceiveFile, device.DefaultHeartbeatInterval
	return device.Serve(in, out, o)
}

type served struct{ *gpu.Device }

func (s served) Kind() string { return s.Name }

func (s served) Tally() (tasks int, failure string) {
	u := s.Usage()
	if u.Failure != "" && u.Predicted > gpu.UsableBytes(s.Info) { // A job that could never fit says nothing against the GPU.
		fmt.Fprintln(os.Stderr, "the CPU has made a proof that is too large for the GPU:", u.Failure)
		return u.Tasks, ""
	}
	return u.Tasks, u.Failure
}
