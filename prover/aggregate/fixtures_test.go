package aggregate

import "rpp-node/prover/device"

var cpu = device.NewCPU(2)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
