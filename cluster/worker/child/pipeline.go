package child

import (
	"errors"
	"sync"

	"rpp-node/cluster/jobspec"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/registered"
)

// pipeline is what a process was sent. Its mutex is held while requests are sent, and while a key is loaded.
type pipeline struct {
	sendMu     sync.Mutex
	loadedKeys []device.KeyID // guarded by gone.mu
	// keyValues identifies the preprocessed values behind each held key. Two registrations can
	// give one fingerprint different values, and the false ones must fail on every device.
	keyValues  map[device.KeyID]valuesID // guarded by sending
	keyTracker *keyTracker
	// onProgress is the Task.Progress of the task whose answer is being read. It belongs to whoever has the device's turn.
	onProgress func(device.Progress)
	// onKeyProgress is like progress, for the key that is loaded for that task.
	onKeyProgress func(device.KeyProgress)
	lastTaskID    uint64       // guarded by sending; of the task sent last
	awaitedTask   *worker.Task // guarded by sending; whose answer somebody waits for
	queuedTask    *worker.Task // guarded by sending; sent, and not asked for yet
}

// queueNext sends the task that will be asked for after the one that runs, or takes back what was
// sent. If the pipe is broken, whoever asks for the task finds out.
func (p *process) queueNext(t *worker.Task) {
	p.sendMu.Lock()
	defer p.sendMu.Unlock()
	if t != nil && (t == p.awaitedTask || t == p.queuedTask) {
		return
	}
	_ = p.dropQueued()
	if p.keyTracker.activePreloads.Load() > 0 || p.hasKeptWitness() { // A key is to be loaded first, or the task would displace the witness.
		return
	}
	if t == nil || !canQueue(t) || !p.hasKey(t) {
		return
	}
	if err := p.writeTask(t); err == nil {
		p.queuedTask = t
	}
}

func canQueue(t *worker.Task) bool {
	needsPreparation := t.Alone || t.Exclusive
	if needsPreparation || t.Role != device.Whole {
		return false
	}
	witnessInMessage := t.WitnessFile == nil && t.KeptWitness == nil
	return witnessInMessage && !isTooLargeToQueue(t)
}

// maxQueuedWitnessBytes bounds the witness of a registered job that waits in a process beside another
// proof, whose predicted memory has only a little room for it.
const maxQueuedWitnessBytes = registered.MaxInlineBytes

func isTooLargeToQueue(t *worker.Task) bool {
	return jobspec.KindOf(t.Spec).Untrusted && len(t.Witness) > maxQueuedWitnessBytes
}

// clearAwaited forgets a task that was asked for.
func (p *process) clearAwaited(t *worker.Task) {
	p.sendMu.Lock()
	defer p.sendMu.Unlock()
	if p.awaitedTask == t {
		p.awaitedTask = nil
	}
}

// dropQueued takes back the task that was sent early, if there is one. The caller holds sending.
func (p *process) dropQueued() error {
	if p.queuedTask == nil {
		return nil
	}
	p.queuedTask = nil
	return p.writeMessage(&device.Drop{ID: p.lastTaskID})
}

// submitTask has the process prove a task, if it does not already, and gives it the key first if
// need be. It returns the number that the answer has; or a message that refuses the key.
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
	} else if refusal, err := p.loadKey(t, false); refusal != nil || err != nil {
		return 0, refusal, err
	}
	err = p.writeTask(t)
	return p.lastTaskID, nil, err
}

// writeTask writes a task. The caller holds sending.
func (p *process) writeTask(t *worker.Task) error {
	p.lastTaskID++
	m := &device.Task{ID: p.lastTaskID, Spec: t.Spec.Encode(), Witness: t.Witness, Role: t.Role, LinkCount: uint8(len(t.Links)), Cut: t.Cut}
	m.WitnessInFile, m.UsesKeptWitness = t.WitnessFile != nil, t.KeptWitness != nil
	return p.writeRequest(m, t.WitnessFile, t.WitnessPadding)
}

// errStaleTask says that the process proves a task that was taken back too late.
var errStaleTask = errors.New("child: the process is proving a task that was cancelled")

// readReply reads what comes next, but for answers to earlier tasks than id: one that was taken
// back may have begun, and ended. If it still runs, the error is errStaleTask.
func (p *process) readReply(id uint64) (device.Message, error) {
	for {
		m, err := device.Read(p.stdout)
		if err != nil {
			return nil, err
		}
		var taskID uint64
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

// calibrate asks for a family's rate.
func (p *process) calibrate(family string) (device.Message, error) {
	p.sendMu.Lock()
	defer p.sendMu.Unlock()
	if err := p.dropQueued(); err != nil {
		return nil, err
	}
	p.dropOwnedWitness()
	if err := p.writeRequest(&device.Calibrate{Family: family}, nil, 0); err != nil {
		return nil, err
	}
	m, err := p.readReply(p.lastTaskID + 1)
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
