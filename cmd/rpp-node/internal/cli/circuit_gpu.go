package cli

import (
	"os"

	"github.com/alecthomas/kong"

	"rpp-node/prover/gpu"
)

// GPUVariable names the GPU for users' circuits. The Rust crate passes its environment to the engine,
// but no flag.
const GPUVariable = "RPP_GPU"

// CircuitGPU returns the name of the GPU on which this process proves users' circuits, or an empty
// string. The flag --device overrides the environment.
func (e *Env) CircuitGPU(ctx *kong.Context) string {
	if HasFlag(ctx, "device") {
		return gpu.Name(e.Device)
	}
	return os.Getenv(GPUVariable)
}
