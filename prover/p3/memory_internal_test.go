package p3

import (
	"context"
	"errors"
	"runtime"
	"testing"
	"time"
)

var oneMebibyte = demand{mapped: 1 << 20}

// startCall begins a call of 1 MiB, and returns the function that ends it.
func startCall(t *testing.T, limit int64) (end func()) {
	t.Helper()
	if err := reserve(t.Context(), oneMebibyte, limit); err != nil {
		t.Fatal(err)
	}
	return func() { unreserve(oneMebibyte, limit) }
}

// emptyCall makes a call of 1 MiB that does no work.
func emptyCall(ctx context.Context, limit int64) error {
	config := Config{MemoryLimit: limit}
	return config.withMemory(ctx, oneMebibyte, func() error { return nil })
}

func mustWait(t *testing.T, limit int64) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if err := emptyCall(ctx, limit); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want a call that waits until its context ends", err)
	}
}

// A container refuses no memory in advance, so only the limit keeps concurrent calls within it.
func TestConcurrentCallsShareTheMemoryLimit(t *testing.T) {
	const limit = 2 << 20
	defer startCall(t, limit)()
	config := Config{MemoryLimit: limit}
	err := config.withMemory(t.Context(), oneMebibyte, func() error {
		mustWait(t, limit)
		return emptyCall(t.Context(), 0)
	})
	if err != nil {
		t.Errorf("a second call, and a third without a limit: %v", err)
	}
	if err := emptyCall(t.Context(), limit); err != nil {
		t.Errorf("after a call has ended: %v", err)
	}
}

func TestCallThatWaitsForMemoryIsNotOvertaken(t *testing.T) {
	endFirst := startCall(t, 0)
	limited := make(chan error, 1)
	go func() { limited <- emptyCall(t.Context(), 1<<20) }()
	for len(turn) == 0 && len(limited) == 0 {
		runtime.Gosched()
	}
	mustWait(t, 0)
	endFirst()
	if err := <-limited; err != nil {
		t.Error(err)
	}
}

func TestCallThatCanNeverFitDoesNotWait(t *testing.T) {
	defer startCall(t, 0)()
	if wait, err := tryReserve(demand{mapped: 1 << 60}, 0); wait || err == nil {
		t.Errorf("got wait=%t and %v, want a refusal", wait, err)
	}
}
