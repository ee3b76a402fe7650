package p3

import (
	"cmp"
	"context"
	"log/slog"
	"strings"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/p3/internal/lending"
	"rpp-node/prover/system"
)

// GPU is a result of [rpp-node/prover/p3/p3gpu.Open]. Any number of circuits and goroutines may share it.
type GPU = lending.GPU

// GPUStatistics counts the proofs that a GPU has made, and those that the CPU has made instead.
type GPUStatistics = lending.Statistics

// ErrNoGPU is wrapped by the error of a proof that Config.RequireGPU keeps from the CPU.
var ErrNoGPU = lending.ErrNoGPU

// onDevice calls prove with the GPU of the configuration, if the plan has it and it works.
func (c *Config) onDevice(ctx context.Context, s *system.System, p engine.ProvingPlan, prove func(shard.Accelerator, func() error) ([]byte, error)) ([]byte, error) {
	if c.GPU == nil {
		return prove(nil, ctx.Err)
	}
	call := lending.Call{System: s, Required: c.RequireGPU, Prove: prove}
	if !p.GPU {
		call.Obstacle = cmp.Or(strings.TrimPrefix(p.Notice, engine.CPUFallbackNotice("")), "a proof on the GPU needs more main memory than is allowed")
	}
	proof, reason, err := lending.Run(ctx, c.GPU, call)
	if reason != "" {
		cmp.Or(c.Logger, slog.Default()).WarnContext(ctx, engine.CPUFallbackNotice(reason))
	}
	return proof, err
}
