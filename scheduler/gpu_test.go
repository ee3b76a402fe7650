package scheduler

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// A sample of a GPU's proofs waits for a second worker, if there is one; the reference says who is wrong.
func TestSampledProofs(t *testing.T) {
	for _, c := range []struct {
		kind          string
		liar          bool
		others, every int
		proofs        int
	}{{"cuda:0", false, 1, 1, 2}, {"opencl:1", true, 1, 1, 2}, {"cuda:0", false, 0, 1, 1}, {"cuda:0", false, 1, 0, 1}, {"cuda:0", false, 1, 1000, 1}, {"cpu-avx2", false, 1, 1, 1}} {
		config := DefaultConfig()
		config.RepeatEvery = c.every
		w, job := newWorld(config), jobNumber(1)
		w.add("card", &modelDevice{rate: 8000, kind: c.kind, liar: c.liar})
		for range c.others {
			w.add("other", &modelDevice{rate: 1000})
		}
		w.submit(job)
		w.run(time.Minute, w.allDone)
		if j, n := w.jobs[job.ID], w.s.counters; !j.released || j.proofs != c.proofs || n.Rejections > 0 || w.s.quarantine.devices["card/0"] != c.liar {
			t.Errorf("%+v: %+v, %+v", c, j, n)
		}
	}
}

// A repeat that crashes costs the job nothing; the proof that has waited counts unless its GPU is quarantined by then.
func TestSampleThatIsNotRepeated(t *testing.T) {
	for _, quarantined := range []bool{false, true} {
		f := newFleet(t, 2, func(c *Config, _ *WorkerJoined) { c.RepeatEvery = 1 })
		f.deviceByID["a/0"].kind = "cuda:0"
		repeat := f.step(reportOf(f.step(cuttable(1, State, 1000))[0], Proved))[0]
		if quarantined {
			f.step(DeviceQuarantined{"a/0"})
		}
		f.step(reportOf(repeat, Crashed))
		f.at = f.at.Add(time.Second)
		f.step(Tick{})
		if j := f.jobs[JobID{1}]; j.blame.attempts > 0 || (j.state == JobAssembled) == quarantined {
			t.Errorf("quarantined %v: %s after %d attempts: %s", quarantined, j.state, j.blame.attempts, j.decision)
		}
	}
}

func TestSampleMovesToALaterProofWhileOtherWorkersHaveLongParts(t *testing.T) {
	for _, every := range []int{1, 2} {
		f := newFleet(t, 2, func(c *Config, _ *WorkerJoined) { c.RepeatEvery, c.SplitMax = every, 1 })
		long := f.step(cuttable(1, State, 1e9))[0]
		f.deviceByID["b/0"].kind = "cuda:0"
		waits := func(id byte) bool {
			f.step(reportOf(f.step(cuttable(id, State, 1000))[0], Proved))
			return f.jobs[JobID{id}].isSampleCheck()
		}
		if got := waits(2); got != (every == 1) {
			t.Fatalf("one sample in %d: the proof waits for the long part: %v", every, got)
		}
		if every == 1 {
			continue
		}
		next := f.step(cuttable(3, State, 1000))[0]
		f.step(reportOf(long, Proved))
		if repeat := f.step(reportOf(next, Proved)); len(repeat) != 1 || repeat[0].Job != next.Job || repeat[0].Worker != long.Worker {
			t.Errorf("the GPU's next proof is not repeated: %+v", repeat)
		}
		if waits(5) {
			t.Error("the sample is taken twice")
		}
	}
}

func TestOnlyOneSampleIsPutOff(t *testing.T) {
	f := newFleet(t, 2, func(c *Config, _ *WorkerJoined) { c.RepeatEvery, c.SplitMax = 2, 1 })
	f.step(cuttable(1, State, 1e9))
	f.deviceByID["b/0"].kind = "cuda:0"
	for id := byte(2); id <= 4; id++ {
		f.step(reportOf(f.step(cuttable(id, State, 1000))[0], Proved))
		if waits := f.jobs[JobID{id}].isSampleCheck(); waits != (id == 4) {
			t.Errorf("job %d waits for a sample: %v", id, waits)
		}
	}
}

func TestWorkerAccusesItsDevice(t *testing.T) {
	f := newFleet(t, 2, nil)
	r := reportOf(f.step(cuttable(1, Transaction, 1000))[0], Unavailable)
	r.Wrong, r.Worker = true, "b"
	if f.step(r); len(f.quarantine.devices) > 0 {
		t.Fatal("by another worker's word")
	}
	r.Worker = "a"
	if next := f.step(r); len(next) != 1 || next[0].Device != "b/0" || !f.quarantine.devices["a/0"] {
		t.Errorf("granted %+v, in quarantine %v", next, f.quarantine.devices)
	}
}

// ideal is the least time in which a fast device and two slow ones can do so many jobs of three families.
func ideal(count [3]int, slow, gain [3]float64) float64 {
	var best func(family int, a, b, c float64) float64
	best = func(k int, a, b, c float64) float64 {
		if k == len(count) {
			return max(a, b, c)
		}
		least := math.Inf(1)
		for i := range count[k] + 1 {
			for j := range count[k] - i + 1 {
				least = min(least, best(k+1, a+float64(i)*slow[k], b+float64(j)*slow[k], c+float64(count[k]-i-j)*slow[k]/gain[k]))
			}
		}
		return least
	}
	return best(0, 0, 0, 0)
}

// overIdeal is what ten jobs of each of three families take, in a drawn order, over the ideal. They wait when the
// devices begin, or come one by one to devices that are idle.
func overIdeal(seconds, gain [3]float64, oneByOne bool, seed uint64) float64 {
	c := DefaultConfig()
	c.TrustClaims = true
	w, classes := newWorld(c), [3]Class{State, Consensus, Pruning}
	fast := &modelDevice{rate: 1000, byKey: map[string]float64{}}
	for k, class := range classes {
		fast.byKey[class.String()] = 1000 * gain[k]
	}
	w.add("fast", fast)
	w.add("a", &modelDevice{rate: 1000})
	w.add("b", &modelDevice{rate: 1000})
	if oneByOne {
		w.run(c.HoldOff, nil)
	}
	for _, i := range rand.New(rand.NewPCG(seed, 0)).Perm(30) {
		j := jobNumber(i)
		j.RateKey, j.Cells, j.Class = classes[i%3].String(), uint64(1000*seconds[i%3]), classes[i%3]
		w.submit(j)
	}
	w.run(time.Hour, w.allDone)
	return (w.now.Sub(start) - c.HoldOff).Seconds() / ideal([3]int{10, 10, 10}, seconds, gain)
}

// A device that is eight times as fast, at all families or at one, beside two others.
func TestUnlikeDevices(t *testing.T) {
	for _, seconds := range [][3]float64{{3.4, 0.6, 0.1}, {4, 2, 1}, {9, 1.7, 0.35}} {
		for _, gain := range [][3]float64{{8, 8, 8}, {8, 1, 1}} {
			var over []float64
			for seed := range uint64(9) {
				over = append(over, overIdeal(seconds, gain, true, seed))
			}
			slices.Sort(over)
			// The ideal knows what is to come; a device that has begun the wrong job did not.
			waiting := overIdeal(seconds, gain, false, 0)
			t.Logf("%v s, %v times: %.3f of the ideal %.2f s; one by one %.3f, at worst %.3f", seconds, gain, waiting, ideal([3]int{10, 10, 10}, seconds, gain), over[4], over[8])
			if max(waiting, over[4]) > 1.03 {
				t.Fail()
			}
		}
	}
}

// A fast GPU gets most shards of a proof that a CPU has begun, unless its own CPU would load the witness too late.
func TestGPUJoinsTheProofOfACPU(t *testing.T) {
	for after, joins := range map[time.Duration]bool{time.Minute: true, 1160 * time.Second: false} {
		l := newLive(t, 1)
		l.step(lengthy(1, "t"))
		l.pass(after)
		gpu := Device{ID: "b/0", Kind: "cuda:0", Threads: 1, MemoryBytes: 2 << 30, Rates: map[string]float64{"": 2e8}}
		l.workers["b"] = &liveWorker{hello: WorkerJoined{Worker: "b", Devices: []Device{gpu}}}
		l.step(l.workers["b"].hello)
		if g := l.grants[len(l.grants)-1]; g.Joins != joins || joins && (g.Participants[1].Shards < 28 || g.Division.Accelerated) {
			t.Errorf("after %v: %+v", after, g)
		}
	}
}
