package local

import (
	"bytes"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
)

// held makes devices keep what they have proved until it is let go.
func (w *world) held(t *testing.T) (letGo func()) {
	gate := make(chan struct{})
	var once sync.Once
	letGo = func() { once.Do(func() { close(gate) }) }
	t.Cleanup(letGo)
	w.rules.set(func(string, *worker.Task, *worker.Result) error { <-gate; return nil })
	return letGo
}

// A device that returns damaged proofs is found out: the voters reject what it made, the
// job runs again elsewhere, and the device is quarantined. What is released is right.
func TestByzantineDevice(t *testing.T) {
	ctx, w := shared(t)
	v := w.validator(ctx, t, "acme")
	var liars atomic.Pointer[string] // the first who is asked, and nobody else
	var lies atomic.Int64
	w.rules.set(func(name string, _ *worker.Task, r *worker.Result) error {
		if liars.CompareAndSwap(nil, &name); name == *liars.Load() {
			lies.Add(1)
			r.ProofFile = bytes.Clone(r.ProofFile)
			r.ProofFile[len(r.ProofFile)/2] ^= 1
		}
		return nil
	})
	var clients sync.WaitGroup
	for range 6 { // as many as it takes for the liar to get one
		clients.Go(func() {
			b := w.witness(t)
			j, file, err := proofOf(ctx, v, b)
			if err != nil {
				t.Errorf("%v", err)
			} else if !bytes.Equal(file, aloneProof(t, b)) {
				t.Errorf("job %x: a false proof was released", j.Id[:6])
			}
		})
	}
	clients.Wait()
	if lies.Load() == 0 {
		t.Fatal("nobody lied")
	}
	liar := *liars.Load()
	poll.Until(ctx, t, "the liar is quarantined", waitLimit, func() error {
		// A leader that is followed by another takes along what it knows of a job's past:
		// then the next lie counts.
		if _, _, err := proofOf(ctx, v, w.witness(t)); err != nil {
			t.Error(err)
		}
		for _, m := range w.status(ctx, t).Members {
			for _, d := range m.Devices {
				if d.Name == liar && d.Quarantined {
					return nil
				}
			}
		}
		return fmt.Errorf("%s is not, after %d lies", liar, lies.Load())
	})
	list, err := w.op.Cluster.ListQuarantine(ctx, &rppv1.ListQuarantineRequest{})
	if err != nil {
		t.Fatal(err)
	}
	if len(list.Entries) != 1 || list.Entries[0].Kind != "device" || list.Entries[0].Subject != liar {
		t.Errorf("quarantined: %v", list.Entries)
	}
	told := lies.Load()
	if _, _, err := proofOf(ctx, v, w.witness(t)); err != nil || lies.Load() != told {
		t.Errorf("the liar was asked again: %d, %v", lies.Load()-told, err)
	}
	w.rules.set(nil)
	if _, err := w.op.Cluster.LiftQuarantine(ctx, &rppv1.LiftQuarantineRequest{Kind: "device", Subject: liar}); err != nil {
		t.Fatal(err)
	}
	earlier := w.log.count("target=plonky3 device=" + liar)
	poll.Until(ctx, t, "the device works again", waitLimit, func() error {
		var clients sync.WaitGroup
		for range 4 { // more than the other one likes to have ahead
			clients.Go(func() {
				if _, _, err := proofOf(ctx, v, w.witness(t)); err != nil {
					t.Error(err)
				}
			})
		}
		clients.Wait()
		if w.log.count("target=plonky3 device="+liar) == earlier {
			return fmt.Errorf("the other one did it all")
		}
		return nil
	})
}
