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
	// Started, if set, is told of each task before it is proved. Tests make a device fail
	// there.
	Started func(witness []byte)
	// HeartbeatInterval is the time between two Progress messages, or 0 for none. A worker's device needs them, because the
	// leader ends a group's part if its device has been silent for one lease period.
	HeartbeatInterval time.Duration
	// NoDetail leaves out the frames that a worker must ask for with DetailVariable.
	NoDetail bool
	// Steps has the device report the steps of a running task.
	Steps bool
	// Keys has the device report how far it has come with a key.
	Keys bool
	// File receives the memory file of an attached task; see StandardFile. Nil refuses such tasks.
	File func() (file *os.File, padding uint64, err error)
}

// SetDetail selects the frames that a worker reads, from the value that the worker has given DetailVariable.
func (o *Options) SetDetail(value string) {
	o.NoDetail = value == ""
	o.Steps = value == detailSteps || value == DetailAll
	o.Keys = value == DetailAll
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
	defer s.leave()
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
			s.leave()
			s.wipe()
			if kept := s.buffersKept(); kept > 0 && !wiped {
				s.wipeBuffers()
				wiped = true
				idle.Reset(kept)
			} else {
				s.freeBuffers()
			}
			runtime.GC() // Pooled buffers survive one collection.
			debug.FreeOSMemory()
		}
	}
}

type server struct {
	o     Options
	out   io.Writer
	cpu   *device.CPU
	gpu   *timedGPU   // nil for none
	keys  []loadedKey // most recently used last
	costs proving.Predictor
	warm  bool  // it has proved a sample
	wrong error // with a sample: every task is answered with it, for the leader to hear
	// fastest is the time of the fastest sample, and its work as driver.Cells counts it.
	fastest Usage

	state       engine.StateHolder
	stateSpecID spec.ID // zero while it is empty
	// stateWitnessReleases release the witnesses of the seat's earlier tasks. The seat may read its traces from there.
	stateWitnessReleases []func()
	witnessOwner         witnessOwner
	hidden               bool                        // a hiding task has run since the buffers were last wiped
	cancels              atomic.Int32                // the Cancel messages that have arrived and have no answer yet
	stepCount            atomic.Uint64               // for Progress
	awaitedRank          atomic.Uint32               // for Progress
	keyProgress          atomic.Pointer[KeyProgress] // nil unless a key has advanced since the last pulse
	writing              sync.Mutex                  // guards out
}

func (s *server) write(m Message) error {
	if s.o.NoDetail {
		switch detailed := m.(type) {
		case *Advance:
			return nil
		case *Progress:
			m = &Progress{StepCount: detailed.StepCount}
		}
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	return Write(s.out, m)
}

// handle does what a message asks. Its errors are those of the pipes: they end the device.
func (s *server) handle(m Message, links *taskLinks) error {
	if !s.keepsStateFor(m) {
		s.leave()
		s.wipe()
	}
	defer s.wipe() // after the answer, which it would otherwise delay
	defer s.startHeartbeat(m)()
	switch m := m.(type) {
	case *Load:
		return s.loadKey(m)
	case *LoadCircuit:
		return s.loadCircuit(m)
	case *Task:
		return s.prove(m, links)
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
		return s.witnessOwner.belongsTo(m.ID) == nil
	case *Task: // A seat that has its witness has no room for another copy.
		return spec.IDOf(m.Spec) == s.stateSpecID && (m.Kept || m.Role&Resumes != 0 && s.witnessOwner.taken() == nil)
	}
	return false
}

func (s *server) prove(t *Task, links *taskLinks) error {
	release, err := s.witness(t)
	if err != nil {
		return err
	}
	meter := newMeter(s.o.Now)
	reports := &reporter{id: t.ID, write: s.write}
	if s.o.Steps {
		reports.steps = &stepLog{now: s.o.Now, began: meter.start}
	}
	o := s.options(func(stage stark.Stage) {
		meter.begin(stage)
		s.stepCount.Add(1)
		reports.begin(stage)
	})
	o.Progress = reports.advance
	made, err := s.attempt(t, links, reports, o)
	reports.end()
	s.stateWitnessReleases = append(s.stateWitnessReleases, release)
	if dropsState := t.Attached && s.witnessOwner.taken() == nil; dropsState || !errors.Is(err, errOrphaned) {
		s.leave()
	}
	usage := meter.end()
	if s.gpu != nil {
		_ = s.write(s.gpu.work(t.ID)) // as above
		if errors.Is(err, shard.ErrWrong) {
			s.gpu.Trim() // The fault may lie in what the GPU keeps between proofs.
		}
	}
	if err != nil {
		return s.write(failure(t.ID, usage, err))
	}
	usage.Cells = made.cells
	return s.write(&Proved{ID: t.ID, Usage: usage, File: made.file})
}

func (s *server) attempt(t *Task, links *taskLinks, reports *reporter, o engine.Options) (proof, error) {
	sp, err := spec.Decode(t.Spec)
	if err = cmp.Or(s.wrong, s.stop(), err); err != nil {
		return proof{}, err
	}
	if t.Kept && t.Witness == nil {
		return proof{}, errNotKept
	}
	if jobspec.KindOf(sp).Key == jobspec.NoKey {
		return imported(sp, t.Witness)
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
	leavesWitness := t.Role == Coordinates|Open && len(t.Cut.Shares) == 1
	if s.o.MemoryLimit > 0 {
		need, witness := k.PeakBytes(t.Witness, o.Device.Workers()), int64(len(t.Witness))
		if leavesWitness = leavesWitness && need+witness <= s.o.MemoryLimit; leavesWitness {
			need += witness
		}
		if t.Role == Whole && need > s.o.MemoryLimit {
			o.FreeMemory = s.freeMemoryForMode
		} else {
			s.freeMemory(need, 1)
		}
	}
	if s.o.Started != nil {
		s.o.Started(t.Witness)
	}
	if circuit, ok := k.(circuitKey); ok {
		circuit.witnessInfo.Checked = t.Attached || t.Kept // The worker has checked a witness that is in a memory file.
		s.hidden = s.hidden || circuit.Hides()
		if w := s.witnessOwner.belongsTo(t.ID); w != nil && !leavesWitness {
			circuit.witnessInfo.Handover = w.Witness
		}
		k = circuit
	}
	if t.Role != Whole {
		return s.share(t, links, reports, k, sp, o)
	}
	return k.Make(sp, t.Witness, o)
}

// CircuitThreads is the number of threads for which registered.Prepare predicts the memory of a job.
const CircuitThreads = driver.PlannedWorkers

// circuitCPU proves registered circuits. With more threads, a job could need more memory than the leader planned.
func (s *server) circuitCPU() *device.CPU {
	return device.NewCPU(min(s.cpu.Workers(), CircuitThreads))
}

func (s *server) options(begin func(stark.Stage)) engine.Options {
	o := engine.Options{Device: s.cpu, Plan: shard.DefaultPlan(), MemoryLimit: s.o.MemoryLimit, KeepMemory: true, Begin: begin, Stop: s.stop}
	if s.gpu != nil {
		o.Accelerator = s.gpu
	}
	return o
}
