package worker

import (
	"slices"
	"time"
)

// The leader predicts the transfers of a split proof from each worker's relay time: the nanoseconds in which one core
// receives a byte and passes it on. A machine may be busy while its worker starts, so the worker measures that time
// again, and reports the median of its latest measurements.

const (
	// The pause between two measurements doubles from relayPauseMin to relayPauseMax.
	relayPauseMin, relayPauseMax = time.Minute, 16 * time.Minute
	relayTimesKept               = 3
)

// calibrateTransfers makes the first measurement, and starts the later ones. The devices must be idle.
func (w *Worker) calibrateTransfers() {
	if w.cfg.MeasureRelayTime == nil || w.ctx.Err() != nil {
		return
	}
	latest := w.measureRelayTime(nil)
	w.goroutines.Go(func() { w.watchRelayTime(latest) })
}

// measureRelayTime reports a new median, and returns the measurements behind it, oldest first.
func (w *Worker) measureRelayTime(latest []float64) []float64 {
	nanos, err := w.cfg.MeasureRelayTime()
	if err != nil {
		w.cfg.Log.Warn("could not measure the cost of a transfer", "error", err)
		return latest
	}
	if len(latest) == 0 {
		w.cfg.Log.Info("transfers calibrated", "relay_ns_per_byte", nanos)
	}
	latest = append(latest[max(len(latest)+1-relayTimesKept, 0):], nanos)
	// Of two measurements, the shorter is the less disturbed.
	median := slices.Sorted(slices.Values(latest))[(len(latest)-1)/2]
	w.update(func() { w.state.SetRelayTime(median) })
	return latest
}

// watchRelayTime repeats the measurement until Run ends. It waits until the worker has no part, because a proof would
// slow the measurement down.
func (w *Worker) watchRelayTime(latest []float64) {
	for pause := relayPauseMin; ; pause = min(2*pause, relayPauseMax) {
		select {
		case <-time.After(pause):
		case <-w.ctx.Done():
			return
		}
		if !w.await(w.ctx, func() bool { return len(w.parts) == 0 }) {
			return
		}
		latest = w.measureRelayTime(latest)
	}
}
