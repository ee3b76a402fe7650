package artifact

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestClaimHasOneHolderAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const callers = 3
		c, holders := claims{held: map[Digest]chan struct{}{}}, make(chan func(), callers)
		defer c.claim(Digest{2})()
		for range callers {
			go func() { holders <- c.claim(Digest{1}) }()
		}
		for range callers {
			synctest.Wait()
			if len(holders) != 1 {
				t.Fatalf("%d callers hold the claim", len(holders))
			}
			release := <-holders
			release()
		}
	})
}

// Each change arrives after a collection has read the artifact's pin, and before it deletes the artifact.
func TestChangesWaitForTheCollectionOfTheirArtifact(t *testing.T) {
	b := bytesOf(1, 100)
	d := digestOf(b)
	for name, c := range map[string]struct {
		change func(*node) error
		err    error
		stored []byte
	}{
		"Put": {func(n *node) error { return n.PutChecked(Witness, d, b) }, nil, b},
		"Commit": {func(n *node) error {
			w := n.writer(Witness, b)
			return errors.Join(w.WriteChunk(0, b), w.Commit())
		}, nil, b},
		"Pin":          {func(n *node) error { return n.Pin(d, n.now.Add(time.Hour)) }, ErrNotFound, nil},
		"Repin":        {change: func(n *node) error { return n.Repin(d) }},
		"Unpin":        {change: func(n *node) error { return n.Unpin(Info{Digest: d}) }},
		"DropWitness":  {change: func(n *node) error { return n.DropWitness(d) }},
		"SetCharge":    {change: func(n *node) error { return n.SetCharge(Charge{Digest: d}) }},
		"DeleteCharge": {change: func(n *node) error { return n.DeleteCharge(Charge{Digest: d}) }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n, done := newNode(t), make(chan error, 1)
				n.put(Witness, b)
				n.now = start.Add(24 * time.Hour)
				p, err := n.Plan(n.now, nothing)
				n.must(err)
				_, err = n.Execute(t.Context(), p, func(Digest) bool {
					go func() { done <- c.change(n) }()
					synctest.Wait()
					if len(done) > 0 {
						t.Error("the change has not waited")
					}
					return false
				})
				n.must(err)
				if err := <-done; !errors.Is(err, c.err) {
					t.Errorf("the change gives %v, want %v", err, c.err)
				}
				n.expect(d, c.stored)
			})
		})
	}
}
