package gpus

import (
	"fmt"
	"os"
	"time"

	"rpp-node/cluster/health"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu"
)

// Open opens a GPU, unless the environment forbids that.
func Open(name string) (*gpu.Device, error) {
	if health.GPUDisabled(os.Getenv(health.GPUSwitch)) {
		return nil, fmt.Errorf("%w may be used: %s is set", gpu.ErrAbsent, health.GPUSwitch)
	}
	return gpu.Open(name)
}

// Serve is device.Serve on standard input and output, with the GPU of that name if there is one. A GPU
// gives known answers first. slots is the number of processes that share it.
func Serve(name string, slots int, o device.Options) error {
	if name != "" {
		d, err := Open(name)
		if err == nil {
			defer d.Close()
			if slots > 1 {
				d.Share(slots, device.StandardTurn(gpu.TurnPatienceMillis*time.Millisecond).Take)
			}
			err = d.Check(field.KoalaBear)
			d.Usage() // which is no task's
		}
		if o.GPU = (served{d}); err != nil {
			o.GPU = broken{name, err}
		}
	}
	in, out := device.Standard()
	o.File = device.StandardFile
	return device.Serve(in, out, o)
}

type served struct{ *gpu.Device }

func (s served) Kind() string { return s.Name }

func (s served) Tally() (tasks int, failure string) {
	u := s.Usage()
	if u.Failure != "" && u.Predicted > gpu.Room(s.Info) { // A job that could never fit says nothing against the GPU.
		fmt.Fprintln(os.Stderr, "the CPU has made a proof that is too large for the GPU:", u.Failure)
		return u.Tasks, ""
	}
	return u.Tasks, u.Failure
}
