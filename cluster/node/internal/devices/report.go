package devices

import (
	"encoding/hex"
	"slices"
	"strings"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/process/rusage"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/cluster/worker"
	"rpp-node/prover/platform/plaintext"
)

// reasonBytesMax limits a reason in a report, so that a report with a reason for every key fits its size limit.
const reasonBytesMax = 200

// gpuReasonBytesMax limits the one reason about GPUs, which ends with the remedy for an error of the driver.
const gpuReasonBytesMax = 512

func printable(reason string) string { return oneLine(reason, reasonBytesMax) }

func oneLine(reason string, bytesMax int) string {
	return strings.ReplaceAll(plaintext.Screen(reason, bytesMax), "\n", " ")
}

// deviceKeys is what is known about the keys of one device at one moment.
type deviceKeys struct {
	preloadProgress
	use      worker.KeyStats
	observed bool // The device can tell which keys it has.
}

// DevicesReport describes the keys in the devices' memory, and the devices' work.
func (dh *Host) DevicesReport() *internalv1.DevicesReport {
	requests, _ := dh.View.Preloads()
	r := &internalv1.DevicesReport{PreloadedMs: requests.Latest()}
	if len(dh.started().preloaders) == 0 {
		return r
	}
	r.Prover = dh.gpuReport()
	r.Prover.LoadPerCore, r.Prover.ProofCores = rusage.LoadPerCore(), dh.recent.cores()
	r.Prover.ArtifactBytes = uint64(dh.Stores.Artifacts.Usage().HeldBytes)
	devices := make([]deviceKeys, len(dh.started().preloaders))
	for i, p := range dh.started().preloaders {
		d := &devices[i]
		d.preloadProgress = p.snapshot() // It is read first, so a finished request never lacks the keys that it has loaded.
		d.use, d.observed = worker.KeysOf(p.device)
		r.Prover.ResidentBytes += uint64(max(p.device.ResidentBytes(), 0))
		r.Prover.KeyHits += d.use.Hits
		r.Prover.KeyMisses += d.use.Misses
		r.Prover.KeyLoads += d.use.Loads
		r.Prover.KeyEvictions += d.use.Evictions
		r.Prover.RecentKeyEvictions += d.use.Evictions - d.evictions
	}
	defaults, others := byUse(dh.View.Keys())
	for _, k := range slices.Concat(defaults, others) {
		r.Keys = append(r.Keys, &internalv1.KeyInDevices{Fingerprint: k.Fingerprint[:], Loads: dh.loadsOf(k, devices, requests)})
	}
	return r
}

// loadsOf groups the devices by their state of a key.
func (dh *Host) loadsOf(k fsm.Key, devices []deviceKeys, requests view.Preloads) (loads []*rppv1.KeyLoad) {
	for index, d := range devices {
		s := dh.stateOf(k, d, requests)
		i := slices.IndexFunc(loads, func(l *rppv1.KeyLoad) bool { return l.State == s.state })
		if i < 0 {
			i, loads = len(loads), append(loads, &rppv1.KeyLoad{State: s.state, Reason: s.reason})
		}
		loads[i].Devices = append(loads[i].Devices, uint32(index))
	}
	if len(loads) == 1 {
		loads[0].Devices = nil
	}
	return loads
}

func (dh *Host) stateOf(k fsm.Key, d deviceKeys, requests view.Preloads) keyState {
	switch outcome := d.outcomes[k.Fingerprint]; {
	case !d.observed:
		return keyState{keys.LoadUnknown, "the device does not report its keys"}
	case slices.Contains(d.use.Held, dh.heldKey(k)):
		return keyState{state: keys.Loaded}
	case requests[k.Family] > d.done[k.Family]:
		return keyState{state: keys.Loading}
	case outcome.state == keys.NoCapacity || outcome.state == keys.LoadFailed:
		return outcome
	case slices.Contains(d.use.Lost, dh.heldKey(k)):
		return keyState{state: keys.Evicted}
	}
	return keyState{state: keys.NotLoaded}
}

// gpuReport returns a report that names the GPUs in service, and says why other GPUs are not.
func (dh *Host) gpuReport() *rppv1.ProverReport {
	h, r := dh.GPUHealth(), &rppv1.ProverReport{}
	reasons := []string{h.Reason}
	for _, d := range h.Devices {
		if d.SetAside == "" {
			r.Gpus = append(r.Gpus, d.Kind)
		} else {
			reasons = append(reasons, d.Kind+" has failed: "+d.SetAside)
		}
	}
	reason := strings.Join(slices.DeleteFunc(reasons, func(s string) bool { return s == "" }), "; ")
	r.GpuReason = oneLine(reason, gpuReasonBytesMax)
	return r
}

// Facts describes the devices and their current work for the node's status page.
func (dh *Host) Facts() []health.Device {
	list := []health.Device{}
	if dh.started().worker == nil {
		return list
	}
	for i, a := range dh.started().worker.Activities() {
		info := dh.started().devices[i].Info()
		d := health.Device{
			Name: info.Name, Kind: info.Kind, Threads: info.Threads, Memory: uint64(info.MemoryBytes),
			Queued: a.Waiting, Running: hex.EncodeToString(a.Job), Stage: a.Stage,
		}
		if a.Job != nil {
			d.Load = 1
		}
		list = append(list, d)
	}
	return list
}
