package capacity

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/prover/definition"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/prover/usercircuit/shapetest"
	"rpp-node/scheduler"
)

// circuitOf describes the attached jobs of a design.
func circuitOf(t *testing.T, d shapetest.Design) Circuit {
	_, job, err := registered.PrepareAttached(d.System(t), "test", definition.EncodeStatement(d.Statement()), [32]byte{})
	if err != nil {
		t.Fatal(err)
	}
	return Circuit{
		Key: "registered/koalabear/" + d.Hash.String(), Cells: job.Cost.Cells, MemoryBytes: uint64(job.Cost.PeakBytes),
		FrugalBytes: uint64(job.FrugalBytes), TraceBytes: job.WitnessBytes, SplitProfile: SplitProfileOf(job.Split), Attached: true,
	}
}

// slowKind takes 100 s for a whole proof.
func slowKind(name, more string) string {
	return fmt.Sprintf("[[kind]]\nname = %q\ntime.registered.fixed = '100s'\n%s\n", name, strings.ReplaceAll(more, "; ", "\n"))
}

// memoryFor is the line of a kind that holds so many blocks of the circuit.
func memoryFor(c Circuit, blocks uint64) string {
	return fmt.Sprintf("memory = '%dKiB'", (c.SplitProfile.BaseBytes+blocks*c.SplitProfile.BlockBytes)>>10+1)
}

func circuitQuestion(c Circuit, kinds string, link float64) Question {
	q := question(&load.Recording{}, kinds)
	q.Circuit, q.Link, q.WorkerLink = &c, c.Link, link
	return q
}

// isOpenProof reports whether the latency after the feed is that of a whole proof, plus the small cost of staying open to helpers.
func isOpenProof(p OneProof, whole float64) bool {
	computing := p.Latency - p.Network
	return computing > whole && computing < 1.02*whole
}

func TestLeastWorkers(t *testing.T) {
	for target, d := range map[float64]shapetest.Design{36e3: shapetest.A, 57e3: shapetest.B} {
		c := circuitOf(t, d)
		s := must(Size(circuitQuestion(c, slowKind("x", ""), 10e9), target))
		points := s.Kinds[0].Points
		if s.Wanted["x"] != 4 || len(points) != 16 || !isOpenProof(points[0], 100e3) || points[0].MemoryBytes != c.MemoryBytes || points[2].Meets {
			t.Errorf("%v: %+v", d, s)
		}
		for i, p := range points[2:] { // Two workers may not repay the transfers.
			if p.Used < 2 || p.Used > p.Workers || p.Latency > points[i+1].Latency || p.MemoryBytes >= c.MemoryBytes || p.Network == 0 {
				t.Errorf("%v: %+v follows %+v", d, p, points[i+1])
			}
		}
	}
}

func TestRecordedRelayTimeDecidesTheGroup(t *testing.T) {
	c := circuitOf(t, shapetest.B)
	onFour := func(relayTime float64) OneProof {
		d := load.Device{Name: "w/0", Kernels: "cpu", Threads: 1, MemoryBytes: 64 << 30, Splits: true}
		q := circuitQuestion(c, "[[kind]]\nname = 'x'\nlike = 'w'\ntime.registered.fixed = '10s'\n", 10e9)
		q.Rates = &load.Recording{Fleets: []load.Fleet{{Limits: load.LimitsOf(scheduler.DefaultConfig()), Devices: []load.Device{d.WithRelayTime(relayTime)}}}}
		return must(Size(q, 1)).Kinds[0].Points[3]
	}
	cheap, unknown, dear := onFour(1.5), onFour(0), onFour(100)
	if cheap.Used != 4 || cheap.Network >= unknown.Network || dear.Used != 1 {
		t.Errorf("got %+v with cheap transfers, %+v without a measurement, and %+v with expensive transfers", cheap, unknown, dear)
	}
}

func TestObstacles(t *testing.T) {
	a := circuitOf(t, shapetest.A)
	small, divisible, slowCaller := a, a, a
	small.Cells, slowCaller.Link = 1000, 10e6
	divisible.SplitProfile.Blocks, divisible.SplitProfile.Repeated = 32, 0
	for _, c := range []struct {
		circuit       Circuit
		kind          string
		link, seconds float64
		want          Obstacle
	}{
		{a, "max = 3", 10e9, 36, KindMax},
		{a, "splits = false", 10e9, 36, NoSplits},
		{small, "", 10e9, 36, StaysWhole},
		{a, "[limits]; split_max = 2", 10e9, 36, SplitMax},
		{a, memoryFor(a, 0), 10e9, 1000, Memory},
		{a, "", 10e6, 36, Network},
		{slowCaller, "", 10e9, 36, Network},
		{a, "", 10e9, 1, RepeatedWork},
		{divisible, "", 10e9, 5, LargestGroup},
	} {
		s := must(Size(circuitQuestion(c.circuit, slowKind("x", c.kind), c.link), 1000*c.seconds))
		if k := s.Kinds[0]; s.Wanted != nil || k.Least != 0 || k.Obstacle != c.want {
			t.Errorf("want %s: %+v", c.want, k)
		}
	}
}

func TestJobFitsOnlyAGroup(t *testing.T) {
	c := circuitOf(t, shapetest.A)
	c.FrugalBytes = c.MemoryBytes
	q := circuitQuestion(c, slowKind("x", memoryFor(c, 2)), 10e9)
	s := must(Size(q, 1e6))
	if p := s.Kinds[0].Points; s.Wanted["x"] != 8 || p[6].Used != 0 || p[7].MemoryBytes > uint64(q.Fleet.Kinds[0].Memory) {
		t.Errorf("%+v", s)
	}
}

func TestFrugalProofIsSizedAndSimulated(t *testing.T) {
	c := circuitOf(t, shapetest.A)
	record := registered.Record{WitnessBytes: c.TraceBytes, MemoryBytes: int64(c.FrugalBytes), BaseBytes: int64(c.SplitProfile.BaseBytes)}
	c.Plans = jobplan.SchedulerPlans(registered.Plans(shapetest.A.System(t), shapetest.A.Statement().LogHeights, record))
	q := circuitQuestion(c, slowKind("x", memoryFor(c, 5)), 10e9)
	p := must(Size(q, 100e3)).Kinds[0].Points
	if !p[0].Frugal || !isOpenProof(p[0], 130e3) || !p[2].Frugal || p[2].Used != 3 || !p[2].Meets || p[3].Frugal {
		t.Errorf("%+v", p)
	}
	q.Load = must(q.Circuit.AddTo(nil, "1/h", time.Hour, 1))
	s := must(newStudy(t.Context(), q))
	for _, want := range p[:4] {
		got := s.runs([]int{want.Workers}, ofService, 1)[0].classes[all]
		near(t, fmt.Sprintf("the latency on %d workers", want.Workers), got.P95, want.Latency, 0.15)
	}
}

func TestCheapestKindMakesTheProof(t *testing.T) {
	fast := "[[kind]]\nname = 'fast'\ntime.registered.fixed = '10s'\n"
	c := circuitOf(t, shapetest.A)
	for kinds, want := range map[string]Devices{
		slowKind("slow", "") + fast:                        {"fast": 1},
		slowKind("slow", "price = 1") + fast + "price = 5": {"slow": 4},
	} {
		if got := must(Size(circuitQuestion(c, kinds, 10e9), 36e3)).Wanted; !reflect.DeepEqual(got, want) {
			t.Errorf("%v, want %v", got, want)
		}
	}
}

func TestSizingStatesTheSmallestGroup(t *testing.T) {
	c := circuitOf(t, shapetest.A)
	c.FrugalBytes = c.MemoryBytes
	k := must(Size(circuitQuestion(c, slowKind("x", memoryFor(c, 2)), 10e9), 1e6)).Kinds[0]
	if k.Needed != c.SplitProfile.Blocks/2 || k.Needed != k.Least || k.Lack != "" {
		t.Errorf("%d workers are needed and %d meet any target, for %d blocks: %s", k.Needed, k.Least, c.SplitProfile.Blocks, k.Lack)
	}
	k = must(Size(circuitQuestion(c, slowKind("x", memoryFor(c, 2)+"; [limits]; split_max = 2"), 10e9), 1e6)).Kinds[0]
	if k.Needed != 0 || k.Obstacle != SplitMax || !strings.Contains(k.Lack, "split_max is 2") {
		t.Errorf("with a limit of two workers: %d are needed, %s: %s", k.Needed, k.Obstacle, k.Lack)
	}
}
