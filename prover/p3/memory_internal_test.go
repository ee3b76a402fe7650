package p3

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// A container refuses no memory in advance, so only the limit keeps concurrent calls within it.
func TestConcurrentCallsShareTheMemoryLimit(t *testing.T) {
	for limit, want := range map[int64]time.Duration{0: time.Second, 2 << 20: 2 * time.Second, 1 << 20: 4 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			config, start := Config{MemoryLimit: limit}, time.Now()
			var calls sync.WaitGroup
			for range 4 {
				calls.Go(func() {
					err := config.withMemory(t.Context(), demand{mapped: 1 << 20}, func() error {
						time.Sleep(time.Second)
						return nil
					})
					if err != nil {
						t.Error(err)
					}
				})
			}
			calls.Wait()
			if took := time.Since(start); took != want {
				t.Errorf("with a limit of %d bytes, the calls took %v of virtual time, want %v", limit, took, want)
			}
		})
	}
}
