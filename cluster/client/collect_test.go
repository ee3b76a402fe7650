package client_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/p3"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/verifier"
)

func open(t *testing.T) *client.Client {
	testenv.FullOnly(t, "needs a cluster")
	c := must(client.Open("me"))
	t.Cleanup(c.Close)
	return c
}

// jobStates counts the tenant's jobs.
func jobStates(ctx context.Context, c *api.Client) map[rppv1.JobState]int {
	states := map[rppv1.JobState]int{}
	for req := (&rppv1.ListRequest{}); ; {
		resp := must(c.Jobs.List(ctx, req))
		for _, job := range resp.Jobs {
			states[job.State]++
		}
		if resp.NextPage == "" {
			return states
		}
		req.Page = resp.NextPage
	}
}

func TestTimedOutHidingCallsLeaveNoJobs(t *testing.T) {
	c, circuit := open(t), newRoots(true)
	must(0, c.Check(t.Context(), circuit.request(0)))
	stallProofs(t, func() {})
	var calls sync.WaitGroup
	// The shortest limits end a call before or during its submission.
	for i, limit := range []time.Duration{time.Millisecond, 5 * time.Millisecond, time.Second, time.Second, 2 * time.Second} {
		r := circuit.request(uint64(i))
		calls.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()
			_, err := c.ProveCircuit(ctx, r)
			if interrupted, ok := errors.AsType[*client.Interrupted](err); !errors.Is(err, context.DeadlineExceeded) || ok && !interrupted.Cancelled {
				t.Errorf("a call with a limit of %s: %v", limit, err)
			}
		})
	}
	calls.Wait()
	for state, count := range jobStates(t.Context(), c.API()) {
		if !api.Final(state) {
			t.Errorf("%d jobs have the state %v", count, state)
		}
	}
	beforeProof.Store(nil) // A proof that has already stalled ends only with its job.
	must(c.ProveCircuit(t.Context(), circuit.request(5)))
}

// submitUntilKilled is a process that has a hiding job in flight.
func submitUntilKilled() error {
	c, err := client.Open("me")
	if err != nil {
		return err
	}
	r := newRoots(true).request(11)
	r.Key = os.Args[1]
	_, err = c.ProveCircuit(context.Background(), r)
	return err
}

func TestSecondProcessCollectsAHidingProof(t *testing.T) {
	c, circuit := open(t), newRoots(true)
	key := "killed-" + time.Now().String()
	proving, killed := make(chan struct{}), make(chan struct{})
	begun := sync.OnceFunc(func() { close(proving) })
	setBeforeProof(t, func(context.Context) error {
		begun()
		<-killed
		return nil
	})
	first := program(t, "submit", key)
	must(0, first.Start())
	select {
	case <-proving:
	case <-time.After(time.Minute):
		t.Error("no worker has received the traces")
	}
	must(0, first.Process.Kill())
	_ = first.Wait() // It reports the signal.
	close(killed)

	id := must(c.Find(t.Context(), key))
	proof := must(c.FetchCircuit(t.Context(), circuit.remote, id))
	if err := circuit.Verify(circuit.statement(11), proof); err != nil {
		t.Error(err)
	}
	again := circuit.request(11)
	again.Key = key
	if !bytes.Equal(must(c.ProveCircuit(t.Context(), again)), proof) {
		t.Error("the repeated request was proved again")
	}
	other := circuit.request(12)
	other.Key = key
	if _, err := c.ProveCircuit(t.Context(), other); !fault.Is(err, fault.CodeIdemKey) {
		t.Errorf("another statement with the same key: %v", err)
	}
	if _, err := c.Find(t.Context(), "unused"); !fault.Is(err, fault.CodeNoJob) {
		t.Errorf("an unused key: %v", err)
	}
}

func TestKeyOfAHidingJobOutlastsFailedAttempts(t *testing.T) {
	c, circuit := open(t), newRoots(true)
	r := circuit.request(13)
	r.Key = fmt.Sprintf("%0128d", time.Now().UnixNano()) // The longest key leaves no space for a number.
	stallProofs(t, func() {})
	for range 2 {
		var cancelled sync.Once
		r.Observe = func(job *rppv1.Job) { cancelled.Do(func() { must(0, c.Cancel(t.Context(), client.ID(job.Id))) }) }
		if _, err := c.ProveCircuit(t.Context(), r); !errors.As(err, new(*client.Unproved)) {
			t.Fatalf("a cancelled job: %v", err)
		}
	}
	beforeProof.Store(nil)
	r.Observe = nil
	proof := must(c.ProveCircuit(t.Context(), r))
	if !bytes.Equal(must(c.FetchCircuit(t.Context(), circuit.remote, must(c.Find(t.Context(), r.Key)))), proof) {
		t.Error("the key does not lead to the proof")
	}
}

// In a rolling restart, the new process repeats a request before the old process cancels that request's job.
func TestRepeatedRequestOutlastsTheCancellationOfTheEarlierJob(t *testing.T) {
	c, circuit := open(t), newRoots(true)
	r := circuit.request(14)
	r.Key = "rolling-" + time.Now().String()
	stallProofs(t, func() {})
	submitted, earlierEnded := make(chan struct{}), make(chan error)
	earlier := r
	announce := sync.OnceFunc(func() { close(submitted) })
	earlier.Observe = func(*rppv1.Job) { announce() }
	go func() {
		_, err := c.ProveCircuit(t.Context(), earlier)
		earlierEnded <- err
	}()
	<-submitted
	var cancelled sync.Once
	r.Observe = func(job *rppv1.Job) {
		cancelled.Do(func() {
			must(0, c.Cancel(t.Context(), client.ID(job.Id)))
			beforeProof.Store(nil)
		})
	}
	proof := must(c.ProveCircuit(t.Context(), r))
	must(0, circuit.Verify(circuit.statement(14), proof))
	if err := <-earlierEnded; !errors.As(err, new(*client.Unproved)) {
		t.Errorf("the earlier call: %v", err)
	}
}

func TestMistakesShowAtTheStart(t *testing.T) {
	c, circuit := open(t), newRoots(true)
	if _, err := client.Open("typo"); !errors.Is(err, datadir.ErrNotMember) {
		t.Errorf("a missing identity: %v", err)
	}
	if _, err := client.Open("worker-1"); !fault.Is(err, fault.CodeDenied) {
		t.Errorf("the directory of a node: %v", err)
	}
	operator := must(client.Open(datadir.OperatorDir("voter-1")))
	defer operator.Close()
	if err := operator.Check(t.Context()); !fault.Is(err, fault.CodeDenied) {
		t.Errorf("an identity without a tenant: %v", err)
	}

	short := definition.EncodeStatement(&verifier.Statement{LogHeights: []int{4}, Publics: [][]field.Elem{{0}}})
	if err := c.Check(t.Context(), client.CircuitRequest{Circuit: circuit.remote, Statement: short}); err == nil {
		t.Error("a table that is too short to hide has passed")
	}
	b := air.NewBuilder(field.KoalaBear, "weak", 1, 0)
	b.AssertZero(b.Main(0))
	config := p3.Config{Floor: -1}
	config.FRI.NumQueries = 2
	files := must(must(p3.Compile(config, b)).Export(p3.Statement{LogHeights: []int{8}}))
	weak := client.CircuitRequest{Circuit: must(client.NewCircuit(files.Definition)), Statement: files.Statement}
	if err := c.Check(t.Context(), weak); !fault.Is(err, fault.CodeFloor) {
		t.Errorf("a circuit below the cluster's floor: %v", err)
	}
}
