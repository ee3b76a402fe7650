//go:build linux

package process

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/platform/testenv/paired"
)

// waiting makes every proof last 0.85 to 1.15 s, by its job's name. Little of that is work, so it
// hardly matters what else the machine does.
var waiting = []patch{{
	"cluster/worker/device/serve.go", "usage := meter.end()",
	"time.Sleep(time.Until(meter.start.Add(time.Duration(850+300*int(spec.IDOf(t.Spec)[0])/255) * time.Millisecond)))\n\tusage := meter.end()",
}}

// Jobs come at random during episodes, so many that two devices are busy for two thirds of the time.
// After each a pause lets three devices finish, so that its p95 is an outcome of its own.
const (
	episodesCount = 20
	episodeJobs   = 24 // on average
	episodeLength = 18 * time.Second
	episodePause  = 2 * time.Second
	episodeEvery  = episodeLength + episodePause
	planTarget    = 2200 * time.Millisecond
)

// trial is a cluster with so many devices under that load.
type trial struct {
	*rig
	devices  int
	began    time.Time
	episodes [][]float64 // milliseconds from acceptance to release, as clients are told
}

func newTrial(t *testing.T, program string, devices int) *trial {
	r := &trial{devices: devices, rig: newRig(t, 1, &tally{}, options{program: program, workers: devices, adapt: func(_ string, c *config.Config) {
		c.Cluster.SecurityFloor, c.Log.Level, c.Advanced = 0, "warn", config.Default().Advanced
		c.Advanced.Election, c.Limits.QueueWait = config.Duration(3*time.Second), config.Duration(time.Hour)
	}})}
	r.validator("acme")
	for round := 0; !r.warm(); round++ {
		if round == 30 || t.Failed() {
			r.t.Fatalf("not every device has proved")
		}
		var jobs sync.WaitGroup
		for i := range 2 * devices {
			jobs.Go(func() { r.prove(witness(16, uint64(100*round+i))) })
		}
		jobs.Wait()
	}
	return r
}

// warm says whether every device has the key and has been timed, and status knows what another would bring.
func (r *trial) warm() bool {
	s, _ := r.clusterStatus()
	workers := s.GetCapacity().GetWorkers()
	return len(workers) == r.devices && !slices.ContainsFunc(workers, func(w *rppv1.WorkerCapacity) bool { return w.ProofsPerHour == 0 || w.AnotherPerHour == 0 })
}

func (r *trial) prove(witness []byte) (ms float64) {
	ctx, c := r.t.Context(), r.access("acme")
	var job *rppv1.Job
	var err error
	if r.await("a released job", func() bool {
		var resp *rppv1.SubmitResponse
		if resp, err = c.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: family, Profile: "fast", Hash: "keccak", Witness: witness}); err == nil {
			job, err = c.Watch(ctx, [32]byte(resp.Job.Id), func(*rppv1.Job) error { return nil })
		}
		return err == nil
	}) != nil || job.State != rppv1.JobState_JOB_STATE_RELEASED {
		r.t.Errorf("job %v: %v", job, err)
	}
	return float64(job.GetFinishedMs() - job.GetAcceptedMs())
}

// play has the same arrivals in every trial, but different jobs, so their durations vary at random between trials.
func (r *trial) play(episodes int, wait time.Duration) {
	r.began, r.episodes = time.Now().Add(wait), make([][]float64, episodes)
	random := rand.New(rand.NewPCG(1, 1))
	var jobs sync.WaitGroup
	var mu sync.Mutex
	for i := range episodes * episodeJobs {
		episode, body := random.IntN(episodes), witness(16, uint64(r.devices<<20+i))
		at := r.began.Add(time.Duration(episode)*episodeEvery + time.Duration(random.Int64N(int64(episodeLength))))
		jobs.Go(func() {
			time.Sleep(time.Until(at))
			ms := r.prove(body)
			mu.Lock()
			defer mu.Unlock()
			r.episodes[episode] = append(r.episodes[episode], ms)
		})
	}
	jobs.Wait()
}

func (r *trial) p95(from, to int) float64 {
	ms := slices.Sorted(slices.Values(slices.Concat(r.episodes[from:to]...)))
	return ms[int(math.Ceil(0.95*float64(len(ms))))-1]
}

// capacityAnswer is what the gate reads of any of the commands.
type capacityAnswer struct {
	Jobs    int
	Devices []struct{ Busy float64 }
	Wanted  map[string]int
	Cheaper struct{ Devices map[string]int } `json:"next_cheaper"`
	Fleet   struct {
		Assumed bool
		All     struct {
			P95 struct {
				Value   float64
				Service struct{ Low, High float64 }
			} `json:"p95_ms"`
		}
	}
}

// ask runs 'rpp-node capacity' about some episodes.
func (r *trial) ask(from, to int, args ...string) (a capacityAnswer) {
	at := func(episode int) string {
		return r.began.Add(time.Duration(episode) * episodeEvery).Format(time.RFC3339Nano)
	}
	out, err := r.nodes[0].do(slices.Concat([]string{"capacity"}, args, []string{"--as", r.people["operator"], "--since", at(from), "--until", at(to), "--json"})...)
	if err == nil {
		err = json.Unmarshal([]byte(out), &a)
	}
	if err != nil || a.Fleet.Assumed {
		r.t.Fatalf("want an answer by measured times: %v\n%s", err, out)
	}
	return a
}

// kinds writes a file of so many of the trial's devices.
func (r *trial) kinds(count int) string {
	name := filepath.Join(r.dir, "kinds.toml")
	text := fmt.Sprintf("[[kind]]\nname = 'slow'\nlike = '%s-1t'\nprice = 1\ncount = %d\n", device.NewCPU(1).Name(), count)
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		r.t.Fatal(err)
	}
	return name
}

// forecast has a cluster of three devices, and the recording of a cluster of two devices under the same load.
type forecast struct {
	two, three *trial
	episodes   int
	recording  string
}

// newForecast runs both clusters side by side, so that both meet the same machine.
func newForecast(t *testing.T, episodes int) *forecast {
	needSandbox(t)
	program, err := faultyProgram(t.TempDir(), waiting)
	if err != nil {
		t.Fatal(err)
	}
	f := &forecast{two: newTrial(t, program, 2), three: newTrial(t, program, 3), episodes: episodes}
	var both sync.WaitGroup
	both.Go(func() { f.two.play(episodes, 2*time.Second) })
	both.Go(func() { f.three.play(episodes, 4500*time.Millisecond) }) // not in step, or they would always want a core at once
	both.Wait()

	f.recording = filepath.Join(f.two.dir, "load.jsonl")
	begun := 1 + int(time.Since(f.two.began)/episodeEvery) // A slow machine accepts some jobs after their episode.
	if recorded := f.two.ask(0, max(episodes, begun), "record", "-o", f.recording).Jobs; recorded != episodes*episodeJobs {
		t.Errorf("%d of %d jobs were recorded", recorded, episodes*episodeJobs)
	}
	return f
}

// load is the utilisation of the two devices, without the pauses between episodes.
func (f *forecast) load() (load float64) {
	for _, d := range f.two.ask(0, f.episodes, "report", "--load", f.recording).Devices {
		load += d.Busy / 2 * float64(episodeEvery) / float64(episodeLength)
	}
	return load
}

func (f *forecast) simulate(devices, from, to int) capacityAnswer {
	return f.two.ask(from, to, "simulate", "--load", f.recording, "--rates", f.recording, "--fleet", f.two.kinds(devices))
}

// plan returns the number of devices that is planned from the first half of the episodes.
func (f *forecast) plan(target time.Duration) int {
	plan := f.two.ask(0, f.episodes/2, "plan", "--load", f.recording, "--prices", f.two.kinds(0), "--p95", target.String())
	chosen, cheaper := plan.Wanted["slow"], plan.Cheaper.Devices["slow"]
	if cheaper != chosen-1 {
		f.two.t.Errorf("the plan has %d devices, but its next cheaper fleet has %d", chosen, cheaper)
	}
	return chosen
}

// TestCapacityGate checks that the capacity commands work on the recording of a real cluster.
func TestCapacityGate(t *testing.T) {
	testenv.Gate(t, "gate-capacity")
	const episodes = 2
	f := newForecast(t, episodes)
	load, predicted := f.load(), f.simulate(3, 0, episodes).Fleet.All.P95.Value
	// Some fleet meets this target, however slow the machine was.
	target := max(planTarget, 3*time.Duration(slices.Max(slices.Concat(f.two.episodes...)))*time.Millisecond)
	fmt.Printf("capacity jobs=%d load=%.2f predicted_ms=%.0f plan=%d target_ms=%d\n", episodes*episodeJobs, load, predicted, f.plan(target), target.Milliseconds())
	if load == 0 || predicted < 850 {
		t.Error("want busy devices, and a forecast that is no faster than a device")
	}
}

// TestMeasureCapacity compares the predicted effect of a third device with its real effect.
func TestMeasureCapacity(t *testing.T) {
	paired.Only(t)
	for range paired.Count(t) {
		t.Run("forecast", func(t *testing.T) {
			const n = episodesCount
			f := newForecast(t, n)
			saidTwo, saidThree := f.simulate(2, 0, n).Fleet.All.P95.Value, f.simulate(3, 0, n).Fleet.All.P95.Value
			wasTwo, wasThree := f.two.p95(0, n), f.three.p95(0, n)
			held := 0
			for i := range n {
				// The arrivals are known, so the narrower interval must do: that of service times alone.
				said, was := f.simulate(3, i, i+1).Fleet.All.P95.Service, f.three.p95(i, i+1)
				if said.Low <= was && was <= said.High {
					held++
				}
			}
			paired.Record(t, "load", f.load())
			paired.Record(t, "change-error", math.Abs((saidTwo-saidThree)/(wasTwo-wasThree)-1))
			paired.Record(t, "ratio-error", math.Abs((saidThree/saidTwo)/(wasThree/wasTwo)-1))
			paired.Record(t, "held", float64(held)/n)
			paired.Record(t, "planned-devices", float64(f.plan(planTarget)))
			paired.Record(t, "two-over-target", f.two.p95(n/2, n)/float64(planTarget.Milliseconds()))
			paired.Record(t, "three-over-target", f.three.p95(n/2, n)/float64(planTarget.Milliseconds()))
		})
	}
}
