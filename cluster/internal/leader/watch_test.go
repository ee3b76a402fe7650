package leader_test

import (
	"context"
	"fmt"
	"log/slog"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
)

func TestWatcherWakesOnlyWhenItsJobChanges(t *testing.T) {
	within(t, func(t *testing.T, l *lab) {
		l.submit("a")
		time.Sleep(2 * time.Minute) // The job gets its lasting reason for waiting.
		changed, stop := l.leader.Watch(job)
		defer stop()
		hasWoken := func() bool {
			synctest.Wait()
			woken := len(changed) > 0
			if woken {
				<-changed
			}
			if _, _, err := l.leader.Job(t.Context(), job); err != nil {
				t.Fatal(err)
			}
			return woken
		}
		hasWoken()
		time.Sleep(time.Minute)
		if hasWoken() {
			t.Error("the watcher has woken although nothing has changed")
		}
		l.do(&fsm.FreezeFamily{Family: variant.Family})
		time.Sleep(2 * time.Second)
		if !hasWoken() {
			t.Error("the watcher has not noticed that its job is held")
		}
		l.do(&fsm.UnfreezeFamily{Family: variant.Family})
		time.Sleep(2 * time.Second)
		hasWoken()
		w := l.join("w")
		defer w.leave()
		w.granted()
		if !hasWoken() {
			t.Error("a grant has not woken the watcher at once")
		}
	})
}

// BenchmarkBeginTerm measures how a new leader loads its queue, and the memory that it then keeps for each job.
func BenchmarkBeginTerm(b *testing.B) {
	for _, jobs := range []int{1_000, 100_000} {
		l := waitingJobs(b, jobs)
		b.Run(fmt.Sprint("jobs=", jobs), func(b *testing.B) {
			for b.Loop() {
				before := liveBytes(b)
				stop := l.beginTerm(b)
				b.ReportMetric((liveBytes(b)-before)/float64(jobs), "kept-B/job")
				stop()
			}
		})
	}
}

func liveBytes(b *testing.B) float64 {
	b.StopTimer()
	defer b.StartTimer()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}

func waitingJobs(b *testing.B, jobs int) *lab {
	l := &lab{leads: make(chan bool, 1), machine: fsm.NewMachine(cluster, func(err error) { b.Error(err) })}
	for i := range jobs {
		encoded, err := fsm.Encode(&fsm.SubmitJob{
			Header: fsm.Header{NowMS: time.Now().UnixMilli(), Actor: "test"}, Tenant: fmt.Sprint("tenant-", i%500), IdempotencyKey: fmt.Sprint(i),
			Statement: fsm.Statement{Spec: fmt.Append(nil, "spec ", i), VariantID: variant}, Demand: fsm.Demand{Cells: 1000, MemoryBytes: 1},
		})
		if err != nil {
			b.Fatal(err)
		}
		if r, _ := l.Apply(b.Context(), encoded); r.(fsm.Result).Err != nil {
			b.Fatal(r.(fsm.Result).Err)
		}
	}
	return l
}

// beginTerm returns when a new leader has all jobs, and has asked for their plans.
func (l *lab) beginTerm(b *testing.B) (stop func()) {
	plans := costmodel.RecordedPlans(1, costmodel.SplitProfile{})
	listed := make(chan struct{})
	l.leader = leader.New(leader.Config{
		Name: "v", Now: time.Now, Log: slog.New(slog.DiscardHandler), Raft: l, Machine: l.machine,
		Voters: l, Witnesses: l, Reference: l, Scheduler: scheduler.DefaultConfig(), Heartbeat: time.Second,
		ListPlans: func(context.Context, *fsm.Job) (costmodel.Plans, error) {
			close(listed)
			return plans, nil
		},
	})
	ctx, cancel := context.WithCancel(b.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		l.leader.Run(ctx)
	}()
	l.leads <- true
	<-listed
	if _, err := l.leader.View(ctx); err != nil {
		b.Fatal(err)
	}
	return func() {
		cancel()
		<-ended
		l.leader = nil
	}
}
