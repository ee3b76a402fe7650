package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"connectrpc.com/connect"
	"connectrpc.com/grpchealth"

	"rpp-node/cluster/api"
	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/pacing"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/circuit"
)

func (n *Node) openDevices() error {
	for i := range n.cfg.Devices {
		d, err := n.cfg.Device(n.ctx, i)
		if err != nil {
			n.closeDevices()
			return fmt.Errorf("device %d: %w", i, err)
		}
		n.devices = append(n.devices, observed{d, n})
	}
	if len(n.devices) == 0 {
		return nil
	}
	random := n.newRand()
	w, err := worker.New(worker.Config{
		Version: n.cfg.Version, Build: n.cfg.Build, Commands: fsm.CommandVersion, Leader: sessions{n}, Keys: provingKeys{n}, Witnesses: witnesses{n}, Peers: helpers{n},
		Devices: n.devices, TimeLimit: time.Duration(n.cfg.Config.Devices.TimeLimit),
		Families: quickFamilies(), Log: n.log, Now: n.cfg.Now, Chance: random.Float64,
	})
	if err != nil {
		n.closeDevices()
		return err
	}
	n.worker = w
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

func (n *Node) closeDevices() {
	for _, d := range n.devices {
		d.Close()
	}
	n.devices = nil
}

// observed counts what a device proves.
type observed struct {
	worker.Device
	n *Node
}

// Stuck implements worker.Stickable. A device without a process of its own is never stuck.
func (o observed) Stuck() (stuck bool, changed <-chan struct{}) {
	if d, ok := o.Device.(worker.Stickable); ok {
		return d.Stuck()
	}
	return false, nil
}

func (o observed) Run(ctx context.Context, t *worker.Task, begin func(string)) (*worker.Result, error) {
	began := o.n.cfg.Now()
	r, err := o.Device.Run(ctx, t, begin)
	for family, count := range o.Evicted() {
		for range count {
			o.n.metrics.CacheEvicted(family)
		}
	}
	took := o.n.cfg.Now().Sub(began)
	family := t.Spec.Family
	var failed *device.Error
	if err == nil {
		o.n.countGPU(o.Info(), r.Usage.GPU)
	} else if errors.As(err, &failed) {
		o.n.countGPU(o.Info(), failed.Usage.GPU)
	}
	switch {
	case t.Role&device.Helps != 0 && err == nil:
		o.n.deviceCPU.Add(int64(r.Usage.CPU))
	case errors.As(err, &failed) && failed.Outcome == device.TimeLimit && t.Role&device.Helps != 0: // it has waited for its conductor
	case errors.As(err, &failed) && (failed.Outcome == device.Orphaned || failed.Usage.Journal.GetSpoiled()): // not this device's fault, as far as is known
	case err == nil:
		o.n.tracker.Proved(family, took, len(r.ProofFile))
		o.n.deviceCPU.Add(int64(r.Usage.CPU))
		o.n.traceProof(t.Spec.ID(), o.Info().Name, began, began.Add(took), r.Usage.Stages)
		o.n.note(o.n.member.Name, "proof.make", t.Spec.ID().String(), "family", family, "device", o.Info().Name)
	case errors.As(err, &failed) && failed.Outcome == device.InvalidWitness:
		o.n.tracker.WitnessRejected(family)
	case errors.As(err, &failed):
		o.n.tracker.ProofFailed(family, failed.Outcome.String(), failed.Reason)
		if failed.Outcome == device.Crashed || failed.Outcome == device.OutOfMemory || failed.Outcome == device.TimeLimit {
			o.n.metrics.DeviceCrashed(failed.Outcome.String())
		}
	}
	return r, err
}

// provingKeys finds proving keys for the worker.
type provingKeys struct{ n *Node }

func (p provingKeys) Proving(ctx context.Context, fingerprint [32]byte) ([]byte, error) {
	b, err := p.n.keys.Proving(ctx, fingerprint)
	if fault.Is(err, fault.CodeKeyMissing) && p.n.role == identity.Worker {
		// The key is younger than what the leader has told this node: ask.
		p.n.report(ctx)
		b, err = p.n.keys.Proving(ctx, fingerprint)
	}
	return b, err
}

// sessions opens sessions with whoever leads.
type sessions struct{ n *Node }

func (s sessions) Session(ctx context.Context) (worker.Stream, error) {
	candidates := s.n.voterHints()
	if len(candidates) == 0 {
		return nil, fault.New(fault.CodeNoLeader, "no voter is known")
	}
	// The first is the leader, as far as is known. After a failure it is another's turn,
	// until somebody tells who leads.
	turn := s.n.turn.Load()
	address := candidates[turn%uint64(len(candidates))]
	if advised := s.n.advised.Swap(nil); advised != nil {
		address = *advised
	}
	client := s.n.peers.voterAt(s.n, address)
	opened := &session{n: s.n, turn: turn}
	if err := opened.failed(greet(ctx, client)); err != nil {
		return nil, err
	}
	ctx, opened.cancel = context.WithCancel(ctx)
	opened.stream = client.Workers.Session(ctx)
	return pacing.NewWorkerEnd(opened, opened.Close, time.Now), nil
}

// greetTimeout is how long a node may take to answer at all: as long as for its welcome. One
// that is cut off never does, and others may lead.
const greetTimeout = 3 * time.Second

// greet gets any answer from a node, so that a stream to it does not open the connection:
// net/http fixes the length of a stream's frames as it begins, to 16 KiB if the other side
// has not said yet that it takes more. A session would send its proofs in these for as long
// as it lasts.
func greet(ctx context.Context, c *api.Client) error {
	ctx, cancel := context.WithTimeout(ctx, greetTimeout)
	defer cancel()
	_, err := c.Health.Check(ctx, &grpchealth.CheckRequest{})
	return err
}

// session is a worker's end of a stream to the leader.
type session struct {
	n      *Node
	turn   uint64
	stream *connect.BidiStreamForClient[internalv1.WorkerMessage, internalv1.LeaderMessage]
	cancel context.CancelFunc
}

// Send leaves it to Receive to say why the leader has ended the stream, and who leads instead.
func (s *session) Send(m *internalv1.WorkerMessage) error {
	err := s.stream.Send(m)
	if errors.Is(err, io.EOF) {
		return io.EOF
	}
	return s.failed(err)
}

func (s *session) Receive() (*internalv1.LeaderMessage, error) {
	m, err := s.stream.Receive()
	return m, s.failed(err)
}

// failed makes it another node's turn.
func (s *session) failed(err error) error {
	if err == nil {
		return nil
	}
	if leader := api.LeaderIn(err); leader != "" {
		s.n.advised.Store(&leader) // for one try: it may be wrong
	}
	s.n.turn.CompareAndSwap(s.turn, s.turn+1)
	return api.FromError(err)
}

// Close ends the stream both ways. Without the end of the request, net/http would wait for
// more of it, whatever the context says.
func (s *session) Close() error {
	s.cancel()
	return s.stream.CloseRequest()
}

// workers is WorkerService.
type workers struct{ n *Node }

func (w workers) Session(ctx context.Context, caller api.Caller, stream api.WorkerStream) error {
	var m *fsm.Member
	w.n.machine.View(func(s *fsm.State) { m, _ = s.Member(fsm.NodeID(caller.ID)) })
	if m == nil {
		return fault.New(fault.CodeUnauthenticated, "node %s is no member", caller.ID)
	}
	defer w.n.fleet.Connect(m.ID)()
	return w.n.leader.Session(ctx, m.ID, m.Name, stream)
}
