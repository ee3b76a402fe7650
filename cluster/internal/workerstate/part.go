package workerstate

import (
	"sync/atomic"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/definition/spec"
)

// partPhase is the stage of a part's life.
//
//	grant --> waiting --Run--> running --RunDone--> finished
//
// A part can be abandoned in any phase, which removes it from the State and leaves its phase unchanged.
type partPhase uint8

const (
	waiting  partPhase = iota // in its device's queue, while its inputs are fetched and afterwards
	running                   // on its device, possibly paused
	finished                  // its report waits for the leader's acknowledgement
)

// Part is one device's work on one job: a whole proof, or one participant's share of a split proof, which a group of
// devices makes together. The leader grants a part under a lease. The worker queues it on the device, fetches its
// inputs, runs it, and keeps its report until the leader has acknowledged it.
//
// State makes those transitions, and its owner, the worker, performs the I/O and holds a lock around each call. That
// lock guards the fields that change, unless their comment says otherwise. The atomic fields need no lock: they carry
// progress from the running proof to the heartbeats.
type Part struct {
	// These fields never change.
	Job    [32]byte
	Spec   *spec.Spec
	Device *Device
	// TimeLimit limits the time without progress, and TotalTimeLimit the whole run. Without a TotalTimeLimit,
	// TimeLimit limits the whole run too.
	TimeLimit, TotalTimeLimit time.Duration
	Alone                     bool             // the device must have no other part at the same time
	Group                     *internalv1.Crew // the devices that share the proof, as granted; nil if it is not split
	Attached                  *Attachment      // nil unless the client sends the witness directly (see feed.go)

	// LinkRate is the rate at which the part has sent to other workers, in bytes per second, or 0 if it is unknown. The
	// owner sets it before State.RunDone.
	LinkRate float64
	// Pulses counts the signs of life from the device's process, if the part belongs to a group. The goroutine that
	// runs the part increments it.
	Pulses atomic.Uint64
	// AwaitedRank is the rank of the helper for which an idle coordinator waits, or 0. The goroutine that runs
	// the part sets it.
	AwaitedRank atomic.Uint32

	// These fields record how far the part has come, and who else works on its proof.
	proofProgress atomic.Pointer[progress]           // nil until the device reports its work
	keyProgress   atomic.Pointer[progress]           // nil unless the device has reported its work on the key
	incoming      atomic.Pointer[incomingWitness]    // nil unless the witness is being received
	step          atomic.Pointer[currentStep]        // nil until the first step has ended
	timeline      atomic.Pointer[partTimeline]       // nil while the part waits for its inputs
	participants  atomic.Pointer[[]*internalv1.Seat] // nil until the leader changes the participants in Group

	// These fields are set when the part is granted, and never change.
	predictedTime time.Duration    // by the leader; 0 if unknown
	peakBytes     int64            // predicted
	plan          *internalv1.Plan // how to make the proof (see plan.go); nil if the leader names no plan
	preempts      bool             // the device may pause its running part for this part

	// These fields follow the part through its phases.
	// UnpredictedBytes is the memory of the witness's file that peakBytes does not include.
	UnpredictedBytes int64
	feed             feedState // how far the client is with sending the witness (see feed.go)
	feedBeganAt      time.Time // the start of the latest feed
	inheritsWitness  bool      // it reuses the witness of its device's previous part (see takeover.go)
	epoch            uint64    // the generation of the job's circuit keys, or 0 if unknown; it never changes
	fence            Fence     // the ID of the current lease
	phase            partPhase
	deadline         time.Time // the end of the lease
	runClock
	grantedAt time.Time // it never changes
	fetched   bool      // the inputs have arrived, or fetching them has failed
	fetchedAt time.Time
	unreached []uint32               // the ranks in its group that it could not connect to
	abandoned bool                   // it has been removed from the State
	report    *internalv1.PartReport // nil unless it is finished and not abandoned

	taskOffsetUs *uint64 // from the grant to the start of the device's task; only AddSteps uses it
}

// Deadline returns the end of the part's lease, and Fence returns the lease's current ID.
func (p *Part) Deadline() time.Time { return p.deadline }
func (p *Part) Fence() Fence        { return p.fence }

// PeakBytes is the memory that the part is predicted to need.
func (p *Part) PeakBytes() int64 { return p.peakBytes }

// usedBytes is the memory of a running part: the predicted or the measured amount, whichever is larger.
func (p *Part) usedBytes() int64 {
	return max(p.peakBytes+p.UnpredictedBytes, p.Device.ResidentBytes.Load())
}

// Info describes a device. It never changes.
type Info struct {
	Name    string // unique on its worker
	Kind    string // cpu-avx512, …
	Threads int
	// MemoryBytes is the most that a task may take, 0 for no limit.
	MemoryBytes int64
	// GPUMemoryBytes and HostBytes are the GPU memory and the main memory that a task on a GPU may take. Both are 0 for
	// a CPU.
	GPUMemoryBytes, HostBytes int64
	// UUID identifies the device's GPU. It is empty for a CPU, or if the driver reports no UUID.
	UUID string
	// Several devices, called slots, can share one GPU, so that it proves several small tasks at once. They have the
	// same Kind. ShareBytes is the GPU memory of each slot, or 0 if the device is not a slot. A task that needs more
	// runs alone on the GPU, and only the first slot accepts such a task.
	ShareBytes  int64
	IsExtraSlot bool // the device is not the first slot of its GPU
	// CanPause says that the device can pause its running task for another task.
	CanPause bool
}

// Device is a set of CPU cores, a GPU or a slot of a GPU. It runs one part at a time, and queues the others.
type Device struct {
	Info
	Index int                // in State.Devices
	Rates map[string]float64 // its speed in trace cells per second, by circuit ("family" or "family/variant")
	// CPUFallbackRates replace Rates while the device's GPU is set aside after a failure, and the CPU proves instead.
	CPUFallbackRates map[string]float64
	// Siblings are the other slots of its GPU.
	Siblings []*Device
	// Stage and ResidentBytes (the device's memory use when last measured) appear in heartbeats. The goroutine that runs
	// a part writes them without a lock.
	Stage         atomic.Pointer[string]
	ResidentBytes atomic.Int64

	queue       []*Part // oldest first
	running     *Part   // set from Run until RunDone, even if the part is paused or abandoned
	preemptor   *Part   // runs while the running part is paused, and may outlast that part
	stuck       bool    // its process hangs and cannot be killed
	gpuSetAside bool    // its GPU is out of service after a failure

	calibrated map[string]float64 // the values of Rates before proofs have changed them
}

// Running returns the running part or nil, and WaitingCount returns the number of queued parts.
func (d *Device) Running() *Part    { return d.running }
func (d *Device) WaitingCount() int { return len(d.queue) }

// Next returns the part to run next. It returns nil if no part is ready, or if that part must wait for another slot of
// the GPU.
func (d *Device) Next() *Part {
	if p := d.nextReady(); p != nil && !p.waitsForGPU() {
		return p
	}
	return nil
}

// nextReady returns the queued part whose turn it is, or nil. That is normally the oldest part whose inputs have
// arrived, so that a slow download does not leave the device idle. There are three exceptions:
//
//   - A part that pre-empts goes before the others.
//   - A part that must run Alone waits until it is the only part in the queue.
//   - A long part (over longPartTime) does not overtake a short part that is downloading its inputs. For example, a
//     60 s proof would otherwise delay a 1 s proof by a minute, to save a moment of idleness. A short part whose witness
//     comes from the client does not hold it back.
func (d *Device) nextReady() (next *Part) {
	shortPartDownloading := false // among the parts before p
	for _, p := range d.queue {
		isLong := p.predictedTime > longPartTime
		switch {
		case !p.fetched:
			isDownload := p.Attached == nil
			if isDownload && !isLong {
				shortPartDownloading = true
			}
		case p.Alone && len(d.queue) > 1: // It waits.
		case isLong && shortPartDownloading: // It waits.
		case next == nil || (p.preempts && !next.preempts):
			next = p
		}
	}
	return next
}

// hasPart reports whether a queued part, or the running part unless it is abandoned, matches.
func (d *Device) hasPart(matches func(*Part) bool) bool {
	for _, p := range d.queue {
		if matches(p) {
			return true
		}
	}
	return d.running != nil && !d.running.abandoned && matches(d.running)
}

// updateRate adds a finished proof to the exponential moving average of the device's rate for a family.
func (d *Device) updateRate(family string, cells uint64, took time.Duration) {
	if cells == 0 || took <= 0 {
		return
	}
	rate := float64(cells) / took.Seconds()
	if old, ok := d.currentRates()[family]; ok {
		if !d.gpuSetAside && d.calibrated[family] == 0 {
			d.calibrated[family] = old
		}
		rate = old + (rate-old)*rateSmoothing
	}
	d.currentRates()[family] = rate
}

// rateSmoothing is the weight of the last part in a rate.
const rateSmoothing = 0.25
