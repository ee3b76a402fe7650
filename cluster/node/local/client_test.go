package local

import (
	"bytes"
	"errors"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
	"rpp-node/cluster/fault"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/proof"
)

// What a program outside does: it opens an identity, has something proved, and verifies it.
func TestClientOfPrograms(t *testing.T) {
	ctx, w := shared(t)
	w.validator(ctx, t, "acme")
	c, err := client.Open(w.validatorDir("acme"), w.Addresses()...)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	request := client.Request{Family: "pruning", Witness: w.witness(t), Key: "program-1"}
	file, err := c.Prove(ctx, request)
	if err != nil {
		t.Fatal(err)
	}
	p, err := proof.Verify(file, 0)
	if err != nil || p.Family != "pruning" {
		t.Errorf("%+v, %v", p, err)
	}
	id, err := c.Submit(ctx, request)
	if err != nil {
		t.Fatal(err)
	}
	job, err := c.Watch(ctx, id, nil)
	if err != nil || job.State != rppv1.JobState_JOB_STATE_RELEASED {
		t.Errorf("the same request again: %v, %v", job, err)
	}
	if job.GetProvenBits() < 100 || job.GetConjecturedBits() < job.GetProvenBits() {
		t.Errorf("the job reports %g proven and %g conjectured bits", job.GetProvenBits(), job.GetConjecturedBits())
	}
	if _, err := c.Submit(ctx, client.Request{Family: "pruning", Witness: []byte("{}")}); !fault.Is(err, fault.CodeWitness) {
		t.Errorf("a witness that is none: %v", err)
	}
	if _, err := client.Open(t.TempDir()); err == nil || errors.Is(err, proof.ErrRejected) {
		t.Errorf("a directory without an identity: %v", err)
	}
}

// ProveBundle returns a verified bundle of consecutive witnesses, and names a witness that does
// not continue the previous one.
func TestClientProvesBundle(t *testing.T) {
	ctx, w := shared(t)
	w.validator(ctx, t, "acme")
	c, err := client.Open(w.validatorDir("acme"), w.Addresses()...)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	request, chain := client.Request{Family: "pruning"}, chainOf(t, "pruning", 2, w.nonce.Add(1))
	file, err := c.ProveBundle(ctx, request, chain)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := proof.VerifyBundle(file, 0); err != nil {
		t.Error(err)
	}
	children, err := bundle.Decode(file)
	if err != nil || len(children) != len(chain) {
		t.Fatalf("%d proofs in the bundle: %v", len(children), err)
	}
	for i, witness := range chain {
		single, err := c.Prove(ctx, client.Request{Family: "pruning", Witness: witness})
		if err != nil || !bytes.Equal(single, children[i]) {
			t.Errorf("proof %d of the bundle is not the proof of its witness: %v", i+1, err)
		}
	}
	_, err = c.ProveBundle(ctx, request, append(chain, w.witness(t)))
	if named := new(bundle.ChildError); !errors.As(err, &named) || named.Child != 3 || !fault.Is(err, fault.CodeLink) {
		t.Errorf("a third witness that does not continue the second: %v", err)
	}
}
