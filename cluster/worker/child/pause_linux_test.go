package child

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"rpp-node/cluster/test/poll"
)

func awaitStopped(t *testing.T, pid int64, stopped bool) {
	t.Helper()
	if err := poll.Retry(t.Context(), poll.DefaultLimit, func() error {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		if err == nil && bytes.Contains(stat, []byte(") T ")) != stopped {
			err = fmt.Errorf("the process is %s", stat)
		}
		return err
	}); err != nil {
		t.Error(err)
	}
}

// The paused task has a time limit that the pause alone exceeds.
func TestPausedTaskContinuesInItsProcess(t *testing.T) {
	const limit = 3 * time.Second
	j, r := small(t), open(t, nil)
	r.proves(t, j)
	pid, host, preemptor := r.pid.Load(), j.task, j.task
	host.TimeLimit, preemptor.Preempts = limit, true
	paused, preemptorDone := make(chan struct{}), make(chan struct{})
	runPreemptor := func() {
		defer close(preemptorDone)
		result, err := r.Run(t.Context(), &preemptor, func(stage string) {
			if stage == "" {
				awaitStopped(t, pid, true)
				close(paused)
				time.Sleep(limit)
			}
		})
		if err != nil || !bytes.Equal(result.ProofFile, j.file) {
			t.Errorf("the preemptor: %v", err)
		}
	}
	result, err := r.Run(t.Context(), &host, func(stage string) {
		if stage == "" {
			go runPreemptor()
			<-paused
			<-preemptorDone
		}
	})
	if err != nil || !bytes.Equal(result.ProofFile, j.file) || r.pid.Load() != pid {
		t.Fatalf("the paused task: %v", err)
	}
	if result.Paused < limit || result.Usage.Wall >= limit {
		t.Errorf("it was paused for %v, and ran for %v", result.Paused, result.Usage.Wall)
	}
	awaitStopped(t, pid, false)
}

func TestPausedTaskCanBeCancelled(t *testing.T) {
	j, r := small(t), open(t, func(o *Options) { o.stopTimeout = time.Hour })
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	pid, host, preemptor := r.pid.Load(), *endlessTask(t), j.task
	r.keep(t, &host)
	preemptor.Preempts = true
	ended := make(chan error)
	result, err := r.Run(t.Context(), &preemptor, func(stage string) {
		if stage != "" {
			return
		}
		awaitStopped(t, pid, true)
		go func() {
			_, err := r.Run(ctx, &host, func(string) { cancel() })
			ended <- err
		}()
		<-ctx.Done()
	})
	if err != nil || !bytes.Equal(result.ProofFile, j.file) {
		t.Errorf("the preemptor: %v", err)
	}
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("the paused task: %v", err)
	}
	r.wantProcess(t, int(pid))
}
