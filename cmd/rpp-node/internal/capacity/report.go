package capacity

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cluster/monitor/quantile"
)

// periodsMax is the largest number of periods into which a report divides its time.
const periodsMax = 24

// Report summarises the work that a fleet has done during a recording.
type Report struct {
	FromMS        int64     `json:"from_ms"`
	ToMS          int64     `json:"to_ms"`
	ProofsPerHour float64   `json:"proofs_per_hour"`
	All           Served    `json:"all"`
	Classes       []Served  `json:"classes"`
	Devices       []*Device `json:"devices"`
	Times         []Time    `json:"times"`
	Periods       []Period  `json:"periods"`
	Model         *Backtest `json:"model"` // It is nil if the recording has too few proofs.
	Notes         []string  `json:"notes"`
}

// Device summarises the work of one device.
type Device struct {
	Name         string  `json:"name"`
	Kind         string  `json:"kind"`
	SharesCores  bool    `json:"shares_cores"`
	Hours        float64 `json:"hours"` // The device accepted work for this time.
	Busy         float64 `json:"busy"`
	Proofs       int     `json:"proofs"`
	Failures     int     `json:"failures"`
	Cost         float64 `json:"cost"` // It is 0 if the device has no price.
	CostPerProof float64 `json:"cost_per_proof"`
	// Bias and Error compare each of the device's proving times with the mean of its kind. Bias is the mean of the
	// relative deviations, and Error is the median of their absolute values.
	Bias  float64 `json:"time_bias"`
	Error float64 `json:"time_error"`
}

// Period summarises the jobs of one part of a report's time.
type Period struct {
	FromMS int64 `json:"from_ms"`
	Served
}

// Review returns the report for a recording. If prices is nil, all costs are 0.
func Review(ctx context.Context, r *load.Recording, prices *Fleet, c Chance) (*Report, error) {
	if err := c.check(0); err != nil {
		return nil, err
	}
	m, o := measure(r), observed(r)
	out := &Report{
		FromMS: r.FromMS, ToMS: r.ToMS, ProofsPerHour: o.perHour, All: o.classes[all], Times: []Time{}, Periods: []Period{},
		Classes: slices.DeleteFunc(slices.Clone(o.classes[:all]), func(s Served) bool { return s.Jobs == 0 }),
		Devices: reviewDevices(r, m, cmp.Or(prices, &Fleet{})), Model: backtest(ctx, r, m, c), Notes: gaps(r),
	}
	if prices != nil {
		out.Notes = append(out.Notes, prices.mismatches(m)...)
	}
	names := labelsOf(r)
	for _, kind := range slices.Sorted(maps.Keys(m.kinds)) {
		for _, s := range slices.SortedFunc(maps.Keys(m.kinds[kind].proofs), compareJobKinds) {
			t, _ := m.kinds[kind].proved(s)
			out.Times = append(out.Times, t.shown(kind, s, names))
		}
	}
	periods := int64(min(len(r.Jobs)/enough, periodsMax))
	for i := range periods {
		from, to := r.FromMS+(r.ToMS-r.FromMS)*i/periods, r.FromMS+(r.ToMS-r.FromMS)*(i+1)/periods
		if from < to {
			out.Periods = append(out.Periods, Period{from, observed(r.Between(from, to)).classes[all]})
		}
	}
	return out, ctx.Err()
}

func reviewDevices(r *load.Recording, m *measured, prices *Fleet) []*Device {
	list, byID := []*Device{}, map[string]*Device{}
	for _, d := range m.devices {
		list = append(list, &Device{Name: d.Name, Kind: KindOf(d.Device), SharesCores: d.SharesCores})
		byID[identity(d.Device)] = list[len(list)-1]
	}
	for _, s := range stays(r) {
		byID[s.device].Hours += (cmp.Or(s.until, r.Span()) - s.from).Hours()
	}
	eachAttempt(r, func(_ *load.Job, a load.Attempt, by load.Device) {
		d := byID[identity(by)]
		d.Busy = min(1, d.Busy+ratio(a.Wall.Duration().Hours(), d.Hours))
		switch a.Outcome {
		case load.Proved:
			d.Proofs++
		case load.Failed:
			d.Failures++
		}
	})
	for i, d := range list {
		d.Cost = d.Hours * prices.price(m.devices[i].Device)
		d.CostPerProof = ratio(d.Cost, float64(d.Proofs))
		var errors, sizes []float64
		for _, s := range slices.SortedFunc(maps.Keys(m.devices[i].proofs), compareJobKinds) {
			expected := mean(m.kinds[d.Kind].proofs[s].best())
			for _, took := range m.devices[i].proofs[s].best() {
				errors, sizes = append(errors, took/expected-1), append(sizes, math.Abs(took/expected-1))
			}
		}
		d.Bias, d.Error = mean(errors), quantile.Of(sizes, 0.5)
	}
	return list
}
