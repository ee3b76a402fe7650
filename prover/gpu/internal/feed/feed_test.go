package feed

import (
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"rpp-node/prover/platform/span"
)

const ms = time.Millisecond

func TestCount(t *testing.T) {
	calls, err := Parse(`5 alloc 4096
6 up 1 2 100
7 await 2 1 1
8 launch 3 1 transform
9 launch 4 1 hash
10 down 5 1 30
11 wait 5
11 ran 3 4 1000 10 64 80 32
11 ran 4 1 2000 20 500 0 8
12 sync
`)
	if err != nil {
		t.Fatal(err)
	}
	want := Counts{Blocking: 3, Allocations: 1, Launches: 2, UpBytes: 100, DownBytes: 30, NTTBytes: 64 + 80/4 + 32}
	if got := Count(calls, map[string]bool{"transform": true}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	for _, trace := range []string{"1 launch 1 1 k\n", "1 ran 1 1 1 1 1 1 1\n", "1 up 1 1\n", "1 sync 1\n", "1 jump\n", "sync\n"} {
		if _, err := Parse(trace); err == nil {
			t.Errorf("%q is accepted", trace)
		}
	}
}

func TestScaled(t *testing.T) {
	proof := func(unit time.Duration) Proof {
		return Proof{
			Host:  span.Task{{Serial: 2 * unit, Loop: []span.Task{{{Serial: 3 * unit}}}}, {Serial: unit}},
			Ends:  []time.Duration{2 * unit, 6 * unit},
			Calls: []Call{{At: unit, Kind: "launch", Work: Work{Instructions: 1000}}},
		}
	}
	slow := proof(4 * ms)
	if got := slow.Scaled(0.25); !reflect.DeepEqual(got, proof(ms)) || !reflect.DeepEqual(slow, proof(4*ms)) {
		t.Errorf("a quarter of %+v is %+v", slow, got)
	}
}

// plain takes a millisecond for 1,000 instructions or bytes, and has no overheads.
var plain = GPUModel{Instructions: 1e6, ThreadInstructions: 1e3, MemoryBytes: 1e6, CopyBytes: 1e6}

func TestKernelTime(t *testing.T) {
	for w, want := range map[Work]time.Duration{
		{Instructions: 8000, Longest: 1, Loaded: 99000, Stored: 1000}: 8 * ms,
		{Instructions: 8000, Longest: 125}:                            125 * ms,
		{Instructions: 8000, Loaded: 16000, Stored: 16000}:            32 * ms,
	} {
		if got := plain.Time(Call{Work: w}); got.Round(time.Microsecond) != want {
			t.Errorf("%+v takes %v, want %v", w, got, want)
		}
	}
}

func TestSimulate(t *testing.T) {
	launch := func(at time.Duration) Call {
		return Call{At: at, Kind: "launch", ID: 3, Stream: 1, Work: Work{Instructions: 10_000}}
	}
	wait := func(at time.Duration) Call { return Call{At: at, Kind: "wait", Awaits: 3} }
	upload, await := Call{Kind: "up", ID: 1, Stream: 2, Bytes: 20_000}, Call{Kind: "await", ID: 2, Stream: 1, Awaits: 1}
	serial := func(d time.Duration, calls ...Call) Proof {
		return Proof{span.Task{{Serial: d}}, []time.Duration{d}, calls}
	}
	turns := func(take, give time.Duration) Proof {
		return serial(30*ms, Call{At: take, Kind: TakeTurn}, launch(30*ms), wait(30*ms), Call{At: give, Kind: GiveTurn})
	}
	loop := Proof{
		span.Task{{Loop: slices.Repeat([]span.Task{{{Serial: 10 * ms}}}, 8)}, {}},
		[]time.Duration{0, 80 * ms}, []Call{launch(80 * ms), wait(80 * ms)},
	}
	switching := plain
	switching.Switch = 10 * ms
	for _, c := range []struct {
		name             string
		proof            Proof
		gpu              GPUModel
		cores, processes int
		busy             float64
	}{
		{"host and card take turns", serial(30*ms, launch(30*ms), wait(30*ms)), plain, 8, 1, 0.25},
		{"a second proof fills gaps", serial(30*ms, launch(30*ms), wait(30*ms)), plain, 8, 2, 0.5},
		{"four proofs fill the card", serial(30*ms, launch(30*ms), wait(30*ms)), plain, 8, 4, 1},
		{"one core limits four proofs", serial(30*ms, launch(30*ms), wait(30*ms)), plain, 1, 4, 1. / 3},
		{"switching is idle time", serial(30*ms, launch(30*ms), wait(30*ms)), switching, 8, 4, 0.5},
		{"the host works during a kernel", serial(20*ms, launch(0), wait(20*ms)), plain, 8, 1, 0.5},
		{"a wait delays later work", serial(30*ms, launch(0), wait(0)), plain, 8, 1, 0.25},
		{"a kernel awaits its upload", serial(0, upload, await, launch(0), wait(0)), plain, 8, 1, 1. / 3},
		{"an upload overlaps a kernel", serial(0, upload, launch(0), wait(0)), plain, 8, 1, 0.5},
		{"uploads share one engine", serial(0, upload, await, launch(0), wait(0)), plain, 8, 4, 0.5},
		{"a turn is held during the host's work", turns(0, 30*ms), plain, 8, 4, 0.25},
		{"a turn around the kernel costs nothing", turns(30*ms, 30*ms), plain, 8, 4, 1},
		{"a loop on eight cores", loop, plain, 8, 1, 0.5},
		{"a loop on two cores", loop, plain, 2, 1, 0.2},
	} {
		if r := Simulate(c.proof, c.gpu, c.cores, c.processes); math.Abs(r.Busy-c.busy) > 0.01 || r.Kernels.Round(ms) != 10*ms {
			t.Errorf("%s: %+v, want a busy share of %.2f", c.name, r, c.busy)
		}
	}
}

// Each of four processes waits while the three others hold the turn for 10 ms each.
func TestTurnWait(t *testing.T) {
	calls := []Call{{Kind: TakeTurn}, {At: 10 * ms, Kind: GiveTurn}}
	if r := Simulate(Proof{span.Task{{Serial: 10 * ms}}, []time.Duration{10 * ms}, calls}, plain, 8, 4); r.TurnWait != 30*ms {
		t.Errorf("%+v, want a wait of 30 ms", r)
	}
}
