package p3gpu

import (
	"cmp"
	"fmt"

	"rpp-node/prover/gpu"
	"rpp-node/prover/p3"
	"rpp-node/prover/p3/internal/lending"
	"rpp-node/prover/system"
)

// Open opens a GPU for Config.GPU, by a name such as "cuda:0" or by its UUID. 'rpp-node gpu list' shows both.
// Close the GPU before the program exits. The error wraps [p3.ErrNoGPU].
func Open(name string) (*p3.GPU, error) {
	d, err := gpu.Open(name, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", p3.ErrNoGPU, err)
	}
	return lending.New(device{d}), nil
}

// device is a lending.Device.
type device struct{ *gpu.Device }

func (d device) Test(s *system.System) error { return d.Prepare(gpu.SchemeOf(s)) }

func (d device) Takeover() string {
	u := d.Usage()
	return cmp.Or(u.Failure, u.Declined)
}
