package device

import (
	"errors"
	"testing"

	"rpp-node/prover/platform/memory"
)

func TestRefusedMemoryReachesTheCallerOfALoop(t *testing.T) {
	const n, impossibleWords = 8, 1 << 58
	for _, workers := range []int{1, 2, 5} {
		cpu := NewCPU(workers)
		nested := func(failing int) (err error) {
			defer memory.Catch(&err)
			cpu.For(n, func(int, int) {
				cpu.For(n, func(from, to int) {
					if from <= failing && failing < to {
						memory.Get(impossibleWords)
					}
				})
			})
			return nil
		}
		for failing := range n + 1 {
			err := nested(failing)
			if _, refused := errors.AsType[*memory.ExhaustedError](err); refused != (failing < n) {
				t.Errorf("%d workers, index %d: %v", workers, failing, err)
			}
		}
	}
}
