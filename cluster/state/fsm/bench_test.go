package fsm

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"testing"
	"time"
)

// crowd is a state with that many live jobs, of specs as large as those of real families.
func crowd(t testing.TB, jobs int) *lab {
	l := newLab()
	conf := l.s.Configuration()
	conf.JobsPerTenantMax = maxLiveJobs
	l.must(t, &Configure{Configuration: conf})
	for i := range jobs {
		l.must(t, large(i))
	}
	l.log = nil
	return l
}

func large(i int) *SubmitJob {
	c := submit(i, fmt.Sprint("tenant-", i%100), fmt.Sprint("block-", i))
	c.Spec = append(bytes.Repeat([]byte{'s'}, 500), fmt.Sprint(i)...)
	return c
}

func BenchmarkApplySubmit(b *testing.B) {
	l := newLab()
	conf := l.s.Configuration()
	conf.JobsPerTenantMax = maxLiveJobs
	l.must(b, &Configure{Configuration: conf})
	entries := make([][]byte, 10_000)
	for i := range entries {
		entries[i], _ = Encode(large(i))
	}
	m := follow(l)
	index := l.index
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		if i%len(entries) == 0 {
			m = follow(l)
			index = l.index
		}
		index++
		m.Apply(index, entries[i%len(entries)])
	}
}

func BenchmarkApplyRelease(b *testing.B) {
	l := newLab()
	l.must(b, submit(0, "a", "k"))
	c := release(0, d(50), 0, 1)
	b.ReportAllocs()
	for b.Loop() {
		s := *l.s
		s.jobs, s.jobIndex = map[JobID]*Job{}, newJobIndex()
		s.replaceJob(nil, l.s.jobs[job(0)].clone())
		if r := Apply(&s, l.index+1, c); r.Err != nil {
			b.Fatal(r.Err)
		}
	}
}

func BenchmarkFreeze100kJobs(b *testing.B) {
	l := crowd(b, 100_000)
	for b.Loop() {
		l.s.Snapshot()
	}
}

func BenchmarkWriteSnapshot100kJobs(b *testing.B) {
	l := crowd(b, 100_000)
	for b.Loop() {
		n, err := l.s.Snapshot().WriteTo(io.Discard)
		if err != nil {
			b.Fatal(err)
		}
		b.SetBytes(n)
	}
}

func BenchmarkReadSnapshot100kJobs(b *testing.B) {
	snapshot := snapshotOf(b, crowd(b, 100_000).s)
	b.SetBytes(int64(len(snapshot)))
	for b.Loop() {
		if _, err := ReadSnapshot(bytes.NewReader(snapshot)); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkLiveJobs100k(b *testing.B) {
	l := crowd(b, 100_000)
	for b.Loop() {
		l.s.LiveJobs()
	}
}

// BenchmarkApplyDuringSnapshot tells how long Apply takes, at most, while snapshots of
// 100,000 jobs are made and written.
func BenchmarkApplyDuringSnapshot(b *testing.B) {
	l := crowd(b, 100_000)
	m := &Machine{state: l.s, onFatal: func(err error) { b.Error(err) }, subscribers: map[JobID]map[*Subscriber]bool{}}
	entry, _ := Encode(&Expire{Header{NowMS: l.nowMS}})
	index := l.index
	var all []time.Duration
	apply := func() {
		index++
		start := time.Now()
		m.Apply(index, entry)
		all = append(all, time.Since(start))
	}
	for b.Loop() {
		start := time.Now()
		w, err := m.Snapshot()
		if err != nil {
			b.Fatal(err)
		}
		all = append(all, time.Since(start)) // Apply waits for it
		done := make(chan struct{})
		go func() {
			defer close(done)
			if _, err := w.WriteTo(io.Discard); err != nil {
				b.Error(err)
			}
		}()
		for writing := true; writing; {
			select {
			case <-done:
				writing = false
			default:
				apply()
				time.Sleep(100 * time.Microsecond)
			}
		}
	}
	slices.Sort(all)
	b.ReportMetric(float64(all[len(all)-1].Microseconds()), "stall-max-us")
	b.ReportMetric(float64(all[len(all)*99/100].Microseconds()), "apply-p99-us")
}

// BenchmarkExpire is the largest Expire: 4096 jobs out of 100,000.
func BenchmarkExpire(b *testing.B) {
	for b.Loop() {
		b.StopTimer()
		l := crowd(b, 100_000)
		for i := range maxJobsPerCommand {
			l.must(b, cancel(large(i).Tenant, large(i).IdempotencyKey))
		}
		l.nowMS += 2 * defaultRetention.Milliseconds()
		l.must(b, &Configure{Configuration: l.s.Configuration()}) // A leap of the clock needs two commands.
		b.StartTimer()
		if r := l.must(b, &Expire{}); r.Expired != maxJobsPerCommand {
			b.Fatal(r)
		}
	}
}

// BenchmarkCompact is the longest compaction of a timeline.
func BenchmarkCompact(b *testing.B) {
	l := crowd(b, 100_000)
	for b.Loop() {
		l.s.allJobs.staleCount = len(l.s.allJobs.entries)
		l.s.allJobs.trim()
	}
}

// BenchmarkDropCircuit is the longest removal of a circuit: its jobs are the newest of a full state.
func BenchmarkDropCircuit(b *testing.B) {
	for b.Loop() {
		b.StopTimer()
		l := circuitLab()
		l.finishJobs(b, 2, 0, MaxFinishedJobs-maxJobsPerCommand)
		l.finishJobs(b, 1, MaxFinishedJobs-maxJobsPerCommand, MaxFinishedJobs)
		b.StartTimer()
		if r := l.must(b, &DropCircuit{Tenant: "a", Fingerprint: circuitID(1)}); r.Partial || len(r.Events) <= maxJobsPerCommand {
			b.Fatalf("%d changes", len(r.Events))
		}
	}
}
