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

	"rpp-node/cluster/jobspec"
	"rpp-node/prover/device"
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/proving"
	"rpp-node/prover/shard"
	"rpp-node/prover/spec"
	"rpp-node/prover/stark"
)

// Options say how a device works.
type Options struct {
	Threads       int
	MemoryLimit   int64 // bytes of the process; 0 for none
	KeyCacheBytes int64 // of memory for keys that are kept beside the one in use; 0 for DefaultKeyCacheBytes
	Now           func() time.Time
	GPU           GPU // nil for none
	// OnTaskStart, if set, is told of each task before it is proved. Tests make a device fail
	// there.
	OnTaskStart func(witness []byte)
	// HeartbeatInterval is the time between two Progress messages, or 0 for none. A worker's device needs them, because the
	// leader ends a group's part if its device has been silent for one lease period.
	HeartbeatInterval time.Duration
	// OmitDetailFrames leaves out the frames that a worker must ask for with DetailVariable.
	OmitDetailFrames bool
	// ReportSteps has the device report the steps of a running task.
	ReportSteps bool
	// ReportKeyProgress has the device report how far it has come with a key.
	ReportKeyProgress bool
	// ReceiveFile receives the memory file of an attached task; see ReceiveFile. Nil refuses such tasks.
	ReceiveFile func() (file *os.File, padding uint64, err error)
}

// SetDetail selects the frames that a worker reads, from the value that the worker has given DetailVariable.
func (o *Options) SetDetail(value string) {
	o.OmitDetailFrames = value == ""
	o.ReportSteps = value == detailSteps || value == DetailAll
	o.ReportKeyProgress = value == DetailAll
}

// DefaultHeartbeatInterval is the Options.HeartbeatInterval of a worker's device. It is well below the shortest useful lease period.
const DefaultHeartbeatInterval = 250 * time.Millisecond

// Serve speaks for a device until the input ends, which is no error.
func Serve(in io.Reader, out io.Writer, o Options) error {
	s := &server{o: o, out: out, cpu: device.NewCPU(o.Threads)}
	kind := s.cpu.Name()
	if o.GPU != nil {
		s.gpu, kind = &timedGPU{GPU: o.GPU, now: o.Now}, o.GPU.Kind()
	}
	defer s.releaseState()
	if err := WriteMagic(out); err != nil {
		return err
	}
	if err := Write(out, &Ready{Threads: uint32(s.cpu.Workers()), Kernels: kind}); err != nil {
		return err
	}
	if err := ReadMagic(in); err != nil {
		return fmt.Errorf("device: %w", err)
	}
	s.witnessOwner.yielded = make(chan uint64, 1)
	incoming := inbox{notify: make(chan struct{}, 1), handleUrgent: s.handleUrgent, quotientBytes: cmp.Or(o.MemoryLimit, math.MaxInt64)}
	go func() {
		defer close(s.witnessOwner.yielded)
		incoming.readLoop(in)
	}()
	idle, wiped := time.NewTimer(idleAfter), false
	for {
		select {
		case <-incoming.notify:
			for entry, ok := incoming.take(); ok; entry, ok = incoming.take() {
				if errors.Is(entry.err, io.EOF) && !errors.Is(entry.err, ErrFrame) {
					return nil
				}
				if entry.err != nil {
					return entry.err
				}
				if err := s.handle(entry.message, entry.links); err != nil {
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

type server struct {
	o              Options
	out            io.Writer
	cpu            *device.CPU
	gpu            *timedGPU   // nil for none
	keys           []loadedKey // most recently used last
	predictor      proving.Predictor
	warmedUp       bool  // it has proved a sample
	calibrationErr error // with a sample: every task is answered with it, for the leader to hear
	// fastestSample is the time of the fastest sample, and its work as driver.Cells counts it.
	fastestSample Usage

	state       engine.StateHolder
	stateSpecID spec.ID // zero while it is empty
	// stateWitnessReleases release the witnesses of the seat's earlier tasks. The seat may read its traces from there.
	stateWitnessReleases []func()
	witnessOwner         witnessOwner
	needsWipe            bool                        // a hiding task has run since the buffers were last wiped
	pendingCancels       atomic.Int32                // the Cancel messages that have arrived and have no answer yet
	stepCount            atomic.Uint64               // for Progress
	awaitedRank          atomic.Uint32               // for Progress
	keyProgress          atomic.Pointer[KeyProgress] // nil unless a key has advanced since the last pulse
	writeMu              sync.Mutex                  // guards out
}

func (s *server) write(m Message) error {
	if s.o.OmitDetailFrames {
		switch detailed := m.(type) {
		case *Advance:
			return nil
		case *Progress:
			m = &Progress{StepCount: detailed.StepCount}
		}
	}
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	return Write(s.out, m)
}

// handle does what a message asks. Its errors are those of the pipes: they end the device.
func (s *server) handle(m Message, links *taskLinks) error {
	if !s.keepsStateFor(m) {
		s.releaseState()
		s.wipeAfterHidingTask()
	}
	defer s.wipeAfterHidingTask() // after the answer, which it would otherwise delay
	defer s.startHeartbeat(m)()
	switch m := m.(type) {
	case *Load:
		return s.loadKey(m)
	case *LoadCircuit:
		return s.loadCircuit(m)
	case *Task:
		return s.handleTask(m, links)
	case *Calibrate:
		return s.calibrate(m)
	case *Cancel:
		return s.finishCancel()
	case *Leave:
		return nil
	}
	return fmt.Errorf("%w: kind %d: not a message for a device", ErrFrame, m.kind())
}

// keepsStateFor reports whether the seat of the last task, with its witness, stays for a message.
func (s *server) keepsStateFor(m Message) bool {
	switch m := m.(type) {
	case *Leave:
		return s.witnessOwner.witnessOfTask(m.ID) == nil
	case *Task: // A seat that has its witness has no room for another copy.
		return spec.IDOf(m.Spec) == s.stateSpecID && (m.UsesKeptWitness || m.Role&Resumes != 0 && s.witnessOwner.claimedWitness() == nil)
	}
	return false
}

func (s *server) handleTask(t *Task, links *taskLinks) error {
	release, err := s.openWitness(t)
	if err != nil {
		return err
	}
	meter := newMeter(s.o.Now)
	reports := &reporter{taskID: t.ID, write: s.write}
	if s.o.ReportSteps {
		reports.steps = &stepLog{now: s.o.Now, began: meter.start}
	}
	o := s.engineOptions(func(stage stark.Stage) {
		meter.beginStage(stage)
		s.stepCount.Add(1)
		reports.beginStage(stage)
	})
	o.Progress = reports.recordProgress
	result, err := s.runProver(t, links, reports, o)
	reports.stop()
	s.stateWitnessReleases = append(s.stateWitnessReleases, release)
	if dropsState := t.WitnessInFile && s.witnessOwner.claimedWitness() == nil; dropsState || !errors.Is(err, errOrphaned) {
		s.releaseState()
	}
	usage := meter.end()
	if s.gpu != nil {
		_ = s.write(s.gpu.takeWorkReport(t.ID)) // as above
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

func (s *server) runProver(t *Task, links *taskLinks, reports *reporter, o engine.Options) (proof, error) {
	sp, err := spec.Decode(t.Spec)
	if err = cmp.Or(s.calibrationErr, s.checkCancelled(), err); err != nil {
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
		begin := o.Begin
		o.Begin = func(stage stark.Stage) {
			if stage == stark.StagePrepare { // the buffers of a larger job before this one have just been given back
				resetPeak()
			}
			begin(stage)
		}
	}
	// A proof that begins alone holds all its blocks, so the witness adds little. If there is room, the worker keeps the
	// witness, and can send it to a joiner while this process is busy.
	workerKeepsWitness := t.Role == Coordinates|AcceptsHelpers && len(t.Cut.Shares) == 1
	if s.o.MemoryLimit > 0 {
		needBytes, witnessBytes := k.PeakBytes(t.Witness, o.Device.Workers()), int64(len(t.Witness))
		if workerKeepsWitness = workerKeepsWitness && needBytes+witnessBytes <= s.o.MemoryLimit; workerKeepsWitness {
			needBytes += witnessBytes
		}
		if t.Role == Whole && needBytes > s.o.MemoryLimit {
			o.FreeMemory = s.freeMemoryForMode
		} else {
			s.freeMemory(needBytes, 1)
		}
	}
	if s.o.OnTaskStart != nil {
		s.o.OnTaskStart(t.Witness)
	}
	if circuit, ok := k.(circuitKey); ok {
		circuit.witnessInfo.Checked = t.WitnessInFile || t.UsesKeptWitness // The worker has checked a witness that is in a memory file.
		s.needsWipe = s.needsWipe || circuit.Hides()
		if w := s.witnessOwner.witnessOfTask(t.ID); w != nil && !workerKeepsWitness {
			circuit.witnessInfo.Handover = w.Witness
		}
		k = circuit
	}
	if t.Role != Whole {
		return s.proveInGroup(t, links, reports, k, sp, o)
	}
	return k.Make(sp, t.Witness, o)
}

// CircuitThreads is the number of threads for which registered.Prepare predicts the memory of a job.
const CircuitThreads = driver.PlannedWorkers

// circuitCPU proves registered circuits. With more threads, a job could need more memory than the leader planned.
func (s *server) circuitCPU() *device.CPU {
	return device.NewCPU(min(s.cpu.Workers(), CircuitThreads))
}

func (s *server) engineOptions(begin func(stark.Stage)) engine.Options {
	o := engine.Options{Device: s.cpu, Plan: shard.DefaultPlan(), MemoryLimit: s.o.MemoryLimit, KeepMemory: true, Begin: begin, Stop: s.checkCancelled}
	if s.gpu != nil {
		o.Accelerator = s.gpu
	}
	return o
}
