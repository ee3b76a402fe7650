package harness

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/node"
	"rpp-node/cmd/simnet/internal/scenario"
	"rpp-node/cmd/simnet/internal/summary"
	"rpp-node/prover/circuit/consensus"
)

// errNotKept is wrapped where a cluster did not take an operation as it should.
var errNotKept = errors.New("condition not met")

func notKept(format string, args ...any) error {
	return fmt.Errorf("%w: %s", errNotKept, fmt.Sprintf(format, args...))
}

// operation is something that is done to a cluster, again and again.
type operation struct {
	condition string // when the cluster has taken it well, beside that all quorums are proved
	elsewhere bool   // it can be done to a cluster that runs somewhere
	// step does it once, and names whom it was done to. mend, if there is any, is called when
	// quorums are proved again.
	step func(o *operating, ctx context.Context, i int) (whom string, mend func() error, err error)
}

var operations = map[string]operation{
	scenario.LeaderRotation: {
		condition: "a different voter becomes the leader each time",
		step:      (*operating).rotateLeader,
	},
	scenario.WorkerLoss: {
		condition: "the other workers take over the jobs of a killed worker",
		step:      (*operating).loseWorker,
	},
	scenario.Partition: {
		condition: "the other voters elect a new leader, and the isolated voter follows it after reconnecting",
		step:      (*operating).isolateLeader,
	},
	scenario.RollingRestart: {
		condition: "every node restarts and resumes its work",
		step:      (*operating).restartNode,
	},
	scenario.ValidatorRotation: {
		condition: "each epoch's proofs use that epoch's validator set, and a vote from the previous epoch is refused",
		elsewhere: true,
		step:      (*operating).nextEpoch,
	},
	scenario.Soak: {
		condition: "memory usage in the last period is less than 1.5 times the usage after the first period",
		elsewhere: true,
		step:      (*operating).soak,
	},
}

// Elsewhere says whether an operation can be done to a cluster that simnet has not started.
func Elsewhere(kind string) bool { return kind == "" || operations[kind].elsewhere }

// operate does the operation as often as the scenario says, each time when the cluster is
// whole and proves.
func (o *operating) operate(ctx context.Context) error {
	asked := o.Scenario.Operation
	op := operations[asked.Kind]
	s := &o.summary.Operation
	*s = summary.Done{Kind: asked.Kind, Expected: asked.Times, Condition: op.condition, Kept: true}
	began := time.Now()
	if _, err := o.pulse.after(ctx, began); err != nil {
		return err
	}
	for s.Done < s.Expected {
		err := o.once(ctx, op, began)
		if errors.Is(err, errNotKept) {
			s.Kept = false
			o.mu.Lock()
			o.summary.Failures = append(o.summary.Failures, err.Error())
			o.mu.Unlock()
		} else if err != nil {
			return fmt.Errorf("operation %s, %d of %d: %w", asked.Kind, s.Done+1, s.Expected, err)
		}
		s.Done++
	}
	return nil
}

// once does it once, and waits until quorums are proved again and the cluster is whole.
func (o *operating) once(ctx context.Context, op operation, began time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, operationTimeout+time.Duration(o.Scenario.DurationSecs)*time.Second)
	defer cancel()
	s := o.summary
	o.disturbed.Store(true)
	defer o.disturbed.Store(false)
	at := time.Now()
	whom, mend, err := op.step(o, ctx, s.Operation.Done)
	if err != nil {
		return err
	}
	measured := "longest gap between proofs"
	if s.Operation.Kind != scenario.Soak {
		measured = "proving resumed after"
		resumed, err := o.pulse.after(ctx, at)
		if err != nil {
			return err
		}
		s.Recovery.Latencies = append(s.Recovery.Latencies, millis(resumed))
	}
	s.Faults = append(s.Faults, summary.Fault{Kind: s.Operation.Kind, Node: whom, AtMS: millis(at.Sub(began))})
	o.Say(fmt.Sprintf("%s %d of %d: %s; %s %.0f ms", s.Operation.Kind, s.Operation.Done+1, s.Operation.Expected, whom, measured,
		s.Recovery.Latencies[len(s.Recovery.Latencies)-1]))
	if mend != nil {
		if err := mend(); err != nil {
			return err
		}
	}
	if o.cluster.local == nil {
		return nil
	}
	return o.cluster.local.AwaitAll(ctx)
}

// leader waits until somebody leads.
func (o *operating) leader(ctx context.Context, not string) (*node.Node, error) {
	for {
		if n := o.cluster.local.Leader(); n != nil && n.Name() != not {
			return n, nil
		}
		select {
		case <-ctx.Done():
			return nil, notKept("no voter other than %q became the leader", not)
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// handOverTimeout is when a leader that was told to has not handed over.
const handOverTimeout = 10 * time.Second

func (o *operating) rotateLeader(ctx context.Context, _ int) (string, func() error, error) {
	old, err := o.leader(ctx, "")
	if err != nil {
		return "", nil, err
	}
	op, err := o.cluster.local.Operator()
	if err != nil {
		return "", nil, err
	}
	defer op.Close()
	// The answer may be lost with the leadership: who leads says whether it worked.
	_, failed := op.Cluster.TransferLeadership(ctx, &rppv1.TransferLeadershipRequest{})
	within, cancel := context.WithTimeout(ctx, handOverTimeout)
	defer cancel()
	successor, err := o.leader(within, old.Name())
	if err != nil {
		return "", nil, fmt.Errorf("%w (%v)", err, api.FromError(failed))
	}
	return old.Name() + " transfers leadership to " + successor.Name(), nil, nil
}

func (o *operating) loseWorker(ctx context.Context, i int) (string, func() error, error) {
	c := o.cluster.local
	size := o.Scenario.Cluster
	name := c.Names()[size.Voters+i%size.Workers]
	return name + " is killed", func() error { return c.Restart(ctx, name) }, c.Kill(name)
}

func (o *operating) isolateLeader(ctx context.Context, _ int) (string, func() error, error) {
	old, err := o.leader(ctx, "")
	if err != nil {
		return "", nil, err
	}
	o.cluster.net.cut(old.Name(), old.APIAddress())
	return old.Name() + " is isolated", func() error {
		o.cluster.net.heal()
		if _, err := o.leader(ctx, old.Name()); err != nil {
			return err
		}
		return nil
	}, nil
}

func (o *operating) restartNode(ctx context.Context, i int) (string, func() error, error) {
	c := o.cluster.local
	name := c.Names()[i%len(c.Names())]
	if err := c.Stop(name); err != nil {
		return "", nil, err
	}
	return name + " is restarted", nil, c.Restart(ctx, name)
}

// nextEpoch waits until a new set votes, and has one of it cast his vote of the last epoch.
func (o *operating) nextEpoch(ctx context.Context, _ int) (string, func() error, error) {
	old := o.latest.Load()
	now := old
	for now.Vote.Epoch == old.Vote.Epoch {
		old = now
		select {
		case <-ctx.Done():
			return "", nil, ctx.Err()
		case <-time.After(10 * time.Millisecond):
		}
		now = o.latest.Load()
	}
	publics := func(a *asked) (consensus.Publics, error) {
		return consensus.DecodePublics(a.spec.Publics[consensus.PublicTable])
	}
	before, err := publics(old)
	if err != nil {
		return "", nil, err
	}
	after, err := publics(now)
	if err != nil {
		return "", nil, err
	}
	if before.Set == after.Set {
		return "", nil, notKept("epoch %d has the same validator set as the previous epoch", now.Vote.Epoch)
	}
	taken, err := o.takes(ctx, now.Witness, func(w *consensus.Witness) {
		w.Ballots[0].Signature, w.Ballots[0].VRF = old.Ballots[0].Signature, old.Ballots[0].VRF
	})
	if err != nil {
		return "", nil, err
	}
	if taken {
		return "", nil, notKept("epoch %d: a vote from the previous epoch was accepted", now.Vote.Epoch)
	}
	return fmt.Sprintf("epoch %d has a new validator set", now.Vote.Epoch), nil, nil
}

// soak lets a part of the time pass, and looks at silences and memory.
func (o *operating) soak(ctx context.Context, i int) (string, func() error, error) {
	o.disturbed.Store(false)
	from := time.Now()
	part := time.Duration(o.Scenario.DurationSecs) * time.Second / time.Duration(o.Scenario.Operation.Times)
	select {
	case <-time.After(part):
	case <-ctx.Done():
		return "", nil, ctx.Err()
	}
	s := o.summary
	s.Recovery.Latencies = append(s.Recovery.Latencies, millis(o.pulse.silence(from, time.Now())))
	runtime.GC()
	now := residentBytes()
	if i == 0 {
		o.soaked = now
	}
	if i == s.Operation.Expected-1 && now > o.soaked/2*3 {
		return "", nil, notKept("memory usage is %d MiB, but was %d MiB after the first period", now>>20, o.soaked>>20)
	}
	return fmt.Sprintf("%d MiB", now>>20), nil, nil
}
