package worker

import (
	"context"
	"maps"
	"sync"
	"time"
)

// calibrateTimeout bounds the calibration of one family on one device.
const calibrateTimeout = 30 * time.Second

// calibrate measures each device on the families of which no rate is remembered, all
// devices at once, as they will work.
func (w *Worker) calibrate() {
	var all sync.WaitGroup
	for _, d := range w.books.Devices {
		all.Go(func() {
			for _, family := range w.cfg.Families {
				w.mu.Lock()
				_, known := d.Rates[family]
				w.mu.Unlock()
				if known || w.ctx.Err() != nil {
					continue
				}
				ctx, cancel := context.WithTimeout(w.ctx, calibrateTimeout)
				rate, err := w.cfg.Devices[d.Index].Calibrate(ctx, family)
				cancel()
				if err != nil {
					w.cfg.Log.Warn("device not calibrated", "target", "plonky3", "device", d.Name, "family", family, "error", err)
					continue
				}
				w.cfg.Log.Info("device calibrated", "target", "plonky3", "device", d.Name, "family", family, "cells_per_second", rate)
				w.update(func() { d.Rates[family] = rate })
			}
		})
	}
	all.Wait()
}

// Rates are the devices' cells a second, by device and family, as corrected by what parts
// took: for Config.Rates of the next start.
func (w *Worker) Rates() map[string]map[string]float64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := map[string]map[string]float64{}
	for _, d := range w.books.Devices {
		all[d.Name] = maps.Clone(d.Rates)
	}
	return all
}
