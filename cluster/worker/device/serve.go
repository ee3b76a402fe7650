package device

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
)

// Options configure a device's process.
type Options struct {
	Threads       int
	MemoryLimit   int64 // bytes for the whole process; 0 for no limit
	KeyCacheBytes int64 // budget for the cached keys that are not in use; 0 for DefaultKeyCacheBytes
	Now           func() time.Time
	GPU           GPU // nil for none
	// AnnouncesPrepare sets Ready.CanPrepare.
	AnnouncesPrepare bool
	// OnTaskStart, if set, is called before a task is proved. Tests use it to make a device fail.
	OnTaskStart func(witness []byte)
	// HeartbeatInterval is the time between two Progress messages, or 0 for none. A worker's device needs them, because
	// the leader ends a participant's work on a split proof if its device has been silent for one lease period.
	HeartbeatInterval time.Duration
	// ReceiveFile returns the next file that the worker has passed, such as a large witness; see the function
	// ReceiveFile. If it is nil, a request that needs a file ends Serve with an error.
	ReceiveFile func() (file *os.File, padding uint64, err error)
}

// DefaultHeartbeatInterval is the Options.HeartbeatInterval of a worker's device. It is well below the shortest useful
// lease period.
const DefaultHeartbeatInterval = 250 * time.Millisecond

// Serve runs a device: it reads the worker's requests from in, handles them one at a time, and writes the answers to
// out. It returns nil when the input ends between two frames.
//
// A device is a child process of a worker, which does the proving. The worker loads a proving key into it (Load or
// LoadCircuit) and sends a Task, which the device answers with Proved or Failed. A task is a whole proof, or one share
// of a split proof, in which one device is the coordinator and the others are its helpers.
func Serve(in io.Reader, out io.Writer, o Options) error {
	s := &server{o: o, out: out, cpu: device.NewCPU(o.Threads)}
	kind := s.cpu.Name()
	if o.GPU != nil {
		s.gpu, kind = &timedGPU{GPU: o.GPU, now: o.Now}, o.GPU.Kind()
	}
	defer s.releaseState()
	if err := s.handshake(in, kind); err != nil {
		return err
	}
	s.witnessOwner.yielded = make(chan uint64, 1)
	// A second goroutine reads the input, so that a Cancel or the data of a split proof can arrive during a task. That
	// data includes the quotient polynomials, which cannot exceed the memory limit if the device is to hold them.
	incoming := inbox{notify: make(chan struct{}, 1), handleUrgent: s.handleUrgent, quotientBytes: cmp.Or(o.MemoryLimit, math.MaxInt64)}
	go func() {
		defer close(s.witnessOwner.yielded)
		incoming.readLoop(in)
	}()
	return s.serveRequests(&incoming)
}

// handshake announces the device and its kernels to the worker, and reads the header that precedes the requests.
func (s *server) handshake(in io.Reader, kernels string) error {
	if err := WriteMagic(s.out); err != nil {
		return err
	}
	if err := Write(s.out, &Ready{Threads: uint32(s.cpu.Workers()), Kernels: kernels, CanPrepare: s.o.AnnouncesPrepare}); err != nil {
		return err
	}
	if err := ReadMagic(in); err != nil {
		return fmt.Errorf("device: %w", err)
	}
	return nil
}

// serveRequests handles the queued requests until the input ends, and gives memory back while the device is idle.
func (s *server) serveRequests(incoming *inbox) error {
	// The idle timer fires up to twice after the last request: first to wipe the buffers, and then to free them.
	idle, wiped := time.NewTimer(idleAfter), false
	for {
		select {
		case <-incoming.notify:
			for entry, ok := incoming.take(); ok; entry, ok = incoming.take() {
				// A truncated frame can wrap io.EOF too, but is not a clean end of the input.
				if errors.Is(entry.err, io.EOF) && !errors.Is(entry.err, ErrFrame) {
					return nil
				}
				if entry.err != nil {
					return entry.err
				}
				if err := s.handle(entry); err != nil {
					return err
				}
			}
			wiped = false
			idle.Reset(s.idleTimeout())
		case <-idle.C:
			s.releaseState()
			s.wipeAfterHidingTask()
			if retention := s.bufferRetention(); retention > 0 && !wiped {
				s.wipeBuffers()
				wiped = true
				idle.Reset(retention)
			} else {
				s.freeBuffers()
			}
			runtime.GC() // Pooled buffers survive one collection.
			debug.FreeOSMemory()
		}
	}
}

// server is the state of a device's process. Its mutable fields belong to the goroutine of Serve, except for the atomic
// fields, witnessOwner and out, which the goroutines for input, heartbeats, reports and links also use.
//
// A device normally forgets a proof when its task ends. But if a helper loses its coordinator, a new coordinator may
// resume the proof, and the helper's work would have to be repeated. The helper therefore keeps its participant state
// (the data that it holds of the proof) until an unrelated request arrives (keepsStateFor) or idleTimeout expires. A
// Prepare leaves such a state too.
type server struct {
	o              Options
	out            io.Writer
	cpu            *device.CPU
	gpu            *timedGPU   // nil for none
	keys           []loadedKey // most recently used last
	predictor      family.Predictor
	warmedUp       bool  // the process has proved a calibration sample
	calibrationErr error // the GPU computed a sample wrongly; every task fails with this error, to inform the leader
	// fastestSample is the time of the fastest sample, and its work as engine.Cells counts it.
	fastestSample Usage
	grindTryTime  float64 // the nanoseconds for one try of grinding, or 0 before the first sample

	state       engine.StateHolder // the participant state
	stateSpecID spec.ID            // the spec of the proof to which state belongs; zero while state is empty
	// prepared is the time that a Prepare has spent on the state. It is nil unless that state awaits its first task.
	prepared *Usage
	// readsInPlace says that the latest task has the memory to read the worker's file, and does not take it over.
	readsInPlace bool
	// stateWitnessReleases release the witnesses of the tasks that have used state. They are deferred until
	// releaseState, because the state may still read its traces from those witnesses.
	stateWitnessReleases []func()
	witnessOwner         witnessOwner
	needsWipe            bool                        // a hiding (zero-knowledge) task has run since the last wipe
	pendingCancels       atomic.Int32                // the Cancel messages that have arrived and have no answer yet
	stepCount            atomic.Uint64               // see Progress.StepCount
	awaitedRank          atomic.Uint32               // see Progress.AwaitedRank
	keyProgress          atomic.Pointer[KeyProgress] // nil unless a key has advanced since the last heartbeat
	writeMu              sync.Mutex                  // guards out
}

// write sends a message to the worker. Any goroutine may call it.
func (s *server) write(m Message) error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	return Write(s.out, m)
}

// handle carries out one request, and writes its answer. A failed request is answered with Failed. handle returns only
// errors of the pipes, of passed files and of the protocol, which end the process.
func (s *server) handle(request inboxEntry) error {
	m := request.message
	if !s.keepsStateFor(m) {
		s.releaseState()
		s.wipeAfterHidingTask()
	}
	defer s.wipeAfterHidingTask() // after the answer, which it would otherwise delay
	defer s.startHeartbeat(request)()
	switch m := m.(type) {
	case *Load:
		return s.loadKey(m)
	case *LoadCircuit:
		return s.loadCircuit(m)
	case *Task:
		return s.handleTask(m, request.links)
	case *Prepare:
		return s.prepare(m, request.arrival)
	case *Calibrate:
		return s.calibrate(m)
	case *Cancel:
		return s.finishCancel()
	case *Leave: // It has no answer, and any release has happened above.
		return nil
	}
	return fmt.Errorf("%w: kind %d: not a message for a device", ErrFrame, m.kind())
}

// keepsStateFor reports whether the participant state and the witness of the last task survive the request m:
//
//	a Task for the same spec that uses the kept witness           yes
//	a group task for the spec that was prepared                   yes
//	a Task for the same spec that resumes with its own witness    yes, unless the state has claimed its witness
//	a Leave, which asks to release them                           only if it does not name the witness's last task
//	any other request                                             no
func (s *server) keepsStateFor(m Message) bool {
	switch m := m.(type) {
	case *Leave:
		return s.witnessOwner.witnessOfTask(m.ID) == nil
	case *Task:
		if spec.IDOf(m.Spec) != s.stateSpecID {
			return false
		}
		if m.UsesKeptWitness || (s.prepared != nil && m.Role != Whole) {
			return true
		}
		// A claimed witness is one whose memory the device has taken over from the worker (see Claim). There is no
		// memory for the task's copy beside it.
		return m.Role&Resumes != 0 && s.witnessOwner.claimedWitness() == nil
	}
	return false
}

// handleTask proves a task, reports its progress, and answers with Proved or Failed.
func (s *server) handleTask(t *Task, links *taskLinks) error {
	release, err := s.openWitness(t)
	if err != nil {
		return err
	}
	meter := newMeter(s.o.Now)
	meter.include(s.prepared)
	s.readsInPlace = false
	reports := &reporter{taskID: t.ID, write: s.write, steps: stepLog{now: s.o.Now, began: meter.start}}
	o := s.engineOptions(func(stage stark.Stage) {
		meter.beginStage(stage)
		s.stepCount.Add(1)
		reports.beginStage(stage)
	})
	o.Progress = reports.recordProgress
	result, err := s.runProver(t, links, reports, o)
	reports.stop()
	s.stateWitnessReleases = append(s.stateWitnessReleases, release)
	s.prepared = nil
	// Only a helper that has lost its coordinator keeps its state. A memory file that it was to take over, but has not,
	// leaves no memory for that. Without Ready.CanPrepare, the worker would not release a state that reads its file.
	mayKeepFile := s.witnessOwner.claimedWitness() != nil || (s.readsInPlace && s.o.AnnouncesPrepare)
	if (t.WitnessInFile && !mayKeepFile) || !errors.Is(err, errOrphaned) {
		s.releaseState()
	}
	usage := meter.end()
	if s.gpu != nil {
		_ = s.write(s.gpu.takeWorkReport(t.ID)) // A broken pipe is detected when the answer is written.
		if errors.Is(err, shard.ErrWrong) {
			s.gpu.Trim() // The fault may lie in what the GPU keeps between proofs.
		}
	}
	if err != nil {
		return s.write(failureMessage(t.ID, usage, err))
	}
	usage.Cells = result.cells
	return s.write(&Proved{ID: t.ID, Usage: usage, File: result.file})
}

// runProver finds the task's key, frees memory for the proof, and computes the proof or this device's share of it.
func (s *server) runProver(t *Task, links *taskLinks, reports *reporter, o engine.Options) (proof, error) {
	sp, err := spec.Decode(t.Spec)
	err = cmp.Or(s.calibrationErr, s.checkCancelled(), err)
	if err != nil {
		return proof{}, err
	}
	if t.UsesKeptWitness && t.Witness == nil {
		return proof{}, errWitnessGone
	}
	if jobspec.KindOf(sp).Key == jobspec.NoKey {
		return importProof(sp, t.Witness)
	}
	k, err := s.lookUpKey(sp)
	if err != nil {
		return proof{}, err
	}
	if jobspec.KindOf(sp).Key == jobspec.RegisteredKey {
		o.Device = s.circuitCPU()
		o.Begin = withPeakReset(o.Begin)
	}
	s.readsInPlace = s.planMemory(t, k, &o) && !t.UsesKeptWitness
	if s.o.OnTaskStart != nil {
		s.o.OnTaskStart(t.Witness)
	}
	if circuit, ok := k.(circuitKey); ok {
		// The worker has already checked the digest of a witness that came in a memory file.
		circuit.witnessInfo.Checked = t.WitnessInFile || t.UsesKeptWitness
		s.needsWipe = s.needsWipe || circuit.Hides()
		if w := s.witnessOwner.witnessOfTask(t.ID); w != nil && !s.readsInPlace {
			circuit.witnessInfo.Handover = w.Witness
		}
		k = circuit
	}
	if t.Role != Whole {
		return s.proveInGroup(t, links, reports, k, sp, o)
	}
	return k.Make(sp, t.Witness, o)
}

// withPeakReset wraps a stage hook so that the peak memory is reset when StagePrepare begins. The buffers of a larger,
// earlier job have just been freed then, and must not count as this task's peak.
func withPeakReset(begin func(stark.Stage)) func(stark.Stage) {
	return func(stage stark.Stage) {
		if stage == stark.StagePrepare {
			resetPeak()
		}
		begin(stage)
	}
}

// planMemory makes two decisions before a proof. It chooses whether the witness stays with the worker, or may be taken
// over to save memory (see Claim). Under a memory limit, it also evicts cached keys until the proof fits, or sets
// o.FreeMemory so that the engine does.
func (s *server) planMemory(t *Task, key prover, o *engine.Options) (workerKeepsWitness bool) {
	// A participant of a split reads the traces in the worker's file if even the whole proof would fit beside it. That
	// saves a copy and its new pages, and the worker can send the witness to a joining helper while this process is busy.
	// Without a limit, only a coordinator that begins alone does so, because it holds the data of all shards anyway.
	if s.o.MemoryLimit <= 0 {
		return t.Role == Coordinates|AcceptsHelpers && len(t.Cut.Shares) == 1
	}
	needBytes, witnessBytes := key.PeakBytes(t.Witness, o.Device.Workers()), int64(len(t.Witness))
	workerKeepsWitness = t.Role != Whole && needBytes+witnessBytes <= s.o.MemoryLimit
	if workerKeepsWitness {
		needBytes += witnessBytes
	}
	// A whole proof that does not fit in normal mode may run in a mode that needs less, so the evictions wait until the
	// engine has chosen the mode.
	if t.Role == Whole && needBytes > s.o.MemoryLimit {
		o.FreeMemory = s.freeMemoryForMode
	} else {
		s.freeMemory(needBytes, 1 /* inUse */) // That is the task's key, which lookUpKey has put last.
	}
	return workerKeepsWitness
}

// CircuitThreads is the number of threads for which registered.Prepare predicts the memory of a job.
const CircuitThreads = engine.PlannedWorkers

// circuitCPU returns the CPU device for registered (user-defined) circuits, which has at most CircuitThreads threads.
// With more threads, a job could need more memory than the leader planned.
func (s *server) circuitCPU() *device.CPU {
	return device.NewCPU(min(s.cpu.Workers(), CircuitThreads))
}

func (s *server) engineOptions(begin func(stark.Stage)) engine.Options {
	o := engine.Options{Device: s.cpu, Plan: shard.DefaultPlan(), MemoryLimit: s.o.MemoryLimit, KeepMemory: true, Begin: begin, Stop: s.checkCancelled}
	if s.gpu != nil {
		o.Accelerator = s.gpu.accelerator()
	}
	return o
}
