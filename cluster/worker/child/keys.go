package child

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/jobspec"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// evictions are keys that processes have let go to make room for others.
type evictions struct {
	mu       sync.Mutex
	families map[device.HeldKey]string // guarded by mu; of the keys that are held
	count    map[string]int            // guarded by mu; by family, until somebody asks
}

// loaded takes note of what a process held before it got a key, and after.
func (e *evictions) loaded(k device.HeldKey, family string, before, after []device.HeldKey) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.families == nil {
		e.families, e.count = map[device.HeldKey]string{}, map[string]int{}
	}
	for _, old := range before {
		if !slices.Contains(after, old) {
			e.count[e.families[old]]++
		}
	}
	e.families[k] = family
	maps.DeleteFunc(e.families, func(k device.HeldKey, _ string) bool { return !slices.Contains(after, k) })
}

// Evicted implements worker.Device.
func (d *Device) Evicted() map[string]int {
	d.gone.mu.Lock()
	defer d.gone.mu.Unlock()
	count := d.gone.count
	d.gone.count = map[string]int{}
	return count
}

// Keep implements worker.Device.
func (d *Device) Keep(ctx context.Context, t *worker.Task) error {
	if err := d.acquire(ctx); err != nil {
		return err
	}
	defer d.release()
	p, err := d.process(ctx)
	if err != nil {
		return err
	}
	var refusal device.Message
	busy := false
	err = d.converse(ctx, p, func() (err error) {
		p.sending.Lock()
		defer p.sending.Unlock()
		if busy = p.early != nil; busy {
			return nil
		}
		refusal, err = p.load(t, true)
		return err
	})
	switch m := refusal.(type) {
	case nil:
	case *device.Failed:
		return m.Err()
	default:
		return d.confused(p, m)
	}
	switch {
	case busy, errors.Is(err, errStale):
		return worker.ErrBusy
	case err == nil:
		return nil
	case d.ctx.Err() != nil:
		return ErrClosed
	case ctx.Err() != nil:
		return ctx.Err()
	}
	return d.crashed(p, err)
}

// load gives a process the key of a task, unless it has it. It returns a message that refuses
// the key. The caller holds sending.
func (p *process) load(t *worker.Task, spare bool) (refusal device.Message, err error) {
	key := keyOf(t)
	if p.holds(t) {
		return nil, nil
	}
	var load device.Message = &device.Load{HeldKey: key, Family: t.Spec.Family, Variant: t.Spec.Variant, Blob: t.Key, Spare: spare}
	if jobspec.KindOf(t.Spec).Key == jobspec.RegisteredKey {
		load = &device.LoadCircuit{Fingerprint: t.Spec.Fingerprint, Body: t.Key, Values: t.Values}
	}
	if err := device.Write(p.in, load); err != nil {
		return nil, err
	}
	m, err := p.answer(p.lastID + 1)
	if err != nil {
		return nil, err
	}
	h, ok := m.(*device.Held)
	if !ok {
		return m, nil
	}
	p.gone.loaded(key, t.Spec.Family, p.held, h.Keys)
	values := map[device.HeldKey][32]byte{key: t.ValuesDigest}
	for _, k := range h.Keys {
		if k != key {
			values[k] = p.values[k]
		}
	}
	p.held, p.values = h.Keys, values
	return nil, nil
}

// holds reports whether the process has the key of a task, as far as it has said. An import needs no key.
// The caller holds sending.
func (p *process) holds(t *worker.Task) bool {
	return jobspec.KindOf(t.Spec).Key == jobspec.NoKey || slices.Contains(p.held, keyOf(t)) && p.values[keyOf(t)] == t.ValuesDigest
}

// lostKey reports whether an answer says that the process has evicted the key of a task, to make room
// for a registered circuit. The key is then loaded again for the next task that needs it.
func (p *process) lostKey(t *worker.Task, answer device.Message) bool {
	if f, ok := answer.(*device.Failed); !ok || f.ID == 0 || f.Code != string(fault.CodeKeyMissing) {
		return false
	}
	p.sending.Lock()
	defer p.sending.Unlock()
	left := slices.DeleteFunc(slices.Clone(p.held), func(k device.HeldKey) bool { return k == keyOf(t) })
	p.gone.loaded(keyOf(t), t.Spec.Family, p.held, left)
	p.held = left
	return true
}
