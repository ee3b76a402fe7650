package child

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/worker/device"
	"rpp-node/prover/platform/testenv"
)

func TestWatchdogCountsIdleTimeAndCPUTime(t *testing.T) {
	const limit = 10 * time.Second
	for name, c := range map[string]struct {
		cpu  func(wall time.Duration) time.Duration
		want time.Duration
	}{
		"stopped":                     {func(time.Duration) time.Duration { return 0 }, limit},
		"blocked, with a few wakeups": {func(wall time.Duration) time.Duration { return wall / 5000 }, limit},
		"hangs after a second":        {func(wall time.Duration) time.Duration { return min(wall, time.Second) }, time.Second + limit},
		"spins":                       {func(wall time.Duration) time.Duration { return wall }, limit},
		"spins on many cores":         {func(wall time.Duration) time.Duration { return 32 * wall }, limit},
		"gets a hundredth of a core":  {func(wall time.Duration) time.Duration { return wall / 100 }, 100 * limit},
		"runs after each long pause": {
			func(wall time.Duration) time.Duration { return wall / (9 * time.Second) * 100 * time.Millisecond }, 90 * limit,
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			a, began := watchdog{name: "the work", initialLimit: limit}, time.Now()
			ctx, cancel := a.watch(t.Context(), func() time.Duration { return c.cpu(time.Since(began)) }, cpuIdleFraction)
			defer cancel()
			<-ctx.Done()
			if took, err := time.Since(began), watchdogError(ctx); took != c.want || err == nil || !strings.Contains(err.Error(), "10s for the work") {
				t.Errorf("%s: %v after %v, want an expiry after %v", name, err, took, c.want)
			}
		})
	}
}

func TestWatchdogLimitDoublesOnlyWhenItExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := watchdog{initialLimit: time.Second}
		idle := func() time.Duration { return 0 }
		for _, want := range []time.Duration{1, 2, 4, 8, 16, 32, 64, 64} {
			finished, cancel := a.watch(t.Context(), idle, cpuIdleFraction)
			cancel()
			began := time.Now()
			hung, cancel := a.watch(t.Context(), idle, cpuIdleFraction)
			<-hung.Done()
			cancel()
			if took := time.Since(began); took != want*time.Second || watchdogError(finished) != nil {
				t.Errorf("expired after %v, want %v; the finished work: %v", took, want*time.Second, watchdogError(finished))
			}
		}
	})
}

// startVariable tells a device's process how its start goes wrong.
const startVariable = "RPP_TEST_DEVICE_START"

func plantAtStart() {
	switch os.Getenv(startVariable) {
	case "slow":
		time.Sleep(500 * time.Millisecond)
	case "hang":
		time.Sleep(time.Hour)
	case "exit":
		os.Exit(1)
	}
}

func TestDeviceThatAlwaysStartsSlowly(t *testing.T) {
	testenv.Long(t)
	r := open(t, func(o *Options) { o.Env, o.startTimeout = append(o.Env, startVariable+"=slow"), 20*time.Millisecond })
	if !strings.Contains(r.log.String(), "the limit of 20ms for the start of a device has expired") {
		t.Errorf("the log does not name the limit:\n%s", r.log)
	}
	r.proves(t, small(t))
}

// cancelling is a log that calls cancel at its first line.
type cancelling struct{ cancel context.CancelFunc }

func (c cancelling) Write(b []byte) (int, error) {
	c.cancel()
	return len(b), nil
}

func TestOpenEndsWithAFailureOrItsContext(t *testing.T) {
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for how, c := range map[string]struct {
		limit time.Duration
		want  error
	}{"exit": {time.Hour, io.EOF}, "hang": {20 * time.Millisecond, context.Canceled}} {
		ctx, cancel := context.WithCancel(t.Context())
		_, err := Open(ctx, Options{
			Command: []string{exe}, Env: append(os.Environ(), serveVariable+"=1", startVariable+"="+how), Threads: 1, Now: time.Now,
			Log: slog.New(slog.NewTextHandler(cancelling{cancel}, &slog.HandlerOptions{Level: slog.LevelWarn})), startTimeout: c.limit,
		})
		cancel()
		if !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", how, err, c.want)
		}
	}
}

func TestCalibrationReplacesAProcessThatHangs(t *testing.T) {
	testenv.Long(t)
	r := open(t, func(o *Options) { o.calibrateTimeout = time.Second })
	hung := r.PID()
	if err := syscall.Kill(hung, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	// A working process refuses an unknown family at once, so its answer does not depend on the speed of the machine.
	_, err := r.Calibrate(t.Context(), "no-such-family")
	var failed *device.Error
	if !errors.As(err, &failed) || !strings.Contains(failed.Reason, "no-such-family") || r.PID() == hung {
		t.Errorf("process %d has answered %v; process %d hangs", r.PID(), err, hung)
	}
	if !strings.Contains(r.log.String(), "the limit of 1s for calibration has expired") {
		t.Errorf("the log does not name the limit:\n%s", r.log)
	}
}
