package devices

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/health"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/lifecycle"
	"rpp-node/cluster/keys"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/transport"
	"rpp-node/cluster/worker"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit"
	"rpp-node/prover/spec"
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
	// Report sends a report to the leader immediately. The response lists the registered keys.
	Report func(context.Context) bool

	// Open sets these three fields.
	worker     *worker.Worker // nil without devices
	devices    []worker.Device
	preloaders []*preloader // one for each device

	exclusive atomic.Int32 // the running tasks that need all slots of a GPU
	gpus      gpuMeters
	recent    recentProofs
	cpu       atomic.Int64           // the CPU time that the devices have reported for their tasks, in nanoseconds
	turn      atomic.Uint64          // selects the voter that the next session is opened with
	advised   atomic.Pointer[string] // the leader's address according to a voter; it is tried once
}

// Open creates the devices and the worker that runs them. Without devices, it creates no worker.
func (dh *Host) Open() error {
	for i := range dh.Count {
		d, err := dh.NewDevice(dh.Tasks.Context(), i)
		if err != nil {
			dh.closeDevices()
			return fmt.Errorf("device %d: %w", i, err)
		}
		p := &preloader{dh: dh, device: d, index: len(dh.devices)}
		dh.devices = append(dh.devices, observed{d, dh, p})
		dh.preloaders = append(dh.preloaders, p)
	}
	if len(dh.devices) == 0 {
		return nil
	}
	random, set := dh.Self.NewRand(), aggregate.SetOf(dh.Self.ChainID).ID()
	w, err := worker.New(worker.Config{
		Version: dh.Self.Version, Build: dh.Self.Build, Commands: fsm.CommandVersion, AggregateSet: set[:],
		Leader: sessions{dh}, Keys: provingKeys{dh}, Circuits: dh.Circuits, Witnesses: leasedInputs{dh}, Children: leasedInputs{dh}, Peers: helpers{dh},
		Relays: dh.offers(), Devices: dh.devices, TimeLimit: time.Duration(dh.Self.Config.Devices.TimeLimit),
		CircuitTimeLimit: time.Duration(dh.Self.Config.Devices.CircuitTimeLimit),
		Families:         quickFamilies(), Log: dh.Self.Log, Now: dh.Self.Now, Chance: random.Float64,
	})
	if err != nil {
		dh.closeDevices()
		return err
	}
	dh.worker = w
	return nil
}

// Run proves jobs and preloads keys until ctx ends. It returns at once on a node without devices.
func (dh *Host) Run(ctx context.Context) {
	if dh.worker == nil {
		return
	}
	for _, p := range dh.preloaders {
		dh.Tasks.Go(p.run)
	}
	if err := dh.worker.Run(ctx); err != nil && ctx.Err() == nil {
		dh.Tasks.Fail(err)
	}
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
	if dh.worker == nil {
		return nil
	}
	return dh.worker.StuckDevices()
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

func (dh *Host) closeDevices() {
	for _, d := range dh.devices {
		d.Close()
	}
	dh.devices, dh.preloaders = nil, nil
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
	if dh.worker == nil {
		return nil
	}
	return dh.worker.Drain(ctx)
}

// Reclaim announces that the machine will be shut down at the given time. The devices drain, and jobs that cannot
// finish by then are returned to the leader immediately.
func (dh *Host) Reclaim(at time.Time) {
	if dh.worker != nil {
		dh.worker.Reclaim(at)
	}
}

// Infos describes the devices.
func (dh *Host) Infos() []worker.Info {
	list := make([]worker.Info, len(dh.devices))
	for i, d := range dh.devices {
		list[i] = d.Info()
	}
	return list
}

// NotReady returns why the devices cannot take work yet, or "".
func (dh *Host) NotReady() string {
	if dh.worker == nil {
		return ""
	}
	return dh.worker.NotReady()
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
