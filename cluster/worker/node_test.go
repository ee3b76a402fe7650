package worker

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/definition/spec"
)

var testSet = bytes.Repeat([]byte{1}, 32)

// proofs serves proof files by their digests.
type proofs map[[32]byte]string

func (p proofs) Proof(_ context.Context, _ *internalv1.Grant, digest []byte) ([]byte, error) {
	if file, ok := p[[32]byte(digest)]; ok {
		return []byte(file), nil
	}
	return nil, errors.New("no such proof")
}

func digestOf(file string) [32]byte { return blake3.Sum256([]byte(file)) }

func joinGrant(n int, set []byte, files ...string) *internalv1.Grant {
	s := spec.NewNode(1, "join", set)
	s.Children = []spec.ID{{byte(n)}, {}}
	g := grantOf(s, nil, fence(n))
	for _, file := range files {
		g.ChildProofs = append(g.ChildProofs, new(digestOf(file))[:])
	}
	return g
}

func TestNodeIsProvedFromItsChildren(t *testing.T) {
	change := func(c *Config) {
		c.AggregateSet, c.Keys = testSet, nil
		c.Children = proofs{digestOf("left"): "left", digestOf("right"): "right", digestOf("damaged"): "Damaged"}
	}
	bubbleWith(t, change, func(r *rig) {
		c, hello := r.accept()
		if r.welcome(c); !bytes.Equal(hello.AggregateSet, testSet) {
			r.t.Errorf("the worker announces the set %x", hello.AggregateSet)
		}
		c.grant(joinGrant(1, testSet, "left", "right"))
		time.Sleep(lease / 2)
		c.report(r.t, fence(1), internalv1.Outcome_OUTCOME_PROVED)
		r.dev.set(func() {
			if want := device.AppendChild(device.AppendChild(nil, []byte("left")), []byte("right")); !bytes.Equal(r.dev.saw[0], want) {
				r.t.Errorf("the device got the witness %q", r.dev.saw[0])
			}
		})
		for _, bad := range []struct {
			grant   *internalv1.Grant
			outcome internalv1.Outcome
			code    fault.Code
		}{
			{joinGrant(2, testSet, "left", "damaged"), internalv1.Outcome_OUTCOME_UNAVAILABLE, fault.CodeCorrupt},
			{joinGrant(3, testSet, "missing", "right"), internalv1.Outcome_OUTCOME_UNAVAILABLE, fault.CodeInternal},
			{joinGrant(4, testSet, "left"), internalv1.Outcome_OUTCOME_DECLINED, fault.CodeField},
			{joinGrant(5, make([]byte, 32), "left", "right"), internalv1.Outcome_OUTCOME_DECLINED, fault.CodeAggregateSet},
		} {
			c.grant(bad.grant)
			if got := c.report(r.t, fence(int(bad.grant.Fence.Sequence)), bad.outcome); got.Code != string(bad.code) {
				r.t.Errorf("%s: %s, want %s", got.Code, got.Reason, bad.code)
			}
		}

		imported := spec.NewNode(1, spec.Import, make([]byte, 32)) // of an earlier set
		imported.Witness = digestOf("file")
		c.grant(grantOf(imported, []byte("file"), fence(6)))
		time.Sleep(lease / 2)
		c.report(r.t, fence(6), internalv1.Outcome_OUTCOME_PROVED)
	})
}

// adoptedProofs serves its files only under the second fence.
type adoptedProofs struct{ proofs }

func (p adoptedProofs) Proof(ctx context.Context, g *internalv1.Grant, digest []byte) ([]byte, error) {
	if g.Fence.Sequence != 2 {
		return nil, fault.New(fault.CodeNoLease, "unknown fence")
	}
	return p.proofs.Proof(ctx, g, digest)
}

func TestDownloadOfChildrenContinuesUnderANewFence(t *testing.T) {
	change := func(c *Config) {
		c.AggregateSet, c.Keys = testSet, nil
		c.Children = adoptedProofs{proofs{digestOf("left"): "left", digestOf("right"): "right"}}
	}
	bubbleWith(t, change, func(r *rig) {
		c := r.connect()
		c.grant(joinGrant(1, testSet, "left", "right"))
		synctest.Wait()
		c.Close()
		c, _ = r.accept()
		r.welcome(c, keep(fence(1), fence(2)))
		time.Sleep(downloadRetryDelay + lease/2)
		c.report(r.t, fence(2), internalv1.Outcome_OUTCOME_PROVED)
	})
}
