package poll

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"
)

// DefaultLimit is long enough for a condition that needs a few seconds on an idle machine.
const DefaultLimit = 2 * time.Minute

const (
	firstPause   = time.Millisecond
	longestPause = 50 * time.Millisecond
)

// Retry calls try until it returns nil, the limit has passed or ctx is done. If try never
// succeeds, the result wraps its last error.
func Retry(ctx context.Context, limit time.Duration, try func() error) error {
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		last := ctx.Err() != nil
		err := try()
		if err == nil {
			return nil
		}
		if last {
			return fmt.Errorf("gave up after %v: %w", time.Since(began).Round(time.Millisecond), err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

var errFalse = errors.New("the condition is false")

// Holds reports whether the condition becomes true within the limit.
func Holds(limit time.Duration, condition func() bool) bool {
	return Retry(context.Background(), limit, func() error {
		if !condition() {
			return errFalse
		}
		return nil
	}) == nil
}

// Until is Retry, but it ends the test if try never succeeds.
func Until(ctx context.Context, tb testing.TB, what string, limit time.Duration, try func() error) {
	tb.Helper()
	if err := Retry(ctx, limit, try); err != nil {
		tb.Fatalf("waiting for %q: %v", what, err)
	}
}

// True ends the test unless the condition becomes true within DefaultLimit.
func True(tb testing.TB, what string, condition func() bool) {
	tb.Helper()
	if !Holds(DefaultLimit, condition) {
		tb.Fatalf("waiting for %q: gave up after %v", what, DefaultLimit)
	}
}
