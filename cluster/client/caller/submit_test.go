package caller

import (
	"context"
	"testing"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// fixedJob answers every submission with the same job.
type fixedJob struct {
	rppv1connect.JobServiceClient
	job *rppv1.Job
}

func (f fixedJob) Submit(context.Context, *rppv1.SubmitRequest) (*rppv1.SubmitResponse, error) {
	return &rppv1.SubmitResponse{Job: f.job}, nil
}

// jobTerms are what a transaction job is made from.
type jobTerms struct {
	seed, chain uint64
	profile     string
	hash        merkle.Kind
	version     uint32
}

func (o jobTerms) job(t *testing.T) (witness []byte, job *rppv1.Job) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	f, err := circuit.ByName("transaction")
	must(err)
	w, err := f.SampleOf(circuit.SampleOptions{Size: 1, Seed: o.seed, Chain: new(uint64(7))})
	must(err)
	v, err := f.Variant(w.Variant())
	must(err)
	profile, err := soundness.ProfileByName(o.profile)
	must(err)
	vk, err := derive.Verifying(v, profile, o.hash, device.NewCPU(1))
	must(err)
	p, err := family.Prepare(f.Name, w.Binary())
	must(err)
	s, _, err := p.Spec(vk, o.chain)
	must(err)
	if o.version != v.Version { // Only an earlier release makes such a spec. Version 1 lacks the last table.
		v, err = f.Version(v.Name, o.version)
		must(err)
		vk, err = derive.Verifying(v, profile, o.hash, device.NewCPU(1))
		must(err)
		s.Fingerprint, s.Publics = vk.Fingerprint(), s.Publics[:len(vk.Tables)]
	}
	id := s.ID()
	return w.JSON(), &rppv1.Job{Id: id[:], Spec: jobspec.Message(s)}
}

func TestClientAcceptsOnlyTheJobOfItsRequest(t *testing.T) {
	asked := jobTerms{1, 7, "fast", merkle.Poseidon2, 2}
	witness, _ := asked.job(t)
	for name, c := range map[string]struct {
		answer   jobTerms
		accepted bool
	}{
		"its own job":     {asked, true},
		"another witness": {jobTerms{2, 7, "fast", merkle.Poseidon2, 2}, false},
		"another chain":   {jobTerms{1, 0, "fast", merkle.Poseidon2, 2}, false},
		"another profile": {jobTerms{1, 7, "production", merkle.Poseidon2, 2}, false},
		"another hash":    {jobTerms{1, 7, "fast", merkle.Keccak, 2}, false},
		"version 1":       {jobTerms{1, 7, "fast", merkle.Poseidon2, 1}, false},
	} {
		_, job := c.answer.job(t)
		caller := &Caller{Client: &api.Client{Jobs: fixedJob{job: job}}}
		req := &rppv1.SubmitRequest{Family: "transaction", Witness: witness, Profile: asked.profile, ChainId: asked.chain}
		resp, alone := caller.Submit(t.Context(), req)
		_, child := caller.SubmitBundle(t.Context(), req, [][]byte{witness}, func(int, bool) {})
		for _, err := range []error{alone, child} {
			if c.accepted && err != nil || !c.accepted && !fault.Is(err, fault.CodeProofRejected) {
				t.Errorf("%s: %v", name, err)
			}
		}
		if s := resp.GetJob().GetSpec(); c.accepted && s.GetVersion() != c.answer.version {
			t.Errorf("%s: %v", name, s)
		}
	}
}

func TestClientFetchesOnlyTheJobThatItNamed(t *testing.T) {
	other := &rppv1.Job{Id: append([]byte{1}, make([]byte, 31)...)}
	_, err := new(Caller).FetchBundle(t.Context(), [][]byte{make([]byte, 32)}, func(int, [32]byte) (*rppv1.Job, error) { return other, nil })
	if !fault.Is(err, fault.CodeProofRejected) {
		t.Error(err)
	}
}
