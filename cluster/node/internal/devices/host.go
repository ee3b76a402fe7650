package devices

import (
	"context"
	"strings"
	"sync/atomic"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/keys"
	"rpp-node/cluster/worker"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/spec"
)

// Host owns the devices of a node. A node without devices has a Host with a Count of 0.
type Host struct {
	Self      *self.Self
	Tasks     *lifecycle.Group
	Keys      *keys.Cache
	Circuits  *keys.Circuits
	Stores    *storage.Stores
	Telemetry *telemetry.Telemetry
	Dialer    *transport.Dialer
	Listener  *transport.Listener
	Peers     *peers.Pool
	Recorder  self.Recorder
	Replica   Replica
	View      *view.View

	// NewDevice creates the device with the given index, which is less than Count.
	NewDevice func(ctx context.Context, index int) (worker.Device, error)
	Count     int
	GPUs      health.GPU
	// MeasureRelayTime is as in worker.Config.
	MeasureRelayTime func() (float64, error)
	// Config returns the configuration that this node applies to itself now.
	Config func() config.Config
	// Report sends a report to the leader immediately. The response lists the registered keys.
	Report func(context.Context) bool

	parts    atomic.Pointer[started] // nil until every device has started
	opened   chan struct{}           // closed when the start of the devices has ended
	openErr  error                   // may be read once opened is closed
	draining atomic.Bool             // Drain has been called, perhaps before the worker existed

	exclusive atomic.Int32 // the running tasks that need all slots of a GPU
	gpus      gpuMeters
	recent    recentProofs
	cpu       atomic.Int64           // the CPU time that the devices have reported for their tasks, in nanoseconds
	turn      atomic.Uint64          // selects the voter that the next session is opened with
	advised   atomic.Pointer[string] // the leader's address according to a voter; it is tried once
}

// Findings reports stuck devices, and GPUs that are configured but missing or set aside. GPUs that are switched off
// are not a finding.
func (dh *Host) Findings() []health.Finding {
	list := dh.failingGPUs()
	if missing := dh.GPUs.Missing; missing != "" {
		list = append(list, health.Finding{Level: health.Degraded, Cause: health.GPUMissing, Reason: "a configured GPU is missing: " + missing})
	}
	if stuck := dh.stuckDevices(); len(stuck) > 0 {
		list = append(list, health.Finding{
			Level: health.Degraded, Cause: health.DeviceStuck,
			Reason: "a device process is stuck and cannot be killed, so no work goes to " + strings.Join(stuck, ", "),
		})
	}
	return list
}

func (dh *Host) stuckDevices() []string {
	if dh.started().worker == nil {
		return nil
	}
	return dh.started().worker.StuckDevices()
}

// calibrationCells limits the size of the proofs that calibrate a device before it accepts work. Such proofs take
// a fraction of a second.
const calibrationCells = 1 << 20

// quickFamilies returns the families that are used for calibration. The scheduler learns a device's speed for the
// other families from its first proofs. Users' circuits come last, because their speed is derived from the samples before.
func quickFamilies() []string {
	var list []string
	for _, f := range circuit.Families() {
		if v, err := f.Variant(f.Default); err == nil && v.Cells() <= calibrationCells {
			list = append(list, f.Name)
		}
	}
	return append(list, spec.Registered)
}

// provingKeys finds proving keys for the worker.
type provingKeys struct{ dh *Host }

// Proving returns the encoded proving key with the given fingerprint.
func (p provingKeys) Proving(ctx context.Context, fingerprint [32]byte) ([]byte, error) {
	b, err := p.dh.Keys.Proving(ctx, fingerprint)
	if fault.Is(err, fault.CodeKeyMissing) && p.dh.Self.Role == identity.Worker {
		// The key may be newer than the leader's last response, so ask the leader again.
		p.dh.Report(ctx)
		b, err = p.dh.Keys.Proving(ctx, fingerprint)
	}
	return b, err
}

// Drain stops the node's devices from accepting work, and returns waiting jobs to the leader. It returns when the
// running jobs have been reported to the leader, or when ctx is done.
func (dh *Host) Drain(ctx context.Context) error {
	dh.draining.Store(true)
	if dh.started().worker == nil {
		return nil
	}
	return dh.started().worker.Drain(ctx)
}

// Reclaim announces that the machine will be shut down at the given time. The devices drain, and jobs that cannot
// finish by then are returned to the leader immediately.
func (dh *Host) Reclaim(at time.Time) {
	if dh.started().worker != nil {
		dh.started().worker.Reclaim(at)
	}
}

// Infos describes the devices.
func (dh *Host) Infos() []worker.Info {
	devices := dh.started().devices
	list := make([]worker.Info, len(devices))
	for i, d := range devices {
		list[i] = d.Info()
	}
	return list
}

// NotReady returns why the devices cannot take work yet, or "".
func (dh *Host) NotReady() string {
	if w := dh.started().worker; w != nil {
		return w.NotReadyReason()
	}
	if dh.Count > 0 {
		return worker.Starting
	}
	return ""
}

// leasedInputs downloads from the leader the witnesses that are too large to come with a grant, and the proofs of
// the children of nodes.
type leasedInputs struct{ dh *Host }

// Fetch downloads the witness of a grant.
func (w leasedInputs) Fetch(ctx context.Context, g *internalv1.Grant) ([]byte, error) {
	return w.dh.Replica.FetchLeased(ctx, w.dh.Peers.Leader(), g)
}

// Proof downloads the proof of a child of a grant's node.
func (w leasedInputs) Proof(ctx context.Context, g *internalv1.Grant, digest []byte) ([]byte, error) {
	return w.dh.Replica.FetchUnderLease(ctx, w.dh.Peers.Leader(), g, digest)
}
