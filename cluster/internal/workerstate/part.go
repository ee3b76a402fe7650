package workerstate

import (
	"sync/atomic"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/spec"
)

// partPhase is how far a part has come. A part that is given up leaves the books.
type partPhase uint8

const (
	waiting partPhase = iota
	running
	finished // its report waits to be taken
)

// Part is a lease to work on a job on a device. Its exported fields never change, except for the measurements.
type Part struct {
	Job    [32]byte
	Spec   *spec.Spec
	Device *Device
	// TimeLimit limits the time without progress. An older leader sends no TotalTimeLimit, and means the whole time.
	TimeLimit, TotalTimeLimit time.Duration
	Alone                     bool
	Group                     *internalv1.Crew // as granted; nil for a whole proof
	Attached                  *Attachment      // nil unless a caller feeds the witness

	// LinkRate is the bytes a second that it has sent to other workers, or 0. Whoever runs the part sets it before Ended.
	LinkRate float64
	// Pulses grows while the device of a group's part shows that it runs. Whoever runs the part writes it, at any time.
	Pulses atomic.Uint64
	// AwaitedRank is the position of the helper for which an idle coordinator waits, or 0. It is written like Pulses.
	AwaitedRank atomic.Uint32

	proofProgress   atomic.Pointer[progress]           // nil until the device reports its work
	keyProgress     atomic.Pointer[progress]           // nil unless the device has reported its work on the key
	incoming        atomic.Pointer[incomingWitness]    // nil unless the witness is on its way
	step            atomic.Pointer[currentStep]        // nil until the first step has ended
	timeline        atomic.Pointer[partTimeline]       // nil while the part waits for its inputs
	participants    atomic.Pointer[[]*internalv1.Seat] // nil until a Regroup replaces those of Crew
	cells           uint64
	predictedTime   time.Duration    // by the leader
	peakBytes       int64            // predicted
	plan            *internalv1.Plan // as granted; nil if the leader names none
	preempts        bool
	feed            feedState
	inheritsWitness bool   // it counted as fed until the helper that it succeeds had ended
	epoch           uint64 // of the job's keys; 0 if the leader does not say
	fence           Fence
	phase           partPhase
	deadline        time.Time
	runClock
	grantedAt time.Time
	fetched   bool
	fetchedAt time.Time
	unreached []uint32 // seats
	abandoned bool     // given up
	report    *internalv1.PartReport

	taskOffsetUs *uint64 // from the grant to the start of the device's task; only AddSteps uses it
}

// Deadline is when its lease ends, Fence the one under which it stands at present.
func (p *Part) Deadline() time.Time { return p.deadline }
func (p *Part) Fence() Fence        { return p.fence }

// PeakBytes is the memory that the part is predicted to need.
func (p *Part) PeakBytes() int64 { return p.peakBytes }

// Info is what a device is; it does not change.
type Info struct {
	Name    string // unique on its worker
	Kind    string // cpu-avx512, …
	Threads int
	// MemoryBytes is the most that a task may take, 0 for no limit.
	MemoryBytes int64
	// GPUMemoryBytes and HostBytes are 0 unless it is a GPU. See scheduler.Device.GPU.
	GPUMemoryBytes, HostBytes int64
	// UUID identifies its GPU, if it has one whose driver reports that.
	UUID string
	// ShareBytes is 0 unless its GPU has several slots, which are the devices with the same Kind. A task that
	// takes more than this runs alone on the GPU. Only the first slot accepts such a task.
	ShareBytes  int64
	IsExtraSlot bool // it is not the first slot
	// CanPause says that it can pause its running task for another task.
	CanPause bool
}

// Device is a device with its queue.
type Device struct {
	Info
	Index int
	Rates map[string]float64 // cells a second, by family
	// CPUFallbackRates replace Rates while its GPU is set aside.
	CPUFallbackRates map[string]float64
	// Siblings are the other slots of its GPU.
	Siblings []*Device
	// Stage and ResidentBytes are for heartbeats. Whoever runs a part writes them, at any time.
	Stage         atomic.Pointer[string]
	ResidentBytes atomic.Int64

	queue       []*Part // oldest first
	running     *Part
	preemptor   *Part // runs while busy is paused, and may outlast it
	stuck       bool
	gpuSetAside bool // its GPU is set aside
}

// Running is the part that runs, if any does; Waiting counts those behind it.
func (d *Device) Running() *Part    { return d.running }
func (d *Device) WaitingCount() int { return len(d.queue) }

// Next is the part to run next, unless that has to wait for another slot of the GPU.
func (d *Device) Next() *Part {
	if p := d.nextReady(); p != nil && !p.waitsForGPU() {
		return p
	}
	return nil
}

// nextReady is the oldest part whose inputs are here, or known to be missing. A part that pre-empts goes first. A
// part that must be alone waits until it is, and a long part waits for the download of an earlier short part.
func (d *Device) nextReady() (next *Part) {
	shortPartPending := false
	for _, p := range d.queue {
		switch {
		case !p.fetched:
			shortPartPending = shortPartPending || p.Attached == nil && p.predictedTime <= longPartTime
		case p.Alone && len(d.queue) > 1: // It waits until the other parts have left the queue.
		case shortPartPending && p.predictedTime > longPartTime: // It would delay the earlier short part.
		case next == nil || p.preempts && !next.preempts:
			next = p
		}
	}
	return next
}

// hasPart says whether a part of that kind waits or runs.
func (d *Device) hasPart(matches func(*Part) bool) bool {
	for _, p := range d.queue {
		if matches(p) {
			return true
		}
	}
	return d.running != nil && !d.running.abandoned && matches(d.running)
}

// updateRate corrects a device's rate by what a part took.
func (d *Device) updateRate(family string, cells uint64, took time.Duration) {
	if cells == 0 || took <= 0 {
		return
	}
	rate := float64(cells) / took.Seconds()
	if old, ok := d.currentRates()[family]; ok {
		rate = old + (rate-old)*rateSmoothing
	}
	d.currentRates()[family] = rate
}

// rateSmoothing is the weight of the last part in a rate.
const rateSmoothing = 0.25
