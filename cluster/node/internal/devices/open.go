package devices

import (
	"context"
	"errors"
	"fmt"
	"time"

	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/worker"
	"rpp-node/prover/aggregate"
)

// Open waits this long for the devices, so that a node with a wrong configuration usually fails before it serves.
// A voter waits only briefly, because the cluster may need its API.
const voterOpenTimeout, workerOpenTimeout = 2 * time.Second, 10 * time.Second

// ErrStart is in the chain of a node's fault if a device has failed to start after Open had returned.
var ErrStart = errors.New("it cannot start")

// started has the parts that exist once every device has started.
type started struct {
	worker     *worker.Worker
	devices    []worker.Device
	preloaders []*preloader // one for each device
}

// started returns the zero value on a node without devices, and while the devices are starting.
func (dh *Host) started() started {
	if s := dh.parts.Load(); s != nil {
		return *s
	}
	return started{}
}

// Open creates the devices and the worker that runs them. Without devices, it creates no worker. Slow devices go on
// starting after Open has returned.
func (dh *Host) Open() error {
	if dh.Count == 0 {
		return nil
	}
	dh.opened = make(chan struct{})
	random := dh.Self.NewRand()
	running := dh.Tasks.Go(func(ctx context.Context) {
		defer close(dh.opened)
		dh.openErr = dh.start(ctx, random.Float64)
	})
	if !running {
		return dh.Tasks.Context().Err()
	}
	timeout := workerOpenTimeout
	if dh.Self.Role == identity.Voter {
		timeout = voterOpenTimeout
	}
	select {
	case <-dh.opened:
		return dh.openErr
	case <-time.After(stretch.Timeout(timeout)):
		dh.Self.Log.Info("the devices are still starting; the node runs without them until they are ready")
		return nil
	}
}

func (dh *Host) start(ctx context.Context, chance func() float64) (err error) {
	var s started
	defer func() {
		if err != nil {
			for _, d := range s.devices {
				d.Close()
			}
		}
	}()
	for i := range dh.Count {
		d, err := dh.NewDevice(ctx, i)
		if err != nil {
			return fmt.Errorf("device %d: %w", i, err)
		}
		p := &preloader{dh: dh, device: d, index: i}
		s.devices = append(s.devices, observed{d, dh, p})
		s.preloaders = append(s.preloaders, p)
	}
	set := aggregate.SetOf(dh.Self.ChainID).ID()
	s.worker, err = worker.New(worker.Config{
		Version: dh.Self.Version, Build: dh.Self.Build, CommandVersion: fsm.CommandVersion, AggregateSet: set[:],
		Leader: sessions{dh}, Keys: provingKeys{dh}, Circuits: dh.Circuits, Witnesses: leasedInputs{dh}, Children: leasedInputs{dh}, Peers: participants{dh},
		Relays: dh.offers(), Devices: s.devices, TimeLimits: dh.timeLimits,
		Families: quickFamilies(), MeasureRelayTime: dh.MeasureRelayTime, Log: dh.Self.Log, Now: dh.Self.Now, Jitter: chance,
	})
	if err != nil {
		return err
	}
	dh.parts.Store(&s)
	return nil
}

// Run proves jobs and preloads keys until ctx ends. It returns at once on a node without devices.
func (dh *Host) Run(ctx context.Context) {
	if dh.Count == 0 {
		return
	}
	<-dh.opened // The end of ctx also ends the start.
	if dh.openErr != nil {
		if ctx.Err() == nil {
			dh.Tasks.Fail(fmt.Errorf("%w: devices: %w", ErrStart, dh.openErr))
		}
		return
	}
	s := dh.started()
	if dh.draining.Load() {
		_ = s.worker.Drain(ctx) // The worker has no job yet, so the call returns at once.
	}
	for _, p := range s.preloaders {
		dh.Tasks.Go(p.run)
	}
	if err := s.worker.Run(ctx); err != nil && ctx.Err() == nil {
		dh.Tasks.Fail(err)
	}
}

func (dh *Host) timeLimits() (builtIn, circuit time.Duration) {
	d := dh.Config().Devices
	return time.Duration(d.TimeLimit), time.Duration(d.CircuitTimeLimit)
}
