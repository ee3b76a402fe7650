//width:31

package poseidon2

import (
	"math"
	"sync/atomic"
	"time"

	"rpp-node/prover/platform/kernels"
)

var clock atomic.Pointer[func() time.Time]

// UseClock lets the process measure which kind of AVX-512 kernel is faster. A program calls it once, at its start. Without
// a clock, a CPU with IFMA uses integers, and other CPUs use floating point.
func UseClock(now func() time.Time) { clock.Store(&now) }

// A choice finds the faster arithmetic for one permutation. It is safe for concurrent use.
type choice struct {
	work     atomic.Int64 // the permutations before the measurement
	measured atomic.Uint32
}

const (
	// measureAfter permutations take at least 20 times as long as the measurement. A short-lived process never gets there.
	measureAfter = 1 << 18
	// trials is the number of times that the measurement runs each arithmetic.
	trials = 16
)

// pick returns the arithmetic for some permutations. It is the likelier winner at first. The one call that passes
// measureAfter permutations runs measure, and other calls do not wait for it.
func (c *choice) pick(permutations int, trial func(kernels.Arithmetic)) kernels.Arithmetic {
	if a := c.known(); a != kernels.Fastest {
		return a
	}
	work := c.work.Add(int64(permutations))
	if work >= measureAfter && work-int64(permutations) < measureAfter {
		return c.measure(trial)
	}
	return likelier()
}

// measure returns the forced arithmetic, or else the arithmetic with the shortest run of trial. It measures only
// once. A trial should take some tens of microseconds, so that most trials are not interrupted.
func (c *choice) measure(trial func(kernels.Arithmetic)) kernels.Arithmetic {
	if c.known() == kernels.Fastest {
		c.measured.CompareAndSwap(uint32(kernels.Fastest), uint32(race(trial)))
	}
	return c.known()
}

func (c *choice) known() kernels.Arithmetic {
	if kernels.Forced() != kernels.Fastest {
		return kernels.Forced()
	}
	return kernels.Arithmetic(c.measured.Load())
}

func likelier() kernels.Arithmetic {
	if ifma() {
		return kernels.Integer
	}
	return kernels.Float
}

func race(trial func(kernels.Arithmetic)) kernels.Arithmetic {
	winner, now := likelier(), clock.Load()
	if now == nil {
		return winner
	}
	least := [...]time.Duration{kernels.Integer: math.MaxInt64, kernels.Float: math.MaxInt64}
	both := [...]kernels.Arithmetic{kernels.Integer, kernels.Float}
	for range trials {
		for _, a := range both {
			start := (*now)()
			trial(a)
			least[a] = min(least[a], (*now)().Sub(start))
		}
	}
	for _, a := range both {
		if least[a] < least[winner] {
			winner = a
		}
	}
	return winner
}
