package child

import (
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

var _ worker.Preparer = (*Device)(nil)

// Prepare implements worker.Preparer. Like Next, it only writes to the process, so the time limits of the next Run also
// cover a preparation that hangs.
func (d *Device) Prepare(t *worker.Task, rank uint8) worker.Preparation {
	p := d.currentAtomic.Load()
	if p == nil || !p.ready.CanPrepare || p.usesGPU() || t.Alone || !p.sendMu.TryLock() {
		return nil
	}
	defer p.sendMu.Unlock()
	isIdle := p.awaitedTask == nil && p.queuedTask == nil && !p.hasKeptWitness()
	if !isIdle || !p.hasKey(t) {
		return nil
	}
	p.lastTaskID++
	m := &device.Prepare{ID: p.lastTaskID, Rank: rank, Cut: t.Cut, Spec: t.Spec.Encode()}
	if err := p.writeRequest(m, t.WitnessFile, t.WitnessPadding); err != nil {
		return nil // The next Run detects a broken pipe.
	}
	return &keptState{p, m.ID}
}

// keptState is a participant state that a process holds between two tasks, and that reads a memory file of the worker. It
// implements worker.Preparation and worker.KeptState.
type keptState struct {
	p  *process
	id uint64 // of the Prepare or of the task
}

// Arrived implements worker.Preparation.
func (k *keptState) Arrived(bytes int64) {
	_ = k.p.writeMessage(&device.Arrived{ID: k.id, Bytes: bytes}) // The next Run detects a broken pipe.
}

// Release implements worker.KeptState.
func (k *keptState) Release() {
	go func() { _ = k.p.writeMessage(&device.Leave{ID: k.id}) }() // A process that has ended has nothing left to give up.
}

// reportKeptState tells the worker if a task's final reply means that the process keeps its participant state beside the
// worker's memory file.
func (p *process) reportKeptState(t *worker.Task, reply device.Message) {
	f, failed := reply.(*device.Failed)
	if failed && f.Outcome == device.Orphaned && t.KeepsState != nil && p.ownedWitness.Load() == nil {
		t.KeepsState(&keptState{p, f.ID})
	}
}
