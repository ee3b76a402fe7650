package workerstate

import (
	"log/slog"
	"slices"
	"testing"
	"time"

	"rpp-node/prover/definition/spec"
)

// bench is a worker with one device of 100 bytes, and a clock that the test moves.
type bench struct {
	*State
	now time.Time
}

func newBench(t *testing.T, pauses bool) *bench {
	b := &bench{now: time.Unix(1, 0)}
	var err error
	b.State, err = New(Config{
		Devices: []Info{{Name: "w/0", MemoryBytes: 100, CanPause: pauses}}, Log: slog.New(slog.DiscardHandler), Now: func() time.Time { return b.now },
	})
	if err != nil {
		t.Fatal(err)
	}
	b.session = b.OpenSession()
	return b
}

func (b *bench) add(p *Part) *Part {
	p.Spec, p.Device, p.fence = new(spec.Spec), b.Devices[0], Fence{1, uint64(len(b.parts) + 1)}
	b.parts[p.fence], p.Device.queue = p, append(p.Device.queue, p)
	return p
}

func (b *bench) begins(r Run) bool { return slices.Contains(b.Effects(), Effect(r)) }

func TestPauseStopsTheClockOfAPart(t *testing.T) {
	b := newBench(t, true)
	host := b.add(&Part{fetched: true, peakBytes: 60})
	b.Effects()
	b.now = b.now.Add(3 * time.Second)
	preemptor := b.add(&Part{fetched: true, peakBytes: 40, preempts: true})
	if !b.begins(Run{Part: preemptor, PausedPart: host}) {
		t.Fatal("the preemptor does not begin")
	}
	b.now = b.now.Add(time.Minute)
	b.session.QueueHeartbeat(b.now)
	if d := b.session.Next().GetHeartbeat().Devices[0]; FenceOf(d.Running) != host.fence || d.RunningMs != 3000 || len(d.Waiting) != 1 {
		t.Errorf("the heartbeat during the pause says %v", d)
	}
	b.RunDone(preemptor, &Result{}, nil)
	b.now = b.now.Add(2 * time.Second)
	b.RunDone(host, &Result{}, nil)
	if host.report.WallMs != 5000 || preemptor.report.WallMs != 60_000 {
		t.Errorf("the paused part ran for %v ms, and the preemptor for %v ms", host.report.WallMs, preemptor.report.WallMs)
	}
}

func TestPreemptorOutlastsACancelledPart(t *testing.T) {
	b := newBench(t, true)
	host := b.add(&Part{fetched: true})
	b.Effects()
	preemptor, next := b.add(&Part{fetched: true, preempts: true}), b.add(&Part{fetched: true})
	b.Effects()
	b.abandon(host)
	if b.RunDone(host, &Result{}, nil); b.begins(Run{Part: next}) {
		t.Error("the next part begins beside the preemptor")
	}
	if b.RunDone(preemptor, &Result{}, nil); !b.begins(Run{Part: next}) {
		t.Error("the next part does not begin after the preemptor")
	}
}

func TestDeviceThatCannotPauseKeepsItsPart(t *testing.T) {
	for _, c := range []struct {
		pauses bool
		host   *Part
	}{{false, &Part{}}, {true, &Part{peakBytes: 61}}, {true, &Part{Alone: true}}} {
		b := newBench(t, c.pauses)
		b.FetchDone(b.add(c.host))
		b.Effects()
		if preemptor := b.add(&Part{fetched: true, peakBytes: 40, preempts: true}); b.begins(Run{Part: preemptor, PausedPart: c.host}) {
			t.Errorf("%+v is paused", c.host)
		}
	}
}

func TestPreemptorMustFitBesideResidentMemory(t *testing.T) {
	for resident, want := range map[int64]bool{60: true, 61: false} {
		b := newBench(t, true)
		host := b.add(&Part{fetched: true, peakBytes: 10})
		b.Effects()
		host.Device.ResidentBytes.Store(resident)
		if preemptor := b.add(&Part{fetched: true, peakBytes: 40, preempts: true}); b.begins(Run{Part: preemptor, PausedPart: host}) != want {
			t.Errorf("beside %d resident bytes, the preemptor begins: %v", resident, !want)
		}
	}
}

func TestLongPartWaitsForTheDownloadOfAShortPart(t *testing.T) {
	b := newBench(t, false)
	short, long := b.add(&Part{predictedTime: time.Second}), b.add(&Part{predictedTime: time.Hour, fetched: true})
	if b.begins(Run{Part: long}) {
		t.Error("the long part overtakes")
	}
	if b.FetchDone(short); !b.begins(Run{Part: short}) {
		t.Error("the short part does not begin")
	}
}
