package child

import (
	"errors"
	"sync"

	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/usercircuit/registered"
)

// A device proves in a child process, to which the worker sends tasks through a pipe. If a task were sent only after the
// previous result had been read, the process would idle in between. Device.Next therefore sends one task in advance,
// and the process starts this queued task as soon as the running task ends. While task A runs and B is queued, the
// worker's next choice has one of three outcomes:
//
//	the worker runs   the process           what happens
//	B                 has B or has run it   Device.Run sends nothing, and only reads B's replies
//	C                 has not begun B       a Drop message withdraws B, and C is sent
//	C                 has begun B           the Drop is too late, so B is cancelled and C is sent again (errStaleTask)
//
// Task IDs count up from 1. readReply can therefore recognise the replies to B, whose ID is lower than that of C.

// pipeline records the keys and tasks that have been sent to a process.
type pipeline struct {
	// sendMu is held while a request is sent, and for the whole time that a key is being loaded.
	sendMu     sync.Mutex
	loadedKeys []device.KeyID // guarded by keyTracker.mu
	// keyValues identifies the preprocessed values from which each loaded key was built. Two registrations of a circuit
	// can have the same fingerprint but different values. The registration with wrong values must fail on every device,
	// even on a device that has the key from the correct registration.
	keyValues  map[device.KeyID]valuesID // guarded by sendMu
	keyTracker *keyTracker
	// onProgress is the Task.Progress of the task whose replies are being read, or nil. The device lock guards it.
	onProgress func(device.Progress)
	// onKeyProgress is like onProgress, for the progress of the key that is being loaded for that task.
	onKeyProgress func(device.KeyProgress)
	lastTaskID    uint64       // guarded by sendMu; the ID of the task that was sent last
	awaitedTask   *worker.Task // guarded by sendMu; the task for which Run is waiting, or nil
	queuedTask    *worker.Task // guarded by sendMu; the task sent in advance, or nil; its ID is lastTaskID
}

// queueNext withdraws the queued task and, if possible, queues t instead. t may be nil. Nothing changes if t is already
// queued or awaited. Write errors are ignored, because the next Run detects a broken pipe.
func (p *process) queueNext(t *worker.Task) {
	p.sendMu.Lock()
	defer p.sendMu.Unlock()
	if t != nil && (t == p.awaitedTask || t == p.queuedTask) {
		return
	}
	_ = p.dropQueued()
	// Loading a key in advance (Device.Keep) needs an idle process. A new task would also make the process discard a
	// witness that it has kept from its last task.
	if p.keyTracker.activePreloads.Load() > 0 || p.hasKeptWitness() {
		return
	}
	if t == nil || !canQueue(t) || !p.hasKey(t) {
		return
	}
	if err := p.writeTask(t); err == nil {
		p.queuedTask = t
	}
}

// canQueue reports whether a task may be sent in advance. It must be an unsplit proof whose witness travels in the
// task's message, and must not need Device.run to replace the process or to reclaim GPU memory first.
func canQueue(t *worker.Task) bool {
	needsPreparation := t.Alone || t.Exclusive
	if needsPreparation || t.Role != device.Whole {
		return false
	}
	witnessInMessage := t.WitnessFile == nil && t.KeptWitness == nil
	return witnessInMessage && !isTooLargeToQueue(t)
}

// maxQueuedWitnessBytes bounds the witness of a queued task of a tenant's registered circuit. That witness waits in the
// process during another proof, whose memory prediction leaves little headroom for it.
const maxQueuedWitnessBytes = registered.MaxInlineBytes

func isTooLargeToQueue(t *worker.Task) bool {
	return jobspec.KindOf(t.Spec).Untrusted && len(t.Witness) > maxQueuedWitnessBytes
}

// clearAwaited records that Run no longer waits for t.
func (p *process) clearAwaited(t *worker.Task) {
	p.sendMu.Lock()
	defer p.sendMu.Unlock()
	if p.awaitedTask == t {
		p.awaitedTask = nil
	}
}

// dropQueued withdraws the queued task, if there is one. The caller must hold p.sendMu.
func (p *process) dropQueued() error {
	if p.queuedTask == nil {
		return nil
	}
	p.queuedTask = nil
	return p.writeMessage(&device.Drop{ID: p.lastTaskID})
}

// submitTask sends t to the process unless t is already queued there, and first loads its key if necessary. It returns
// the ID that the replies to t will have. If the key is refused, or a kept witness that t needs is gone, t is not sent,
// and refusal is the message that says why.
func (p *process) submitTask(t *worker.Task) (id uint64, refusal device.Message, err error) {
	p.sendMu.Lock()
	defer p.sendMu.Unlock()
	p.awaitedTask = t
	if p.queuedTask == t {
		p.queuedTask = nil
		p.keyTracker.recordHit(t)
		return p.lastTaskID, nil, nil
	}
	if err := p.dropQueued(); err != nil {
		return 0, nil, err
	}
	if refusal := p.reuseOrDropWitness(t); refusal != nil {
		return 0, refusal, nil
	}
	if p.hasKey(t) {
		p.keyTracker.recordHit(t)
	} else if refusal, err := p.loadKey(t, false /* isPreload */); refusal != nil || err != nil {
		return 0, refusal, err
	}
	err = p.writeTask(t)
	return p.lastTaskID, nil, err
}

// writeTask sends t under the next task ID. The caller must hold p.sendMu.
func (p *process) writeTask(t *worker.Task) error {
	p.lastTaskID++
	m := &device.Task{ID: p.lastTaskID, Spec: t.Spec.Encode(), Witness: t.Witness, Role: t.Role, LinkCount: uint8(len(t.Links)), Cut: t.Cut}
	m.WitnessInFile, m.UsesKeptWitness = t.WitnessFile != nil, t.KeptWitness != nil
	return p.writeRequest(m, t.WitnessFile, t.WitnessPadding)
}

// errStaleTask says that the process is proving a task that was withdrawn too late. Device.runExchange cancels that
// task, and its caller then repeats the request.
var errStaleTask = errors.New("child: the process is proving a task that was cancelled")

// readReply returns the next message that the caller must handle. It handles evictions, recovered witnesses and
// progress reports itself.
//
// id is the ID of the awaited task. Tasks with a lower ID have been withdrawn, but may have run nevertheless. readReply
// skips their results, and returns errStaleTask if one of them reports a stage. To wait for the reply to a request that
// is not a task, pass lastTaskID + 1. With an id of 0, no task counts as withdrawn.
func (p *process) readReply(id uint64) (device.Message, error) {
	for {
		m, err := device.Read(p.stdout)
		if err != nil {
			return nil, err
		}
		var taskID uint64 // stays 0 for a message that is never skipped
		switch m := m.(type) {
		case *device.Stage:
			if m.ID < id {
				return nil, errStaleTask
			}
		case *device.Evicted:
			p.recordEviction(m.Keys...)
			continue
		case *device.Recovered:
			p.deliverRecovered(m)
			continue
		case *device.Progress:
			if p.onProgress != nil {
				p.onProgress(*m)
			}
			continue
		case *device.KeyProgress:
			if p.onKeyProgress != nil {
				p.onKeyProgress(*m)
			}
			continue
		case *device.Advance:
			taskID = m.ID
		case *device.Steps:
			taskID = m.ID
		case *device.GPUWork:
			taskID = m.ID
		case *device.Proved:
			taskID = m.ID
		case *device.Failed:
			taskID = m.ID
		}
		if taskID == 0 || taskID >= id {
			return m, nil
		}
	}
}

// calibrate asks the process to prove a sample of a circuit family, and returns the reply, normally Measured or Failed.
func (p *process) calibrate(family string) (device.Message, error) {
	p.sendMu.Lock()
	defer p.sendMu.Unlock()
	if err := p.dropQueued(); err != nil {
		return nil, err
	}
	p.dropOwnedWitness()
	if err := p.writeRequest(&device.Calibrate{Family: family}, nil /* file */, 0 /* padding */); err != nil {
		return nil, err
	}
	m, err := p.readReply(p.lastTaskID + 1)
	// If the GPU has failed, a GPUWork message with the reason precedes the reply.
	if work, ok := m.(*device.GPUWork); ok {
		m, err = p.readReply(p.lastTaskID + 1)
		if err == nil {
			if f, ok := m.(*device.Failed); ok {
				f.Usage.GPU = *work
			}
		}
	}
	return m, err
}

func keyIDOf(t *worker.Task) device.KeyID { return device.KeyIDOf(t.Spec) }
