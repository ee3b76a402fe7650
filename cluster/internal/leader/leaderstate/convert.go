package leaderstate

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/capability"
	proofsplit "rpp-node/prover/engine/split"
	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
)

// This file converts the workers' wire messages to the scheduler's types. A worker is not trusted, so the parse
// functions validate its messages and bound their sizes.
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
var gpuUUID = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile("^" + scheduler.UUIDPrefix + "[0-9a-f-]{36}$")
})

func renewsBlinding(d *internalv1.DeviceOffer) bool {
	return capability.Set(d.GetSupports())&capability.Renewal != 0
}

// parseHello validates the first message of worker w, and converts it to the scheduler's event. The devices must be
// named as deviceName names them, so that a worker cannot claim another worker's device.
func parseHello(w scheduler.WorkerID, hello *internalv1.Hello) (scheduler.WorkerJoined, error) {
	// Only Term.Join may set the bit LevelAggregates, after it has compared the worker's aggregation programs with the
	// leader's.
	level := hello.CommandVersion &^ scheduler.LevelFlags
	if slices.ContainsFunc(hello.Devices, renewsBlinding) { // All devices of a worker run the same software.
		level |= scheduler.LevelHiding
	}
	event := scheduler.WorkerJoined{Worker: w, Build: hello.Build, Level: level, Draining: hello.Draining, Process: hello.Process}
	// Hello lists the features that the worker has, whereas the event lists the features that it lacks.
	event.NoSplits = !hello.Shares // Shares: it can take part in a split proof.
	event.KeepsWitness = !hello.FreesWitness
	event.RelayTime = hello.RelayNsPerByte
	event.Plans = costmodel.KnownPlans{Keys: hello.KnownPlans.GetKey(), Modes: hello.KnownPlans.GetMode()}
	resident := slices.Concat(hello.Resident, hello.Helping)
	if len(hello.Devices) > maxDevices || len(resident) > maxResident {
		return event, fault.New(fault.CodeTooBig, "hello: %d devices and %d resident parts, but the limits are %d and %d", len(hello.Devices), len(resident), maxDevices, maxResident)
	}
	for i, d := range hello.Devices {
		if err := checkDeviceOffer(d, deviceName(w, i)); err != nil {
			return event, err
		}
		if d.Stuck { // The device's process cannot be killed, so the device accepts no work.
			continue
		}
		event.Devices = append(event.Devices, schedulerDevice(d, deviceName(w, i)))
	}
	seen := map[scheduler.Fence]bool{}
	for i, r := range resident {
		job, ok := digestOf(r.Job)
		if !ok {
			return event, fault.New(fault.CodeField, "hello.resident: the job ID has %d bytes, but must have 32", len(r.Job))
		}
		f := fenceOf(r.Fence)
		if seen[f] {
			return event, fault.New(fault.CodeField, "hello.resident: fence %s is listed twice", f)
		}
		seen[f] = true
		if participantCount := len(r.Crew.GetSeats()); participantCount > scheduler.RanksMax {
			return event, fault.New(fault.CodeTooBig, "hello.resident: a group has %d participants, but the limit is %d", participantCount, scheduler.RanksMax)
		}
		isHelper := i >= len(hello.Resident) // The part comes from hello.Helping.
		event.Resident = append(event.Resident, schedulerResident(r, job, isHelper))
	}
	return event, nil
}

// checkDeviceOffer validates a device in a Hello. id is the name that the device must have.
func checkDeviceOffer(d *internalv1.DeviceOffer, id scheduler.DeviceID) error {
	if d.Name != string(id) {
		return fault.New(fault.CodeField, "hello.devices: the name is %q, but must be %q", d.Name, id)
	}
	if rates := len(d.Rates) + len(d.VariantRates); len(d.Kind) > maxNameBytes || rates > maxRates {
		return fault.New(fault.CodeTooBig, "hello.devices: %s has a kind of %d bytes and %d rates, but the limits are %d and %d", d.Name, len(d.Kind), rates, maxNameBytes, maxRates)
	}
	if d.Uuid != "" && !gpuUUID().MatchString(d.Uuid) {
		return fault.New(fault.CodeField, "hello.devices: %s has the malformed UUID %.64q", d.Name, d.Uuid)
	}
	return nil
}

// schedulerDevice converts a valid device offer to the scheduler's description of the device.
func schedulerDevice(d *internalv1.DeviceOffer, id scheduler.DeviceID) scheduler.Device {
	memory := d.MemoryBytes
	if memory == 0 { // the device has no memory limit
		memory = math.MaxInt64
	}
	return scheduler.Device{
		ID:          id,
		Kind:        d.Kind,
		Threads:     int(d.Threads),
		MemoryBytes: memory,
		Supports:    d.Supports,
		Rates:       clampedRates(d),
		Reported:    reportedRates(d),
		UUID:        d.Uuid,
		SetAside:    d.SetAside,
		Pauses:      d.Pauses,
		GPU:         scheduler.GPUMemory{GPUBytes: d.CardBytes, HostBytes: d.HostBytes},
	}
}

// schedulerResident converts a valid resident part to the scheduler's description of it.
func schedulerResident(r *internalv1.Resident, job scheduler.JobID, isHelper bool) scheduler.Resident {
	group := r.Crew
	return scheduler.Resident{
		Job:      job,
		Fence:    fenceOf(r.Fence),
		Device:   scheduler.DeviceID(r.Device),
		Plan:     planNameOf(r.Plan),
		Started:  r.Started,
		Finished: r.Finished,
		Fed:      r.Fed, // it has or will inherit its attached witness
		Preempts: r.Preempts,

		// The remaining fields describe a split proof.
		Participants:  participantsOf(group),
		Rank:          int(group.GetSeat()),
		Open:          group.GetOpen(), // helpers can still join
		Frugal:        group.GetFrugal(),
		IsHelper:      isHelper,
		IsCoordinator: !isHelper && hasHadHelpers(group),
		InvalidProof:  r.Spoiled,
		Division: scheduler.Division{
			LogShards:   int(min(group.GetLogShards(), engine.MaxLogShards)),
			Accelerated: group.GetAccelerated(),
		},
	}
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
	event := scheduler.Heartbeat{Worker: w, Draining: h.Draining, RelayTime: h.RelayNsPerByte}
	if len(h.Devices) > maxDevices {
		return event, fault.New(fault.CodeTooBig, "heartbeat: %d devices, but the limit is %d", len(h.Devices), maxDevices)
	}
	if h.ReclaimMs > 0 {
		event.ReclaimAt = time.UnixMilli(h.ReclaimMs)
	}
	for _, d := range h.Devices {
		if parts := max(len(d.Waiting), len(d.Fed), len(d.Receiving)); parts > maxResident {
			return event, fault.New(fault.CodeTooBig, "heartbeat: %d waiting parts, but the limit is %d", parts, maxResident)
		}
		event.Devices = append(event.Devices, schedulerDeviceState(d))
	}
	return event, nil
}

// schedulerDeviceState converts a device's entry in a heartbeat to the scheduler's type.
func schedulerDeviceState(d *internalv1.DeviceState) scheduler.DeviceState {
	state := scheduler.DeviceState{
		Device:        scheduler.DeviceID(d.Name),
		Running:       fenceOf(d.Running),
		RunningFor:    time.Duration(d.RunningMs) * time.Millisecond,
		ResidentBytes: d.ResidentBytes,
		Pulses:        d.Pulses,
		Steps:         d.Steps,
		Work:          workOf(d),
		Key:           keyWorkOf(d),
		SteplessFor:   time.Duration(d.SteplessMs) * time.Millisecond,
		StepUnaided:   d.StepUnaided,
		Awaited:       int(d.Awaited),
	}
	for _, rank := range d.Unreached[:min(len(d.Unreached), scheduler.RanksMax)] {
		state.Unreached = append(state.Unreached, int(rank))
	}
	for _, f := range d.Waiting {
		state.Waiting = append(state.Waiting, fenceOf(f))
	}
	for _, r := range d.Receiving { // r.Done is in millionths.
		state.Receiving = append(state.Receiving, scheduler.Receiving{Fence: fenceOf(r.Fence), Done: float64(r.Done) / 1e6})
	}
	for _, f := range d.Fed {
		state.Fed = append(state.Fed, fenceOf(f))
	}
	return state
}

// parseReport validates worker w's report on a finished part, and converts it to the scheduler's event. It does not
// check the proof file or set ProofDigest; Session.Parse does that.
func parseReport(w scheduler.WorkerID, wire *internalv1.PartReport) (scheduler.Report, error) {
	restoreLeak(wire)
	report := scheduler.Report{
		Worker:       w,
		Device:       scheduler.DeviceID(wire.Device),
		Fence:        fenceOf(wire.Fence),
		Outcome:      outcomes[wire.Outcome],
		Code:         wire.Code,
		Reason:       wire.Reason,
		Wall:         durationOfMillis(wire.WallMs),
		CPU:          durationOfMillis(wire.CpuMs),
		Cells:        wire.Cells,
		PeakBytes:    wire.PeakBytes,
		Wrong:        wire.Code == string(fault.CodeWrongResult),
		InvalidProof: wire.Journal.GetSpoiled(),
		LinkRate:     wire.LinkBytesPerSecond,
		Moved:        slices.ContainsFunc(wire.Journal.GetEntries(), func(entry *internalv1.JournalEntry) bool { return entry.Moved != "" }),
	}
	// The journal lists the results of a split proof. An entry's Moved is stolen, hedged, inherited or empty.
	for _, entry := range wire.Journal.GetEntries() {
		if entry.Moved == string(proofsplit.Stolen) {
			report.StolenShards++
		}
	}
	job, ok := digestOf(wire.Job)
	switch {
	case !ok:
		return report, fault.New(fault.CodeField, "report.job: has %d bytes, but must have 32", len(wire.Job))
	case report.Outcome == 0:
		return report, fault.New(fault.CodeField, "report.outcome: %d is unknown", wire.Outcome)
	case len(wire.Code) > maxNameBytes || len(wire.Reason) > maxReasonBytes:
		return report, fault.New(fault.CodeTooBig, "report: the code has %d bytes and the reason has %d, but the limits are %d and %d", len(wire.Code), len(wire.Reason), maxNameBytes, maxReasonBytes)
	}
	if o, ok := feedOutcomes[fault.Code(wire.Code)]; ok && report.Outcome == scheduler.Unavailable {
		report.Outcome = o
	}
	report.Job = job
	return report, nil
}

// restoreLeak turns a bad feed that stands for the refusal of a leak into an invalid witness, which has the right code
// and advice. This leader can have it confirmed, because it gives a hiding job only to workers that refuse leaks.
func restoreLeak(wire *internalv1.PartReport) {
	reason, isLeak := strings.CutPrefix(wire.Reason, scheduler.ReasonLeak)
	if isLeak && wire.Outcome == internalv1.Outcome_OUTCOME_UNAVAILABLE && wire.Code == string(fault.CodeBadFeed) {
		wire.Outcome, wire.Code, wire.Reason = internalv1.Outcome_OUTCOME_INVALID_WITNESS, string(fault.CodeWeakness), reason
	}
}

// deviceName returns the cluster-wide name of a worker's device i, such as "w1/0".
func deviceName(w scheduler.WorkerID, i int) scheduler.DeviceID {
	return scheduler.DeviceID(string(w) + "/" + strconv.Itoa(i))
}
