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
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/worker"
	"rpp-node/prover/circuit"
)

// Host owns the devices of a node. A node without devices has a Host with a Count of 0.
type Host struct {
	Self      *self.Self
	Tasks     *lifecycle.Group
	Keys      *keys.Cache
	Telemetry *telemetry.Telemetry
	Peers     Peers
	Recorder  Recorder
	Replica   Replica
	View      View

	// NewDevice makes the device with an index below Count.
	NewDevice func(ctx context.Context, index int) (worker.Device, error)
	Count     int
	GPUs      health.GPU
	// Report sends a report to the leader now, whose answer lists the agreed keys.
	Report func(context.Context) bool

	// Open sets these two fields.
	worker  *worker.Worker // nil without devices
	devices []worker.Device

	gpus    gpuMeters
	cpu     atomic.Int64           // the CPU time of all devices, in nanoseconds
	turn    atomic.Uint64          // selects the voter that the next session is opened with
	advised atomic.Pointer[string] // the address that a voter gave as the leader's; it is tried once
}

// Findings reports devices that are stuck, and GPUs that the node was told to use and does
// not use. A node whose GPUs are switched off has no such problem.
func (dh *Host) Findings() (list []health.Finding) {
	if missing := dh.GPUs.Missing; missing != "" {
		list = append(list, health.Finding{Level: health.Degraded, Cause: health.GPUMissing, Reason: "a GPU that the node was told to use is missing: " + missing})
	}
	if stuck := dh.stuckDevices(); len(stuck) > 0 {
		list = append(list, health.Finding{
			Level: health.Degraded, Cause: health.DeviceStuck,
			Reason: "a device process hangs and cannot be killed, so no work goes to " + strings.Join(stuck, ", "),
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

func (dh *Host) Open() error {
	for i := range dh.Count {
		d, err := dh.NewDevice(dh.Tasks.Context(), i)
		if err != nil {
			dh.closeDevices()
			return fmt.Errorf("device %d: %w", i, err)
		}
		dh.devices = append(dh.devices, observed{d, dh})
	}
	if len(dh.devices) == 0 {
		return nil
	}
	random := dh.Self.NewRand()
	w, err := worker.New(worker.Config{
		Version: dh.Self.Version, Build: dh.Self.Build, Commands: fsm.CommandVersion, Leader: sessions{dh}, Keys: provingKeys{dh}, Witnesses: leasedWitnesses{dh}, Peers: helpers{dh},
		Devices: dh.devices, TimeLimit: time.Duration(dh.Self.Config.Devices.TimeLimit),
		Families: quickFamilies(), Log: dh.Self.Log, Now: dh.Self.Now, Chance: random.Float64,
	})
	if err != nil {
		dh.closeDevices()
		return err
	}
	dh.worker = w
	return nil
}

// calibrationCells bounds the proofs that a device is measured by before it works: they
// take a fraction of a second.
const calibrationCells = 1 << 20

// quickFamilies are those that a device is measured by. Of the others the scheduler learns
// from their first proofs.
func quickFamilies() []string {
	var list []string
	for _, f := range circuit.Families() {
		if v, err := f.Variant(f.Default); err == nil && v.Cells() <= calibrationCells {
			list = append(list, f.Name)
		}
	}
	return list
}

func (dh *Host) closeDevices() {
	for _, d := range dh.devices {
		d.Close()
	}
	dh.devices = nil
}

// provingKeys finds proving keys for the worker.
type provingKeys struct{ dh *Host }

func (p provingKeys) Proving(ctx context.Context, fingerprint [32]byte) ([]byte, error) {
	b, err := p.dh.Keys.Proving(ctx, fingerprint)
	if fault.Is(err, fault.CodeKeyMissing) && p.dh.Self.Role == identity.Worker {
		// The key is younger than what the leader has told this node: ask.
		p.dh.Report(ctx)
		b, err = p.dh.Keys.Proving(ctx, fingerprint)
	}
	return b, err
}

// Drain has the node's devices take no more work: what waits is handed back. It returns
// when what runs has been reported to the leader, or with ctx's error.
func (dh *Host) Drain(ctx context.Context) error {
	if dh.worker == nil {
		return nil
	}
	return dh.worker.Drain(ctx)
}

// Reclaim says that the machine will be gone at that time: the devices drain, and what they
// will not have proved by then is handed back at once.
func (dh *Host) Reclaim(at time.Time) {
	if dh.worker != nil {
		dh.worker.Reclaim(at)
	}
}

// Run proves jobs and preloads keys until ctx ends. It returns at once on a node without devices.
func (dh *Host) Run(ctx context.Context) {
	if dh.worker == nil {
		return
	}
	dh.Tasks.Go(dh.preload)
	if err := dh.worker.Run(ctx); err != nil && ctx.Err() == nil {
		dh.Tasks.Fail(err)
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

// CPUTime returns the CPU time that the devices have used.
func (dh *Host) CPUTime() time.Duration { return time.Duration(dh.cpu.Load()) }

// NotReady returns why the devices cannot take work yet, or "".
func (dh *Host) NotReady() string {
	if dh.worker == nil {
		return ""
	}
	return dh.worker.NotReady()
}

// leasedWitnesses downloads from the leader the witnesses that are too large to come with a grant.
type leasedWitnesses struct{ dh *Host }

func (w leasedWitnesses) Fetch(ctx context.Context, g *internalv1.Grant) ([]byte, error) {
	return w.dh.Replica.FetchLeased(ctx, w.dh.Peers.Leader(), g)
}
