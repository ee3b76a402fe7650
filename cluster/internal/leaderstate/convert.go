package leaderstate

import (
	"cmp"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/capability"
	"rpp-node/prover/driver"
	"rpp-node/prover/proving"
	"rpp-node/prover/soundness"
	proofsplit "rpp-node/prover/split"
	"rpp-node/scheduler"
)

// What follows translates between the wire's words and the scheduler's. The wire's are
// checked: a worker may send anything.

func fenceOf(f *internalv1.Fence) scheduler.Fence {
	return scheduler.Fence{Term: f.GetTerm(), Sequence: f.GetSequence()}
}

func protoFence(f scheduler.Fence) *internalv1.Fence {
	return &internalv1.Fence{Term: f.Term, Sequence: f.Sequence}
}

func protoFences(list []scheduler.Fence) []*internalv1.Fence {
	out := make([]*internalv1.Fence, len(list))
	for i, f := range list {
		out[i] = protoFence(f)
	}
	return out
}

func digestOf(b []byte) (d [32]byte, ok bool) {
	if len(b) != len(d) {
		return d, false
	}
	copy(d[:], b)
	return d, true
}

func durationOfMillis(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }

var outcomes = map[internalv1.Outcome]scheduler.Outcome{
	internalv1.Outcome_OUTCOME_PROVED:          scheduler.Proved,
	internalv1.Outcome_OUTCOME_INVALID_WITNESS: scheduler.InvalidWitness,
	internalv1.Outcome_OUTCOME_CRASHED:         scheduler.Crashed,
	internalv1.Outcome_OUTCOME_OUT_OF_MEMORY:   scheduler.OutOfMemory,
	internalv1.Outcome_OUTCOME_TIME_LIMIT:      scheduler.TimeLimit,
	internalv1.Outcome_OUTCOME_DECLINED:        scheduler.Declined,
	internalv1.Outcome_OUTCOME_UNAVAILABLE:     scheduler.Unavailable,
	internalv1.Outcome_OUTCOME_HELPED:          scheduler.Helped,
	internalv1.Outcome_OUTCOME_ORPHANED:        scheduler.Orphaned,
}

// feedOutcomes are the codes with which a worker reports that an attached witness is unavailable.
var feedOutcomes = map[fault.Code]scheduler.Outcome{
	fault.CodeBadFeed:     scheduler.BadFeed,
	fault.CodeFeedStalled: scheduler.FeedStalled,
}

var orders = map[scheduler.Order]internalv1.Order{
	scheduler.Idle:          internalv1.Order_ORDER_IDLE,
	scheduler.KeepComputing: internalv1.Order_ORDER_KEEP_COMPUTING,
	scheduler.CancelStale:   internalv1.Order_ORDER_CANCEL_STALE,
}

// gpuUUID matches the UUID of a GPU, which becomes a part of quarantine entries.
var gpuUUID = regexp.MustCompile("^" + scheduler.UUIDPrefix + "[0-9a-f-]{36}$")

// parseHello reads a worker's Hello. The devices' names must be the worker's own.
func parseHello(w scheduler.WorkerID, h *internalv1.Hello) (scheduler.WorkerJoined, error) {
	e := scheduler.WorkerJoined{Worker: w, Build: h.Build, Level: max(h.CommandVersion&^scheduler.LevelAggregates, 1), Draining: h.Draining, NoSplits: !h.Shares, NoJoins: !h.Grows, Process: h.Process}
	e.KeepsWitness = !h.FreesWitness
	e.NoFrugalJoins = !h.GrowsFrugally
	e.Plans = scheduler.KnownPlans{Keys: h.KnownPlans.GetKey(), Modes: h.KnownPlans.GetMode()}
	resident := slices.Concat(h.Resident, h.Helping)
	if len(h.Devices) > maxDevices || len(resident) > maxResident {
		return e, fault.New(fault.CodeTooBig, "hello: %d devices and %d resident parts, but the limits are %d and %d", len(h.Devices), len(resident), maxDevices, maxResident)
	}
	for i, d := range h.Devices {
		if d.Name != string(deviceName(w, i)) {
			return e, fault.New(fault.CodeField, "hello.devices: the name is %q, but must be %q", d.Name, deviceName(w, i))
		}
		if rates := len(d.Rates) + len(d.VariantRates); len(d.Kind) > maxNameBytes || rates > maxRates {
			return e, fault.New(fault.CodeTooBig, "hello.devices: %s has a kind of %d bytes and %d rates, but the limits are %d and %d", d.Name, len(d.Kind), rates, maxNameBytes, maxRates)
		}
		if d.Uuid != "" && !gpuUUID.MatchString(d.Uuid) {
			return e, fault.New(fault.CodeField, "hello.devices: %s has the malformed UUID %.64q", d.Name, d.Uuid)
		}
		if d.Stuck {
			continue
		}
		memory := d.MemoryBytes
		if memory == 0 { // no limit of its own
			memory = math.MaxInt64
		}
		e.Devices = append(e.Devices, scheduler.Device{
			ID: deviceName(w, i), Kind: d.Kind, Threads: int(d.Threads), MemoryBytes: memory, Supports: d.Supports, Rates: clampedRates(d),
			Reported: reportedRates(d), UUID: d.Uuid, SetAside: d.SetAside, Pauses: d.Pauses,
			GPU: scheduler.GPUMemory{GPUBytes: d.CardBytes, HostBytes: d.HostBytes},
		})
	}
	seen := map[scheduler.Fence]bool{}
	for i, r := range resident {
		job, ok := digestOf(r.Job)
		if !ok {
			return e, fault.New(fault.CodeField, "hello.resident: the job ID has %d bytes, but must have 32", len(r.Job))
		}
		if f := fenceOf(r.Fence); seen[f] {
			return e, fault.New(fault.CodeField, "hello.resident: fence %s is listed twice", f)
		} else {
			seen[f] = true
		}
		if participantCount := len(r.Crew.GetSeats()); participantCount > scheduler.RanksMax {
			return e, fault.New(fault.CodeTooBig, "hello.resident: a group has %d seats, but the limit is %d", participantCount, scheduler.RanksMax)
		}
		e.Resident = append(e.Resident, scheduler.Resident{
			Participants: participantsOf(r.Crew), Rank: int(r.Crew.GetSeat()), Open: r.Crew.GetOpen(), Frugal: r.Crew.GetFrugal(), Plan: planNameOf(r.Plan),
			Job: job, Fence: fenceOf(r.Fence), Device: scheduler.DeviceID(r.Device), Started: r.Started, Finished: r.Finished,
			IsHelper: i >= len(h.Resident), IsCoordinator: i < len(h.Resident) && hasHadHelpers(r.Crew), Fed: r.Fed, Preempts: r.Preempts, InvalidProof: r.Spoiled,
			Division: scheduler.Division{LogShards: int(min(r.Crew.GetLogShards(), driver.MaxLogShards)), Accelerated: r.Crew.GetAccelerated()},
		})
	}
	return e, nil
}

// reportedRates are the rates that a worker has measured for a device, without those that no measurement can give.
func reportedRates(d *internalv1.DeviceOffer) map[string]float64 {
	rates := map[string]float64{}
	maps.Copy(rates, d.Rates)
	maps.Copy(rates, d.VariantRates)
	maps.DeleteFunc(rates, func(_ string, rate float64) bool { return !(rate > 0) || math.IsInf(rate, 1) })
	return rates
}

// clampedRates are the rates that a worker says a device has, as far as they are believed until its
// proofs are timed here: one that claims more than any machine does would get every job, one
// that claims next to nothing would have submissions refused for the wait.
func clampedRates(d *internalv1.DeviceOffer) map[string]float64 {
	rateMax := claimedThreadRateMax * float64(min(max(d.Threads, 1), claimedThreadsMax))
	if scheduler.IsGPU(d.Kind) {
		rateMax = claimedThreadRateMax * claimedThreadsMax
	}
	out := make(map[string]float64, len(d.Rates))
	maps.Copy(out, d.Rates)
	maps.Copy(out, d.VariantRates)
	for key, rate := range out {
		out[key] = min(max(rate, claimedRateMin), rateMax)
	}
	return out
}

func parseHeartbeat(w scheduler.WorkerID, h *internalv1.Heartbeat) (scheduler.Heartbeat, error) {
	e := scheduler.Heartbeat{Worker: w, Draining: h.Draining}
	if len(h.Devices) > maxDevices {
		return e, fault.New(fault.CodeTooBig, "heartbeat: %d devices, but the limit is %d", len(h.Devices), maxDevices)
	}
	if h.ReclaimMs > 0 {
		e.ReclaimAt = time.UnixMilli(h.ReclaimMs)
	}
	for _, d := range h.Devices {
		if parts := max(len(d.Waiting), len(d.Fed), len(d.Receiving)); parts > maxResident {
			return e, fault.New(fault.CodeTooBig, "heartbeat: %d waiting parts, but the limit is %d", parts, maxResident)
		}
		s := scheduler.DeviceState{
			Device: scheduler.DeviceID(d.Name), Running: fenceOf(d.Running), RunningFor: time.Duration(d.RunningMs) * time.Millisecond,
			ResidentBytes: d.ResidentBytes, Pulses: d.Pulses, Steps: d.Steps, Work: workOf(d), Key: keyWorkOf(d),
			SteplessFor: time.Duration(d.SteplessMs) * time.Millisecond, StepUnaided: d.StepUnaided, Awaited: int(d.Awaited),
		}
		for _, rank := range d.Unreached[:min(len(d.Unreached), scheduler.RanksMax)] {
			s.Unreached = append(s.Unreached, int(rank))
		}
		for _, f := range d.Waiting {
			s.Waiting = append(s.Waiting, fenceOf(f))
		}
		for _, r := range d.Receiving {
			s.Receiving = append(s.Receiving, scheduler.Receiving{Fence: fenceOf(r.Fence), Done: float64(r.Done) / 1e6})
		}
		for _, f := range d.Fed {
			s.Fed = append(s.Fed, fenceOf(f))
		}
		e.Devices = append(e.Devices, s)
	}
	return e, nil
}

func parseReport(w scheduler.WorkerID, r *internalv1.PartReport) (scheduler.Report, error) {
	e := scheduler.Report{
		Worker: w, Device: scheduler.DeviceID(r.Device), Fence: fenceOf(r.Fence), Outcome: outcomes[r.Outcome],
		Code: r.Code, Reason: r.Reason, Wall: durationOfMillis(r.WallMs), CPU: durationOfMillis(r.CpuMs), Cells: r.Cells, PeakBytes: r.PeakBytes,
		Wrong: r.Code == string(fault.CodeWrongResult), InvalidProof: r.Journal.GetSpoiled(), LinkRate: r.LinkBytesPerSecond,
		Moved: slices.ContainsFunc(r.Journal.GetEntries(), func(e *internalv1.JournalEntry) bool { return e.Moved != "" }),
	}
	for _, entry := range r.Journal.GetEntries() {
		if entry.Moved == string(proofsplit.Stolen) {
			e.StolenShards++
		}
	}
	job, ok := digestOf(r.Job)
	switch {
	case !ok:
		return e, fault.New(fault.CodeField, "report.job: has %d bytes, but must have 32", len(r.Job))
	case e.Outcome == 0:
		return e, fault.New(fault.CodeField, "report.outcome: %d is unknown", r.Outcome)
	case len(r.Code) > maxNameBytes || len(r.Reason) > maxReasonBytes:
		return e, fault.New(fault.CodeTooBig, "report: the code has %d bytes and the reason has %d, but the limits are %d and %d", len(r.Code), len(r.Reason), maxNameBytes, maxReasonBytes)
	}
	if o, ok := feedOutcomes[fault.Code(r.Code)]; ok && e.Outcome == scheduler.Unavailable {
		e.Outcome = o
	}
	e.Job = job
	return e, nil
}

// schedulerJob is what the scheduler must know of a job.
func (t *Term) schedulerJob(j *fsm.Job) scheduler.Job {
	job := scheduler.Job{
		ID: scheduler.JobID(j.ID), Tenant: tenantOf(j), Spec: j.ID, RateKey: rateKey(&j.Statement),
		Class: scheduler.Class(j.Class), Cells: j.Cells, MemoryBytes: j.MemoryBytes,
		Accepted: time.UnixMilli(j.AcceptedMS), OrderedAt: t.orderedAt(j), Revived: j.RevivalCount, Priority: j.UrgencyFor(tenantOf(j)).Priority,
		DevicesMax: int(j.WorkersMax()),
	}
	job.SplitProfile, job.Needs = t.splitProfileOf(j)
	job.Hides = job.Needs&uint64(capability.Hiding) != 0
	job.Suspects = suspectsOf(j)
	job.Level = t.jobLevel(j)
	switch kind := jobspec.KindOfJob(&j.Statement); {
	case kind.Witness == jobspec.FromCaller:
		job.AttachedBytes = max(j.WitnessBytes, 1)
	case kind.Key == jobspec.RegisteredKey:
		job.InputBytes = j.WitnessBytes
	}
	circuit := t.circuitOf(j)
	if circuit.Pieces != "" {
		job.ValuesBytes = circuit.ValuesBytes
	}
	if circuit.ValuesBytes > 0 {
		job.Key = scheduler.Key{Circuit: circuit.Fingerprint, Bytes: circuit.ValuesBytes}
	}
	job.Plans, job.PlansPending = t.plansOf(j)
	return job
}

// splitProfileOf says how a job divides among devices, and which features they need.
func (t *Term) splitProfileOf(j *fsm.Job) (_ scheduler.SplitProfile, needs uint64) {
	kind, circuit := jobspec.KindOfJob(&j.Statement), t.circuitOf(j)
	switch {
	case j.SplitProfile != fsm.StoredSplitProfile{}:
		return jobspec.SchedulerSplitProfile(j.SplitProfile), circuit.Needs
	case !kind.Splittable || kind.Witness == jobspec.FromCaller: // its caller could not limit the workers
		return scheduler.SplitProfile{}, circuit.Needs
	}
	profile, _ := soundness.ProfileByName(j.Profile) // an unknown profile has one block
	blocks := cmp.Or(int(circuit.Shards), 1<<profile.LogBlowup)
	return scheduler.AssumedSplitProfile(blocks, uint64(proving.SeatBytes(int64(j.MemoryBytes), j.Cells)), j.Cells), circuit.Needs
}

// variantLevel is what a worker's release must know to prove a job of that key.
func (t *Term) variantLevel(k fsm.VariantID) (level uint32) {
	if t.cfg.VariantVersion != nil {
		level = t.cfg.VariantVersion(k)
	}
	if jobspec.KindOfFamily(k.Family).Recursive {
		level |= scheduler.LevelAggregates
	}
	return level
}

// jobLevel is level for a job. An older worker could not even read a circuit with later features, or download a large circuit.
// It would call the witness of a heavy job invalid.
func (t *Term) jobLevel(j *fsm.Job) uint32 {
	circuit := t.circuitOf(j)
	return max(t.variantLevel(j.VariantID), jobspec.VersionOfNeeds(circuit.Needs), circuit.RequiredLogVersion(), jobspec.VersionOfJob(j))
}

// tenantOf is whose quota a job counts against: the first whose wish for it stands.
func tenantOf(j *fsm.Job) string {
	for _, s := range j.Subscriptions {
		if s.Status == fsm.Active {
			return s.Tenant
		}
	}
	return ""
}

// deviceName names a worker's device in the cluster.
func deviceName(w scheduler.WorkerID, i int) scheduler.DeviceID {
	return scheduler.DeviceID(string(w) + "/" + strconv.Itoa(i))
}
