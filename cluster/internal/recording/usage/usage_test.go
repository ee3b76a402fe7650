package usage

import (
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/load"
	"rpp-node/scheduler"
	"rpp-node/store"
)

// rig is a recorder whose workers have two threads, and take a second for a job.
type rig struct {
	*Recorder
	now time.Time
}

func newRig(workers ...string) *rig {
	c, now := scheduler.DefaultConfig(), time.Unix(6000, 0)
	c.HoldOff, c.JoinGrace = 0, 0
	r := &rig{NewRecorder(scheduler.New(c, 1, now), c, now), now}
	for _, w := range workers {
		r.join(w)
	}
	return r
}

func (r *rig) after(ms time.Duration, e scheduler.Event) []scheduler.Action {
	r.now = r.now.Add(ms * time.Millisecond)
	return r.Step(r.now, e)
}

func (r *rig) join(w string) {
	r.after(0, scheduler.WorkerJoined{Worker: scheduler.WorkerID(w), Devices: []scheduler.Device{
		{ID: scheduler.DeviceID(w + "/0"), Kind: "cpu-avx2", Threads: 2, Rates: map[string]float64{"state": 1e6}},
	}})
}

func (r *rig) admit(id byte) scheduler.Verdict {
	return r.Admit(r.now, scheduler.AdmissionRequest{Spec: [32]byte{id}, RateKey: "state/x", Class: scheduler.State, Cells: 1e6})
}

func (r *rig) submit(id byte) scheduler.Grant {
	j := scheduler.Job{ID: [32]byte{id}, Spec: [32]byte{id}, RateKey: "state/x", Class: scheduler.State, Cells: 1e6, Accepted: r.now}
	return r.after(5, scheduler.JobAccepted{Job: j, Reservation: r.admit(id).Reservation})[0].(scheduler.Grant)
}

func (r *rig) prove(g scheduler.Grant, ms time.Duration) {
	r.after(ms+10, scheduler.Report{Worker: g.Worker, Device: g.Device, Job: g.Job, Fence: g.Fence, Outcome: scheduler.Proved, Wall: ms * time.Millisecond, CPU: 2 * time.Second})
	r.after(20, scheduler.JobFinished{ID: g.Job, Released: true})
}

func (r *rig) taken() (jobs []load.Job, fleets int) {
	for _, l := range r.Take(r.now, nil) {
		if l.Job != nil {
			jobs = append(jobs, *l.Job)
		} else {
			fleets++
		}
	}
	return jobs, fleets
}

func TestAJobHasOneLine(t *testing.T) {
	r := newRig()
	for range 3 {
		r.admit(1)
		r.admit(2)
		r.after(1000, scheduler.Tick{})
	}
	r.join("a")
	r.prove(r.submit(1), 1000)
	r.after(120_000, scheduler.Tick{})
	refused := load.Job{AtMS: 6e6, Key: "state/x", Class: "state", Cells: 1e6, Outcome: load.Refused}
	released := refused
	released.Outcome, released.Retried, released.Latency, released.Commit, released.Release = load.Released, 3000, 1035, 5, 20
	released.Attempts = []load.Attempt{{Device: "a/0", Outcome: load.Proved, Wall: 1000, Share: 1, Transit: 10}}
	if jobs, fleets := r.taken(); !reflect.DeepEqual(jobs, []load.Job{released, refused}) || fleets != 1 {
		t.Errorf("%+v, %d fleets", jobs, fleets)
	}
	if lines := r.Take(r.now, nil); len(lines) > 0 {
		t.Errorf("%d lines when nothing has happened", len(lines))
	}
}

func TestNothingStaysOfWhatIsLost(t *testing.T) {
	r := newRig("a", "b")
	g := r.submit(1)
	r.after(300, scheduler.WorkerLost{Worker: "a", Dead: true})
	r.after(200, scheduler.JobCancelled{ID: g.Job})
	r.after(3600_000, scheduler.Tick{})
	want := []load.Attempt{{Device: "a/0", Outcome: load.Failed, Wall: 300}, {Device: "b/0", Outcome: load.Revoked, Wall: 200}}
	if jobs, _ := r.taken(); !reflect.DeepEqual(jobs[0].Attempts, want) {
		t.Errorf("%+v", jobs)
	}
	if len(r.arrivals)+len(r.jobs)+len(r.leases)+len(r.pending)+len(r.recent.total(r.now)) > 0 || len(r.devices) != 1 {
		t.Errorf("%+v", r.Recorder)
	}
}

// Two workers on the same cores make what one does, whether they were timed alone or side by side.
func TestSharedCores(t *testing.T) {
	for name, c := range map[string]struct {
		machine      string
		ofA, ofB     byte
		ms           time.Duration
		rate, hourly float64
	}{
		"two machines":       {"n", 0b11, 0b11, 1000, 1e6, 7200},
		"other cores":        {"m", 0b11, 0b1100, 1000, 1e6, 7200},
		"cores for both":     {"m", 0b1111, 0b1111, 1000, 1e6, 7200},
		"timed alone":        {"m", 0b11, 0b11, 1000, 5e5, 3600},
		"timed side by side": {"m", 0b11, 0b11, 2000, 5e5, 3600},
	} {
		r := newRig("a", "b")
		r.prove(r.submit(1), c.ms)
		s := &rppv1.StatusResponse{Members: []*rppv1.Member{
			{Name: "a", Machine: &rppv1.Machine{Id: "m", Cores: []byte{c.ofA}}}, {Name: "b", Machine: &rppv1.Machine{Id: c.machine, Cores: []byte{c.ofB}}},
		}}
		for i, d := range r.View().Devices {
			s.Members[i].Devices = []*rppv1.Device{{Name: string(d.ID), Rates: d.Rates}}
		}
		r.Describe(r.began.Add(10*time.Second), s)
		for what, v := range map[string][2]float64{
			"rate": {s.Members[0].Devices[0].SustainedRates["state/x"], c.rate}, "calibration": {s.Members[1].Devices[0].SustainedRates["state"], c.rate},
			"most": {s.Capacity.MostPerHour, c.hourly}, "another": {s.Capacity.Workers[1].AnotherPerHour, 3600},
			"proofs": {s.Capacity.ProofsPerHour, 360}, "utilisation": {s.Capacity.Utilisation, float64(c.ms) / 20_000},
		} {
			if math.Abs(v[0]/v[1]-1) > 1e-6 {
				t.Errorf("%s: %s is %v, want %v", name, what, v[0], v[1])
			}
		}
	}
}

// Two slots that have taken turns say nothing about the throughput of both together.
func TestCapacityOfAGPUIsWhatItsSlotsHaveShown(t *testing.T) {
	for together, want := range map[bool]float64{false: 3600, true: 7200} {
		r := newRig()
		slot := scheduler.Device{ID: "a/0", Kind: "cuda:0", Rates: map[string]float64{"state": 1e6}}
		other := slot
		other.ID = "a/1"
		r.after(0, scheduler.WorkerJoined{Worker: "a", Devices: []scheduler.Device{slot, other}})
		grants := []scheduler.Grant{r.submit(1)}
		if together {
			grants = append(grants, r.submit(2))
		}
		r.now = r.now.Add(time.Second)
		for _, g := range grants {
			r.after(0, scheduler.Report{Worker: g.Worker, Device: g.Device, Job: g.Job, Fence: g.Fence, Outcome: scheduler.Proved, Wall: time.Second})
			r.after(0, scheduler.JobFinished{ID: g.Job, Released: true})
		}
		s := &rppv1.StatusResponse{Members: []*rppv1.Member{{Name: "a"}}}
		for _, d := range r.View().Devices {
			s.Members[0].Devices = append(s.Members[0].Devices, &rppv1.Device{Name: string(d.ID), Rates: d.Rates})
		}
		if r.Describe(r.now, s); math.Abs(s.Capacity.MostPerHour/want-1) > 0.01 {
			t.Errorf("together %v: at most %v proofs an hour, want %v", together, s.Capacity.MostPerHour, want)
		}
	}
}

func TestStore(t *testing.T) {
	must := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	db, err := store.Open(store.Options{Dir: t.TempDir(), CacheBytes: 1 << 20, MemTableBytes: 1 << 18})
	must(err)
	defer db.Close()
	s, damage := Store{db}, db.NewBatch()
	var lines []load.Line
	for _, at := range []int64{9, 5, 5, 5, 1} {
		lines = append(lines, load.Line{Shed: &load.Shed{AtMS: at}})
	}
	must(s.Put(lines))
	damage.Set(append(keyAt(5), "0123456789"...), []byte("{\n"))
	must(damage.Commit(false))
	must(s.Expire(time.UnixMilli(2).Add(Kept)))
	var got string
	must(s.Read(0, 9, true, 1, func(lines []byte) error { got += string(lines); return nil }))
	if got != strings.Repeat(`{"shed":{"at_ms":5,"count":0}}`+"\n", 3) {
		t.Error(got)
	}
}

// Only one of two equal workers has timed a circuit, which is far slower than their calibration.
func TestEqualWorkersAddEqualCapacity(t *testing.T) {
	r := newRig("a", "b")
	r.prove(r.submit(1), 1500)
	s := new(rppv1.StatusResponse)
	for _, d := range r.View().Devices {
		s.Members = append(s.Members, &rppv1.Member{Name: string(d.Worker), Devices: []*rppv1.Device{{Name: string(d.ID), Rates: d.Rates}}})
	}
	r.Describe(r.now, s)
	if w := s.Capacity.Workers; w[0].AnotherPerHour == 0 || w[0].AnotherPerHour != w[1].AnotherPerHour {
		t.Errorf("another worker would add %v or %v proofs an hour", w[0].AnotherPerHour, w[1].AnotherPerHour)
	}
}
