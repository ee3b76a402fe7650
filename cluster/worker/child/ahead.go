package child

import (
	"errors"
	"sync"

	"rpp-node/cluster/jobspec"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/registered"
)

// ahead is what a process was sent. Its mutex is held while requests are sent, and while a key is loaded.
type ahead struct {
	sending sync.Mutex
	held    []device.HeldKey // guarded by gone.mu
	// values identifies the preprocessed values behind each held key. Two registrations can
	// give one fingerprint different values, and the false ones must fail on every device.
	values map[device.HeldKey]valuesID // guarded by sending
	gone   *evictions
	// progress is the Task.Progress of the task whose answer is being read. It belongs to whoever has the device's turn.
	progress func(device.Progress)
	// keyProgress is like progress, for the key that is loaded for that task.
	keyProgress func(device.KeyProgress)
	lastID      uint64       // guarded by sending; of the task sent last
	asked       *worker.Task // guarded by sending; whose answer somebody waits for
	early       *worker.Task // guarded by sending; sent, and not asked for yet
}

// next sends the task that will be asked for after the one that runs, or takes back what was
// sent. If the pipe is broken, whoever asks for the task finds out.
func (p *process) next(t *worker.Task) {
	p.sending.Lock()
	defer p.sending.Unlock()
	if t != nil && (t == p.asked || t == p.early) {
		return
	}
	_ = p.drop()
	if p.gone.keeping.Load() > 0 || p.keepsWitness() { // A key is to be loaded first, or the task would displace the witness.
		return
	}
	if t != nil && !t.Alone && !t.Exclusive && t.Role == device.Whole && t.WitnessFile == nil && t.KeptWitness == nil && !tooLargeToWait(t) && p.holds(t) && p.send(t) == nil {
		p.early = t
	}
}

// maxWaitingBytes bounds the witness of a registered job that waits in a process beside another
// proof, whose predicted memory has only a little room for it.
const maxWaitingBytes = registered.MaxInlineBytes

func tooLargeToWait(t *worker.Task) bool {
	return jobspec.KindOf(t.Spec).Untrusted && len(t.Witness) > maxWaitingBytes
}

// over forgets a task that was asked for.
func (p *process) over(t *worker.Task) {
	p.sending.Lock()
	defer p.sending.Unlock()
	if p.asked == t {
		p.asked = nil
	}
}

// drop takes back the task that was sent early, if there is one. The caller holds sending.
func (p *process) drop() error {
	if p.early == nil {
		return nil
	}
	p.early = nil
	return p.post(&device.Drop{ID: p.lastID})
}

// task has the process prove a task, if it does not already, and gives it the key first if
// need be. It returns the number that the answer has; or a message that refuses the key.
func (p *process) task(t *worker.Task) (id uint64, refusal device.Message, err error) {
	p.sending.Lock()
	defer p.sending.Unlock()
	p.asked = t
	if p.early == t {
		p.early = nil
		p.gone.hit(t)
		return p.lastID, nil, nil
	}
	if err := p.drop(); err != nil {
		return 0, nil, err
	}
	if refusal := p.reuseOrDropWitness(t); refusal != nil {
		return 0, refusal, nil
	}
	if p.holds(t) {
		p.gone.hit(t)
	} else if refusal, err := p.load(t, false); refusal != nil || err != nil {
		return 0, refusal, err
	}
	err = p.send(t)
	return p.lastID, nil, err
}

// send writes a task. The caller holds sending.
func (p *process) send(t *worker.Task) error {
	p.lastID++
	m := &device.Task{ID: p.lastID, Spec: t.Spec.Encode(), Witness: t.Witness, Role: t.Role, Links: uint8(len(t.Links)), Cut: t.Cut}
	m.Attached, m.Kept = t.WitnessFile != nil, t.KeptWitness != nil
	return p.request(m, t.WitnessFile, t.WitnessPadding)
}

// errStale says that the process proves a task that was taken back too late.
var errStale = errors.New("child: the process is proving a task that was cancelled")

// answer reads what comes next, but for answers to earlier tasks than id: one that was taken
// back may have begun, and ended. If it still runs, the error is errStale.
func (p *process) answer(id uint64) (device.Message, error) {
	for {
		m, err := device.Read(p.out)
		if err != nil {
			return nil, err
		}
		var about uint64
		switch m := m.(type) {
		case *device.Stage:
			if m.ID < id {
				return nil, errStale
			}
		case *device.Evicted:
			p.evicted(m.Keys...)
			continue
		case *device.Recovered:
			p.recovered(m)
			continue
		case *device.Progress:
			if p.progress != nil {
				p.progress(*m)
			}
			continue
		case *device.KeyProgress:
			if p.keyProgress != nil {
				p.keyProgress(*m)
			}
			continue
		case *device.Advance:
			about = m.ID
		case *device.Steps:
			about = m.ID
		case *device.GPUWork:
			about = m.ID
		case *device.Proved:
			about = m.ID
		case *device.Failed:
			about = m.ID
		}
		if about == 0 || about >= id {
			return m, nil
		}
	}
}

// calibrate asks for a family's rate.
func (p *process) calibrate(family string) (device.Message, error) {
	p.sending.Lock()
	defer p.sending.Unlock()
	if err := p.drop(); err != nil {
		return nil, err
	}
	p.dropOwnedWitness()
	if err := p.request(&device.Calibrate{Family: family}, nil, 0); err != nil {
		return nil, err
	}
	m, err := p.answer(p.lastID + 1)
	if work, ok := m.(*device.GPUWork); ok {
		if m, err = p.answer(p.lastID + 1); err == nil {
			if f, ok := m.(*device.Failed); ok {
				f.Usage.GPU = *work
			}
		}
	}
	return m, err
}

func keyOf(t *worker.Task) device.HeldKey { return device.KeyOf(t.Spec) }
