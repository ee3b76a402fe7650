package scheduler

import (
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/scheduler/costmodel"
)

// The job needs four workers. Each refusal names its own obstacle, and an accepted job waits for the same reason.
func TestNeedNamesTheObstacle(t *testing.T) {
	type change = func(*Config, *WorkerJoined)
	outbound := func(_ *Config, e *WorkerJoined) { e.OutboundOnly = e.Worker == "b" || e.Worker == "d" }
	for name, c := range map[string]struct {
		workers       int
		fleet         change
		job           func(*Job)
		tenantDevices int
		want          Obstacle
		needed, more  int
		reason        string
	}{
		"enough workers": {workers: 4, needed: 4},
		"three workers":  {workers: 3, want: TooFewWorkers, needed: 4, more: 1, reason: "a group of 4 devices, but there are too few workers: add 1 more worker of the present size"},
		"max-workers":    {workers: 8, job: func(j *Job) { j.DevicesMax = 3 }, want: MaxWorkers, reason: "--max-workers is 3"},
		"the tenant":     {workers: 4, tenantDevices: 2, want: TenantDevices, reason: "the tenant's limit on devices is 2"},
		"split_max":      {workers: 4, fleet: func(c *Config, _ *WorkerJoined) { c.SplitMax = 2 }, want: SplitMax, reason: "split_max is 2"},
		"two limits":     {workers: 4, job: func(j *Job) { j.DevicesMax = 3 }, tenantDevices: 2, want: MaxWorkers | TenantDevices, reason: "is 3, and the tenant's"},
		"a limit, and too few workers": {
			workers: 2, job: func(j *Job) { j.DevicesMax = 2 }, want: MaxWorkers | TooFewWorkers, reason: "raise --max-workers, and add 2 more workers",
		},
		"dialling out":  {workers: 4, fleet: outbound, want: OutboundOnly, needed: 4, more: 2, reason: "cannot connect to b, d, which"},
		"another build": {workers: 4, fleet: func(_ *Config, e *WorkerJoined) { e.Build = "x" }, want: OtherBuild, needed: 4, more: 3, reason: "the build of b, c, d differs"},
		"no splits":     {workers: 4, fleet: func(_ *Config, e *WorkerJoined) { e.NoSplits = e.Worker == "c" }, want: NoSplits, needed: 4, more: 1, reason: "not available on c:"},
		"workers that keep the witness": {
			workers: 4, fleet: func(_ *Config, e *WorkerJoined) { e.KeepsWitness = true }, job: func(j *Job) { j.InputBytes = 336 << 20 },
			want: TooFewWorkers, needed: 5, more: 1, reason: "a group of 5 devices",
		},
		"a feature": {workers: 4, job: func(j *Job) { j.Needs = 1 }, want: MissingFeature, reason: "lacks a feature"},
		"a level":   {workers: 4, job: func(j *Job) { j.Level = 9 }, want: OldVersion, reason: "lacks the job's circuit"},
		"memory": {
			workers: 4, fleet: func(_ *Config, e *WorkerJoined) { e.Devices[0].Threads = 8 }, job: func(j *Job) { j.SplitProfile.BaseBytes, j.SplitProfile.ThreadBytes = 2<<30, 10<<20 },
			want: TooLittleMemory, reason: "no device has the 8192 MiB that the job needs: add a worker with more memory, or have 16 workers with at least 2519 MiB each",
		},
	} {
		t.Run(name, func(t *testing.T) {
			f, job := newFleet(t, c.workers, c.fleet), heavy(1, "t")
			if c.job != nil {
				c.job(&job.Job)
			}
			f.step(TenantsChanged{Default: TenantLimits{Devices: c.tenantDevices}})
			n := f.Need(job.Job.AdmissionRequest())
			if n.Obstacles != c.want || n.Workers != c.needed || n.MoreWorkers != c.more || !strings.Contains(n.Reason, c.reason) {
				t.Fatalf("%+v", n)
			}
			f.at = f.at.Add(f.config.JoinGrace)
			v := f.Admit(f.at, job.Job.AdmissionRequest())
			if v.OK != (c.want == 0) || v.Reason != n.Reason || v.Oversized != (c.want != 0 && c.want&workerFaults == 0) {
				t.Errorf("the verdict is %+v", v)
			}
			if c.want == 0 {
				return
			}
			grants := f.step(job)
			if waiting, _ := f.Job(job.Job.ID); grants != nil || !strings.HasSuffix(waiting.Decision, n.Reason) || f.View().StrandedReason != n.Reason {
				t.Errorf("granted %v; the job is %+v", grants, waiting)
			}
		})
	}
}

func wantWaiting(t *testing.T, f *live, id byte, reason string) {
	t.Helper()
	if v, _ := f.Job(JobID{id}); v.State != JobQueued || !strings.Contains(v.Decision, reason) {
		t.Errorf("job %d is %+v, want it to wait with %q", id, v, reason)
	}
}

func TestWaitingJobsSayWhatTheyWaitFor(t *testing.T) {
	f := newFleet(t, 4, withoutHeartbeats)
	f.step(TenantsChanged{Own: map[string]TenantLimits{"other": {Devices: 1}}})
	f.step(whole(1, State, time.Minute))
	f.step(whole(2, State, time.Minute))
	wantWaiting(t, f, 2, "the tenant's limit of 1 device: its other jobs use 1")
	if v := f.View(); v.NeededWorkers != 1 {
		t.Errorf("%d workers are needed, but the tenant may use only one", v.NeededWorkers)
	}
	f.step(heavy(3, "t"))
	f.step(heavy(4, "u"))
	wantWaiting(t, f, 3, "group of 4 devices")
	wantWaiting(t, f, 4, "behind another job")
	if v, _ := f.Job(JobID{4}); v.Other != (JobID{3}) {
		t.Errorf("job 4 waits behind %s, want job 3", v.Other)
	}
}

func wantWorkers(t *testing.T, f *live, busy, needed int) {
	t.Helper()
	if v := f.View(); v.BusyWorkers != busy || v.NeededWorkers != needed {
		t.Errorf("%d workers are busy and %d are needed, want %d and %d", v.BusyWorkers, v.NeededWorkers, busy, needed)
	}
}

func TestAutoscalerKeepsOnlyTheHelpersThatAGroupNeeds(t *testing.T) {
	f := newFleet(t, 16, withoutHeartbeats)
	wantGrants(t, f.step(heavy(1, "t")), 16, "")
	wantWorkers(t, f, 4, 4)

	f, job := newFleet(t, 16, withoutHeartbeats), heavy(1, "t")
	job.Job.MemoryBytes = 1 << 30
	wantGrants(t, f.step(job), 16, "")
	wantWorkers(t, f, 1, 1)
}

func TestAutoscalerRebuildsAGroup(t *testing.T) {
	f := newFleet(t, 4, withoutHeartbeats)
	group := f.step(heavy(1, "t"))
	f.step(WorkerLost{Worker: group[3].Worker, Dead: true})
	wantWorkers(t, f, 3, 4)
	f.step(WorkerLost{Worker: group[2].Worker, Dead: true})
	f.step(WorkerLost{Worker: group[0].Worker, Dead: true})
	f.at = f.at.Add(f.config.JoinGrace)
	f.step(Tick{})
	wantWaiting(t, f, 1, "add 3 more workers of the present size")
	wantWorkers(t, f, 0, 4)
	f.step(JobCancelled{JobID{1}})
	wantWorkers(t, f, 0, 0)
}

func TestNeedCountsWorkersWithSeveralDevices(t *testing.T) {
	f, job := newFleet(t, 0, nil), heavy(1, "t").Job
	f.step(WorkerJoined{Worker: "a", Devices: []Device{{ID: "a/0", MemoryBytes: 2 << 30}, {ID: "a/1", MemoryBytes: 2 << 30}}})
	if n := f.Need(job.AdmissionRequest()); n.Devices != 4 || n.Workers != 2 || n.MoreWorkers != 1 {
		t.Errorf("%+v", n)
	}
}

func TestNeedNamesWorkersThatCannotConnect(t *testing.T) {
	for workers, want := range map[int]Obstacle{4: NoConnection, 5: 0} {
		f, job := newFleet(t, workers, withoutHeartbeats), heavy(1, "t").Job
		job.DevicesMax = 4
		group := f.step(JobAccepted{Job: job})
		r := reportOf(group[0], Declined)
		r.Unreached = []DeviceID{group[1].Device, group[2].Device, group[3].Device}
		f.step(r)
		n := f.Need(job.AdmissionRequest())
		if n.Obstacles != want || want != 0 && !strings.Contains(n.Reason, "from a to b, a to c, a to d") || !f.Admit(f.at, job.AdmissionRequest()).OK {
			t.Errorf("%d workers: %+v", workers, n)
		}
	}
}

func TestRefusedGroupIsDemandForAWhile(t *testing.T) {
	f, request := newFleet(t, 2, withoutHeartbeats), new(heavy(1, "t").Job).AdmissionRequest()
	limited := request
	limited.DevicesMax = 3
	f.Admit(f.at, limited)
	wantWorkers(t, f, 0, 0)
	f.Admit(f.at, request)
	wantWorkers(t, f, 0, 4)
	f.at = f.at.Add(refusalRetention)
	f.step(Tick{})
	wantWorkers(t, f, 0, 0)
}

// Worker a has the leader's build, and the others have the builds of the case.
func TestGroupsHaveOneBuild(t *testing.T) {
	for name, c := range map[string]struct {
		builds       string
		otherRelease bool
		want         string // the workers of the group
	}{
		"four workers of another release":   {"xxxx", true, "bcde"},
		"two releases, one of them enough":  {"xyxyxyy", true, "cegh"},
		"two releases, neither is enough":   {"xxxyyy", true, ""},
		"another build of the same release": {"xxxx", false, ""},
	} {
		f := newFleet(t, 1+len(c.builds), func(_ *Config, e *WorkerJoined) {
			e.Build, e.OtherRelease = string(c.builds[e.Worker[0]-'b']), c.otherRelease
		})
		job, got := heavy(1, "t"), ""
		for _, g := range f.step(job) {
			got += string(g.Worker)
		}
		if n := f.Need(job.Job.AdmissionRequest()); got != c.want || (n.Obstacles == OtherBuild) != (c.want == "") {
			t.Errorf("%s: the group is %q, want %q; %+v", name, got, c.want, n)
		}
	}
}

// The job needs four workers. Workers a and b have the leader's build, r stands for another release, and x for another
// build of the leader's release.
func TestJobWaitsForAnUpgrade(t *testing.T) {
	for builds, accepted := range map[string]bool{"rr": true, "rrx": true, "r": false, "rx": false, "xx": false} {
		var others []WorkerJoined
		f := newFleet(t, 2+len(builds), func(c *Config, e *WorkerJoined) {
			if withoutHeartbeats(c, e); e.Worker != "b" {
				others = append(others, *e)
				e.Build = string(builds[e.Worker[0]-'c'])
				e.OtherRelease = e.Build == "r"
			}
		})
		f.at = f.at.Add(f.config.JoinGrace)
		job := heavy(1, "t")
		v := f.Admit(f.at, job.Job.AdmissionRequest())
		if v.OK != accepted || !accepted && v.Code != CodeNoDevice {
			t.Fatalf("%s: the verdict is %+v", builds, v)
		}
		if !accepted {
			continue
		}
		job.Reservation = v.Reservation
		f.step(job)
		if wantWaiting(t, f, 1, "differs from the leader's"); f.View().Stranded != 1 {
			t.Errorf("%s: the job is not parked", builds)
		}
		f.step(others[0])
		wantGrants(t, f.step(others[1]), 4, "")
	}
}

// With one thread, the job fits a device of 2 GiB. With more threads, or on a GPU, it does not.
func TestMemoryIsThatOfTheDevicesThreads(t *testing.T) {
	job := whole(1, State, time.Second)
	job.Job.MemoryBytes, job.Job.Plans = 5<<30, costmodel.Plans{{HostBytes: []uint64{2 << 30, 3 << 30, 5 << 30}}}
	request := job.Job.AdmissionRequest()
	for _, c := range []struct {
		kind    string
		threads int
		mib     uint64
	}{{"cpu", 1, 2048}, {"cpu", 2, 3072}, {"cpu", 64, 5120}, {"cpu", 0, 5120}, {"cuda:0", 1, 5120}} {
		f := newFleet(t, 0, nil)
		f.step(WorkerJoined{Worker: "a", Devices: []Device{{ID: "a/0", Kind: c.kind, Threads: c.threads, MemoryBytes: 2 << 30}}})
		fits := c.mib == 2048
		if n := f.Need(request); n.MemoryBytes != c.mib<<20 || f.CheckAdmission(f.at, request).OK != fits || (f.step(job) != nil) != fits {
			t.Errorf("%+v: %+v", c, n)
		}
	}
}

func TestJobRunsWhenItsPlansArrive(t *testing.T) {
	for _, wait := range []time.Duration{0, time.Minute} { // After a minute, the job is parked.
		f, job := newFleet(t, 2, withoutHeartbeats), whole(1, State, time.Second)
		job.Job.MemoryBytes, job.Job.PlansPending = 5<<30, true
		f.at = f.at.Add(wait)
		if grants := f.step(job); grants != nil {
			t.Fatalf("granted %+v", grants)
		}
		wantGrants(t, f.step(PlansKnown{[]JobID{job.Job.ID}, costmodel.Plans{{HostBytes: []uint64{2 << 30}}}}), 1, "")
	}
}

func TestWholeGrantNamesWhatPreventsASplit(t *testing.T) {
	f := newFleet(t, 4, nil)
	f.step(TenantsChanged{Default: TenantLimits{Devices: 1}})
	wantGrants(t, f.step(cuttable(1, State, 40e6)), 1, "not split: the tenant's limit on devices is 1")
	for reason, change := range map[string]func(*Config, *WorkerJoined){
		"b, which can only dial out": func(_ *Config, e *WorkerJoined) { e.OutboundOnly = true },
		"the build of b differs":     func(_ *Config, e *WorkerJoined) { e.Build = "x" },
		"b/0 has too little memory":  func(_ *Config, e *WorkerJoined) { e.Devices[0].MemoryBytes = 1 << 30 },
	} {
		wantGrants(t, newFleet(t, 2, change).step(cuttable(1, State, 40e6)), 1, reason)
	}
}

func TestNeedObeysEveryLastingRule(t *testing.T) {
	defer func(table []rule) { rules = table }(rules)
	rules = append(slices.Clone(rules), rule{
		rejects: func(_ *Scheduler, _ *job, d *device) bool { return d.id == "a/0" },
		reason:  reasonWithDevice("is ruled out"),
	})
	for _, c := range []struct {
		workers  int
		job      JobAccepted
		stranded bool
	}{{1, lengthy(1, "t"), true}, {2, lengthy(1, "t"), false}, {4, heavy(1, "t"), true}, {5, heavy(1, "t"), false}} {
		n := newFleet(t, c.workers, nil).Need(c.job.Job.AdmissionRequest())
		if n.isStranded() != c.stranded || strings.Contains(n.Reason, "a/0 is ruled out") != c.stranded {
			t.Errorf("%d workers: %+v", c.workers, n)
		}
	}
}
