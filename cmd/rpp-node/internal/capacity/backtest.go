package capacity

import (
	"context"
	"maps"
	"slices"
	"time"

	"rpp-node/cluster/monitor/load"
)

// Backtest shows how far the model can be trusted. It simulates a recording on the devices that the recording had, and
// compares the result with what really happened.
type Backtest struct {
	Observed         Served  `json:"observed"`
	SimulatedP95     float64 `json:"simulated_p95_ms"`
	SimulatedRefused float64 `json:"simulated_refused"`
	// Error is the simulated p95 minus the observed p95, as a share of the latter. Below 0, the model is optimistic.
	Error float64 `json:"p95_error"`
}

// backtest returns nil if the recording has too few released jobs for a comparison, or lacks a usable time for one of
// its devices.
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
	runs := c.addRuns(ctx, nil, min(c.Seeds, workMax/len(r.Jobs)), set, ofService)
	b.SimulatedP95, b.SimulatedRefused = p95(all).median(runs), refused(all).median(runs)
	b.Error = ratio(b.SimulatedP95-b.Observed.P95, b.Observed.P95)
	return b
}

// stay is a period in which one device accepted work. It names the device by its identity, and until is 0 if the device
// was still present at the end of the recording.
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
