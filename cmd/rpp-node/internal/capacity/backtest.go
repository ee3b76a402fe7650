package capacity

import (
	"context"
	"maps"
	"slices"
	"time"

	"rpp-node/cluster/monitor/load"
)

// Backtest is the error of the model: a recording simulated with the devices that it had, against
// what happened.
type Backtest struct {
	Observed         Served  `json:"observed"`
	SimulatedP95     float64 `json:"simulated_p95_ms"`
	SimulatedRefused float64 `json:"simulated_refused"`
	Error            float64 `json:"p95_error"` // as a share of the observed one; below 0 the model is too kind
}

// backtest is nil if the recording has too little to go by.
func backtest(ctx context.Context, r *load.Recording, m *measured, c Chance) *Backtest {
	r, _ = withoutHopeless(r, func(job jobKind) bool {
		return !slices.ContainsFunc(m.devices, func(d recorded) bool {
			_, err := d.model(&Kind{}, []jobKind{job}, m.devices)
			return err != nil
		})
	})
	b := &Backtest{Observed: observed(r).classes[all]}
	d, err := demandOf(r)
	if err != nil || b.Observed.Released < enough || len(m.devices) == 0 {
		return nil
	}
	models := map[string]*model{}
	for _, device := range m.devices {
		own := device
		own.proofs = maps.Clone(m.kinds[KindOf(device.Device)].proofs)
		for s, p := range device.proofs {
			if len(p.best()) >= enough {
				own.proofs[s] = p
			}
		}
		model, err := own.model(&Kind{}, d.jobKinds, m.devices)
		if err != nil {
			return nil
		}
		for number, job := range d.jobKinds {
			if model.addFeed(number, job, feed{d.attachedBytes[number], m.callerBits(0)}) != nil {
				return nil
			}
		}
		models[identity(device.Device)] = model
	}
	set := &setup{demand: d, delays: m.delays, limits: recordedLimits(r)}
	for _, s := range stays(r) {
		set.lifetimes = append(set.lifetimes, deviceLifetime{model: models[s.device], from: s.from, until: s.until})
	}
	runs := c.extend(ctx, nil, min(c.Seeds, workMax/len(r.Jobs)), set, ofService)
	b.SimulatedP95, b.SimulatedRefused = p95(all).median(runs), refused(all).median(runs)
	b.Error = ratio(b.SimulatedP95-b.Observed.P95, b.Observed.P95)
	return b
}

// stay is a time in which a device, by its identity, took work; until is 0 if it did to the end.
type stay struct {
	device      string
	from, until time.Duration
}

func stays(r *load.Recording) (list []stay) {
	var here map[string]int
	for _, f := range r.Fleets {
		next := map[string]int{}
		for _, d := range f.Devices {
			id := identity(d)
			i, stayed := here[id]
			if !stayed {
				i, list = len(list), append(list, stay{device: id, from: r.Offset(f.AtMS)})
			}
			next[id] = i
			delete(here, id)
		}
		for _, i := range here {
			list[i].until = max(r.Offset(f.AtMS), 1)
		}
		here = next
	}
	return list
}
