package poll

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestHolds(t *testing.T) {
	for after, want := range map[time.Duration]bool{0: true, 300 * time.Millisecond: true, time.Second: true, time.Second + 1: false} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			got := Holds(time.Second, func() bool { return time.Since(began) >= after })
			if took := time.Since(began); got != want || took > min(after+longestPause, time.Second) {
				t.Errorf("a condition that is true after %v: %t after %v", after, got, took)
			}
		})
	}
}

func TestRetryEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		began := time.Now()
		err := Retry(ctx, time.Hour, func() error { return io.EOF })
		if took := time.Since(began); !errors.Is(err, io.EOF) || took != time.Second {
			t.Errorf("%v after %v", err, took)
		}
	})
}
