package worker

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/spec"
	"rpp-node/scheduler"
)

// Before its first session, a worker measures each device's rate in trace cells per second, from which the leader
// predicts how long jobs take. A family is a kind of built-in circuit, and a variant is one size of it. A GPU that
// fails is set aside, and its device proves on the CPU instead.

// sampleTimeMax bounds the predicted time of the larger of the two proofs that variantRates measures.
const sampleTimeMax = 10 * time.Second

// sampleSizeRatioMin is the least ratio between the sizes of those two proofs, so that their difference is not noise.
const sampleSizeRatioMin = 4

// calibrate measures the rates that Config.Rates lacks. It measures all devices at once, because they will also work at
// once. Of the devices that share a GPU (its slots), it measures only the first, which has the memory for every sample.
func (w *Worker) calibrate() {
	var all sync.WaitGroup
	for _, d := range w.state.Devices {
		switch {
		case !scheduler.IsGPU(d.Kind):
			all.Go(func() { w.calibrateCPU(d, d.Rates) })
		case !d.IsExtraSlot:
			all.Go(func() { w.calibrateGPU(d) })
		}
	}
	all.Wait()
}

func (w *Worker) calibrateCPU(d *workerstate.Device, rates map[string]float64) {
	for _, family := range w.cfg.Families {
		rate, hangs := w.measureRate(d, family)
		if hangs { // Each further family would time out too, and the first session waits for all devices.
			return
		}
		if rate > 0 {
			w.update(func() { rates[family] = rate })
		}
	}
}

// calibrateGPU measures a GPU for all its slots. If the GPU is set aside meanwhile, it measures the CPU instead.
// The CPU's rates then also stand in for those that the GPU lacks, until proofs correct them.
func (w *Worker) calibrateGPU(d *workerstate.Device) {
	isSetAside := func() bool { reason, _ := SetAsideReason(w.cfg.Devices[d.Index]); return reason != "" }
	for _, f := range circuit.Families() {
		if isSetAside() {
			break
		}
		rates := variantRates(&f, func(sample string) float64 {
			rate, _ := w.measureRate(d, sample) // A GPU that hangs is set aside.
			return rate
		})
		w.update(func() { maps.Copy(d.Rates, rates) })
	}
	if !isSetAside() {
		if rate, _ := w.measureRate(d, spec.Registered); rate > 0 { // one rate for all user-defined circuits
			w.update(func() { d.Rates[spec.Registered] = rate })
		}
	}
	if isSetAside() {
		w.calibrateCPU(d, d.CPUFallbackRates)
	}
	w.update(func() {
		for family, rate := range d.CPUFallbackRates {
			d.Rates[family] = cmp.Or(d.Rates[family], rate)
		}
		for _, e := range d.Siblings { // the slots that share the GPU
			maps.Copy(e.Rates, d.Rates)
			maps.Copy(e.CPUFallbackRates, d.CPUFallbackRates)
		}
	})
}

// measureRate returns a device's saved rate for a sample, which is a family or "family/variant", or else measures it.
// The rate is 0 if that fails. It also reports whether the device hangs.
func (w *Worker) measureRate(d *workerstate.Device, sample string) (rate float64, hangs bool) {
	if rate, known := w.cfg.Rates[d.Name][sample]; known || w.ctx.Err() != nil {
		return rate, false
	}
	rate, err := w.cfg.Devices[d.Index].Calibrate(w.ctx, sample)
	if err != nil {
		w.cfg.Log.Warn("could not calibrate the device", "target", "plonky3", "device", d.Name, "family", sample, "error", err)
		var failed *device.Error
		return 0, errors.As(err, &failed) && failed.Outcome == device.TimeLimit
	}
	w.cfg.Log.Info("device calibrated", "target", "plonky3", "device", d.Name, "family", sample, "cells_per_second", rate)
	return rate, false
}

// variantRates estimates a rate for each variant of a family from at most two measurements. A GPU is slow at small
// proofs and fast at large proofs, so the time is modelled as a line: time = a + b·cells. The line goes through the
// smallest variant and the largest one that is quick enough to measure, if that is at least sampleSizeRatioMin times as
// large. Without a second measurement, all variants get the rate of the smallest. measure returns 0 if it fails. If the
// first measurement fails, variantRates returns nil.
//
// For example, if 1 million cells take 1 s and 9 million take 3 s, then 5 million are predicted to take 2 s, which is a
// rate of 2.5 million cells per second.
func variantRates(f *circuit.Family, measure func(sample string) float64) map[string]float64 {
	bySize := slices.SortedStableFunc(slices.Values(f.Variants), func(a, b circuit.Variant) int { return cmp.Compare(a.Cells(), b.Cells()) })
	smallestCells, smallestRate := float64(bySize[0].Cells()), measure(f.Name+"/"+bySize[0].Name)
	if smallestRate == 0 {
		return nil
	}
	smallestSeconds := smallestCells / smallestRate
	secondsPerExtraCell := 1 / smallestRate
	for _, v := range slices.Backward(bySize) {
		cells := float64(v.Cells())
		largeEnough := cells >= sampleSizeRatioMin*smallestCells
		quickEnough := cells/smallestRate <= sampleTimeMax.Seconds()
		if largeEnough && quickEnough {
			if rate := measure(f.Name + "/" + v.Name); rate > 0 {
				extraSeconds := max(cells/rate-smallestSeconds, 0)
				secondsPerExtraCell = extraSeconds / (cells - smallestCells)
			}
			break
		}
	}
	rates := map[string]float64{}
	// Former has the earlier versions of the variants, which jobs may still name. KeyName distinguishes the versions.
	for _, v := range slices.Concat(f.Variants, f.Former) {
		cells := float64(v.Cells())
		seconds := smallestSeconds + secondsPerExtraCell*max(cells-smallestCells, 0)
		rates[f.Name+"/"+v.KeyName()] = cells / seconds
		if v.Name == f.Default { // for leaders that do not know the rates of variants
			rates[f.Name] = rates[f.Name+"/"+v.KeyName()]
		}
	}
	return rates
}

// Rates returns the devices' cells per second, by device and family, as corrected by finished proofs. The result is
// meant for Config.Rates at the next start.
func (w *Worker) Rates() map[string]map[string]float64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := map[string]map[string]float64{}
	for _, d := range w.state.Devices {
		all[d.Name] = maps.Clone(d.Rates)
	}
	return all
}
