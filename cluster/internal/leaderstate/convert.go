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

// This file converts the workers' wire messages and the replicated state's jobs to the scheduler's types. A worker is
// not trusted, so the parse functions validate its messages and bound their sizes.
//
// A part is a device's work on one job under one lease, and a fence is the unique ID of that lease. A resident part is
// a part that a worker still holds from an earlier session. Some wire names differ from the scheduler's: a Crew is a
// group of devices that share a proof, Seats are its participants, Seat is a rank (0 is the coordinator), Spoiled marks
// an invalid proof, and CardBytes is a GPU's memory.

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

// digestOf converts b to a digest. ok is false unless b has exactly 32 bytes.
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

// feedOutcomes refines the outcome Unavailable, by the report's error code, when the transfer of a witness from the
// submitting program to the worker (the feed) has failed.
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

// parseHello validates the first message of worker w, and converts it to the scheduler's event. The devices must be
// named as deviceName names them, so that a worker cannot claim another worker's device.
func parseHello(w scheduler.WorkerID, h *internalv1.Hello) (scheduler.WorkerJoined, error) {
	// An older worker omits CommandVersion, and supports log version 1. The bit LevelAggregates is cleared because only
	// Term.Join may set it, after it has compared the worker's aggregation programs with the leader's.
	level := max(h.CommandVersion&^scheduler.LevelAggregates, 1)
	e := scheduler.WorkerJoined{Worker: w, Build: h.Build, Level: level, Draining: h.Draining, Process: h.Process}
	// Hello lists the features that the worker has, whereas the event lists the features that it lacks.
	e.NoSplits = !h.Shares // Shares: it can take part in a split proof.
	e.NoJoins = !h.Grows   // Grows: it can join a running proof, and admit helpers to its own.
	e.KeepsWitness = !h.FreesWitness
	e.NoFrugalJoins = !h.GrowsFrugally // GrowsFrugally: its CPUs can begin such a proof in low-memory mode.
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
		if d.Stuck { // The device's process cannot be killed, so the device accepts no work.
			continue
		}
		memory := d.MemoryBytes
		if memory == 0 { // the device has no memory limit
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
		f := fenceOf(r.Fence)
		if seen[f] {
			return e, fault.New(fault.CodeField, "hello.resident: fence %s is listed twice", f)
		}
		seen[f] = true
		if participantCount := len(r.Crew.GetSeats()); participantCount > scheduler.RanksMax {
			return e, fault.New(fault.CodeTooBig, "hello.resident: a group has %d participants, but the limit is %d", participantCount, scheduler.RanksMax)
		}
		isHelper := i >= len(h.Resident) // The part comes from h.Helping.
		e.Resident = append(e.Resident, scheduler.Resident{
			Participants: participantsOf(r.Crew), Rank: int(r.Crew.GetSeat()), Open: r.Crew.GetOpen(), Frugal: r.Crew.GetFrugal(), Plan: planNameOf(r.Plan),
			Job: job, Fence: f, Device: scheduler.DeviceID(r.Device), Started: r.Started, Finished: r.Finished,
			IsHelper: isHelper, IsCoordinator: !isHelper && hasHadHelpers(r.Crew), Fed: r.Fed, Preempts: r.Preempts, InvalidProof: r.Spoiled,
			Division: scheduler.Division{LogShards: int(min(r.Crew.GetLogShards(), driver.MaxLogShards)), Accelerated: r.Crew.GetAccelerated()},
		})
	}
	return e, nil
}

// reportedRates returns the proving speeds, in cells per second, that a worker has measured for a device. It omits
// values that no measurement can give: zero, negative, infinite and NaN.
func reportedRates(d *internalv1.DeviceOffer) map[string]float64 {
	rates := map[string]float64{}
	maps.Copy(rates, d.Rates)
	maps.Copy(rates, d.VariantRates)
	maps.DeleteFunc(rates, func(_ string, rate float64) bool { return !(rate > 0) || math.IsInf(rate, 1) })
	return rates
}

// clampedRates returns a device's reported speeds, clamped to a plausible range. The scheduler uses them until it has
// timed the device's proofs. Without the clamp, a device that claims an impossible speed would get every job, and a
// device that claims almost no speed would cause submissions to be refused for their predicted wait.
func clampedRates(d *internalv1.DeviceOffer) map[string]float64 {
	rateMax := claimedThreadRateMax * float64(min(max(d.Threads, 1), claimedThreadsMax))
	if scheduler.IsGPU(d.Kind) { // A GPU may claim as much as the largest CPU.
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

// parseHeartbeat validates a heartbeat of worker w, and converts it to the scheduler's event.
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
		for _, r := range d.Receiving { // r.Done is in millionths.
			s.Receiving = append(s.Receiving, scheduler.Receiving{Fence: fenceOf(r.Fence), Done: float64(r.Done) / 1e6})
		}
		for _, f := range d.Fed {
			s.Fed = append(s.Fed, fenceOf(f))
		}
		e.Devices = append(e.Devices, s)
	}
	return e, nil
}

// parseReport validates worker w's report on a finished part, and converts it to the scheduler's event. It does not
// check the proof file or set ProofDigest; Session.Parse does that.
func parseReport(w scheduler.WorkerID, r *internalv1.PartReport) (scheduler.Report, error) {
	e := scheduler.Report{
		Worker: w, Device: scheduler.DeviceID(r.Device), Fence: fenceOf(r.Fence), Outcome: outcomes[r.Outcome],
		Code: r.Code, Reason: r.Reason, Wall: durationOfMillis(r.WallMs), CPU: durationOfMillis(r.CpuMs), Cells: r.Cells, PeakBytes: r.PeakBytes,
		Wrong: r.Code == string(fault.CodeWrongResult), InvalidProof: r.Journal.GetSpoiled(), LinkRate: r.LinkBytesPerSecond,
		Moved: slices.ContainsFunc(r.Journal.GetEntries(), func(e *internalv1.JournalEntry) bool { return e.Moved != "" }),
	}
	// The journal lists the results of a split proof. An entry's Moved is stolen, hedged, inherited or empty.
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

// schedulerJob converts a job of the replicated state to the scheduler's description of it.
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
		job.AttachedBytes = max(j.WitnessBytes, 1) // zero would mean that the witness is not attached
	case kind.Key == jobspec.RegisteredKey:
		job.InputBytes = j.WitnessBytes
	}
	circuit := t.circuitOf(j)
	if circuit.Pieces != "" { // The preprocessed values are large, and are stored and downloaded in pieces.
		job.ValuesBytes = circuit.ValuesBytes
	}
	if circuit.ValuesBytes > 0 {
		job.Key = scheduler.Key{Circuit: circuit.Fingerprint, Bytes: circuit.ValuesBytes}
	}
	job.Plans, job.PlansPending = t.plansOf(j)
	return job
}

// splitProfileOf returns how a job can be divided among devices, and the capability bits that those devices need. The
// zero profile means that the job is not split. If the log records no profile for a splittable job with a stored
// witness, a profile is estimated from the job's size.
func (t *Term) splitProfileOf(j *fsm.Job) (_ scheduler.SplitProfile, needs uint64) {
	kind, circuit := jobspec.KindOfJob(&j.Statement), t.circuitOf(j)
	switch {
	case j.SplitProfile != fsm.StoredSplitProfile{}:
		return jobspec.SchedulerSplitProfile(j.SplitProfile), circuit.Needs
	// Without a recorded profile, an attached job (whose caller sends the witness directly to a worker) is not split,
	// because its caller could not limit the number of workers.
	case !kind.Splittable || kind.Witness == jobspec.FromCaller:
		return scheduler.SplitProfile{}, circuit.Needs
	}
	profile, _ := soundness.ProfileByName(j.Profile) // the job's security parameters; zero if unknown, which gives one block
	// Devices divide the low-degree extension by blocks. Unless the circuit records their number, each coset is a block.
	blocks := cmp.Or(int(circuit.Shards), 1<<profile.LogBlowup)
	return scheduler.AssumedSplitProfile(blocks, uint64(proving.SeatBytes(int64(j.MemoryBytes), j.Cells)), j.Cells), circuit.Needs
}

// variantLevel returns the level that a worker needs for a variant of a built-in circuit. A level is the log version
// that the worker's software supports, plus the bit LevelAggregates for the recursion programs of aggregations.
func (t *Term) variantLevel(k fsm.VariantID) (level uint32) {
	if t.cfg.VariantVersion != nil {
		level = t.cfg.VariantVersion(k)
	}
	if jobspec.KindOfFamily(k.Family).Recursive {
		level |= scheduler.LevelAggregates
	}
	return level
}

// jobLevel returns the level (see variantLevel) that a worker needs for a job. An older worker could not read a circuit
// with later features or download a large circuit, and it would report the witness of a very large job as invalid.
func (t *Term) jobLevel(j *fsm.Job) uint32 {
	circuit := t.circuitOf(j)
	// LevelAggregates is the top bit, so the maximum keeps it.
	return max(t.variantLevel(j.VariantID), jobspec.VersionOfNeeds(circuit.Needs), circuit.RequiredLogVersion(), jobspec.VersionOfJob(j))
}

// tenantOf returns the tenant under which a job is scheduled: the first tenant with an active subscription to the
// job. It returns "" if there is no such tenant.
func tenantOf(j *fsm.Job) string {
	for _, s := range j.Subscriptions {
		if s.Status == fsm.Active {
			return s.Tenant
		}
	}
	return ""
}

// deviceName returns the cluster-wide name of a worker's device i, such as "w1/0".
func deviceName(w scheduler.WorkerID, i int) scheduler.DeviceID {
	return scheduler.DeviceID(string(w) + "/" + strconv.Itoa(i))
}
