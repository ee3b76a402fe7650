package demo

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/jobs"
	"rpp-node/cmd/rpp-node/internal/keycmd"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// Verdicts of the demo.
const (
	demoRight = "as one process makes it"
	demoWrong = "wrong"
)

// demoResult is what the demo prints.
type demoResult struct {
	Verdict   string                   `json:"verdict"`
	Seconds   float64                  `json:"seconds"`
	Killed    []string                 `json:"killed"`
	Leader    string                   `json:"leader"`
	Released  uint64                   `json:"released"` // without the nodes of the aggregate
	Jobs      []demoOutcome            `json:"jobs"`
	Split     *demoSplit               `json:"split,omitempty"`
	Plonky3   demoPlonky3              `json:"plonky3"`
	Nodes     uint64                   `json:"aggregate_nodes,omitempty"`
	Aggregate *offline.AggregateResult `json:"aggregate,omitempty"`
}

// demoOutcome is how one job came out.
type demoOutcome struct {
	Job        string  `json:"job"`
	Family     string  `json:"family"`
	Variant    string  `json:"variant"`
	Seed       uint64  `json:"seed"`
	LogRows    int     `json:"log_rows"` // of the tallest table
	Cells      uint64  `json:"cells"`
	State      string  `json:"state"`
	Device     string  `json:"device"`
	ReleasedMS int64   `json:"released_ms"` // after it was accepted
	Receipts   int     `json:"receipts"`
	ProveMS    float64 `json:"prove_ms"` // in one process
	VerifyMS   float64 `json:"verify_ms"`
	ProofBytes int     `json:"proof_bytes"`
	Bits       float64 `json:"bits_proven"`
	Rejection  string  `json:"rejection"` // by the verifier; empty if it accepts
	Equal      bool    `json:"equal"`     // to what one process makes
}

func (o *demoOutcome) sound() bool { return o.Rejection == "" && o.Equal }

// check fetches every proof, verifies it, and makes it again in this process. It records the outcomes in r.
func (d *demo) check(ctx context.Context, r *demoResult, threadsWanted int) error {
	dev, err := cli.CPU(threadsWanted)
	if err != nil {
		return err
	}
	keys := map[string]*family.Keys{}
	judge := family.NewVerifier(soundness.DefaultFloor)
	for i, j := range d.jobs {
		d.count(i, len(d.jobs), "proofs are verified and made again in this process")
		fetched, err := d.as.FetchProof(ctx, j.job, 0)
		if err != nil {
			return err
		}
		d.as.ConfirmFetched(ctx, j.job.Id)
		o, err := d.compare(j, fetched, keys, judge, dev)
		if err != nil {
			return err
		}
		r.Jobs = append(r.Jobs, *o)
	}
	if r.Plonky3, err = compareWithPlonky3(d.dir, dev); err != nil {
		return err
	}
	s, err := d.statusWithLeader(ctx)
	if err != nil {
		return err
	}
	r.Leader, r.Released, r.Seconds = s.Leader, s.Queue.GetReleased()-r.Nodes, time.Since(d.began).Seconds()
	r.verify()
	return nil
}

// statusWithLeader returns the cluster's status once it has a leader. On a busy machine, the voters may be at an election.
func (d *demo) statusWithLeader(ctx context.Context) (*rppv1.StatusResponse, error) {
	for {
		if s, err := remote.ClusterStatus(ctx, d.as); err != nil || s.Leader != "" {
			return s, err
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// verify says whether every proof was released once and is as it should be.
func (r *demoResult) verify() {
	r.Verdict = demoRight
	if r.Released != uint64(len(r.Jobs)) || !r.Plonky3.Equal || slices.ContainsFunc(r.Jobs, func(o demoOutcome) bool { return !o.sound() }) {
		r.Verdict = demoWrong
	}
}

// compare judges a job's proof by the job, and makes the proof again.
func (d *demo) compare(j *demoJob, fetched []byte, keys map[string]*family.Keys, judge *family.Verifier, dev *device.CPU) (*demoOutcome, error) {
	o := &demoOutcome{
		Job: fmt.Sprintf("%x", j.id), Family: j.family, Seed: j.seed, State: jobs.StateName(j.job.State), Device: j.device,
		ReleasedMS: j.job.FinishedMs - j.job.AcceptedMs, Receipts: len(j.job.Receipts), ProofBytes: len(fetched),
	}
	if j.own != nil {
		o.Bits = j.job.ProvenBits
		return o, j.own.compare(o, fetched, dev)
	}
	in, err := family.Prepare(j.family, j.witness)
	if err != nil {
		return nil, err
	}
	chain := d.as.Membership.ChainID
	name := in.Variant.Family + "/" + in.Variant.Name
	k := keys[name]
	if k == nil {
		profile, err := soundness.ProfileByName("production")
		if err != nil {
			return nil, err
		}
		vk, pk, err := keycmd.ProvingKey(in.Variant, profile, merkle.Poseidon2, chain, "", dev)
		if err != nil {
			return nil, err
		}
		k = &family.Keys{VK: vk, PK: pk, Floor: soundness.DefaultFloor}
		keys[name] = k
	}
	spec, _, err := in.Spec(k.VK, chain)
	if err != nil {
		return nil, err
	}
	o.Variant = in.Variant.Name
	began := time.Now()
	if err := judge.Judge(k.VK, spec, fetched); err != nil {
		o.Rejection = err.Error()
	}
	o.VerifyMS = output.MillisSince(began)
	began = time.Now()
	made, err := in.Prove(k, chain, engine.Options{Device: dev, Plan: shard.DefaultPlan()})
	if err != nil {
		return nil, err
	}
	o.ProveMS, o.Cells, o.Bits = output.MillisSince(began), made.Cells, made.Report.Proven().Bits()
	o.LogRows = slices.Max(made.File.LogHeights)
	o.Equal = bytes.Equal(made.File.Encode(), fetched)
	return o, nil
}
