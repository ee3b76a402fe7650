package demo

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/keycmd"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/cmd/rpp-node/internal/validator"
	"rpp-node/prover/device"
	"rpp-node/prover/merkle"
	"rpp-node/prover/proving"
	"rpp-node/prover/shard"
	"rpp-node/prover/soundness"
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
	keys := map[string]*proving.Keys{}
	judge := proving.NewVerifier(soundness.DefaultFloor)
	d.begin(fmt.Sprintf("checking %d proofs", len(d.jobs)))
	for i, j := range d.jobs {
		d.count(i, len(d.jobs))
		fetched, err := d.as.FetchProof(ctx, j.job)
		if err != nil {
			return err
		}
		o, err := d.compare(j, fetched, keys, judge, dev)
		if err != nil {
			return err
		}
		r.Jobs = append(r.Jobs, *o)
	}
	s, err := remote.ClusterStatus(ctx, d.as)
	for err == nil && s.Leader == "" { // checking takes every core: the voters may be at an election
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
		s, err = remote.ClusterStatus(ctx, d.as)
	}
	if err != nil {
		return err
	}
	r.Leader, r.Released, r.Seconds = s.Leader, s.Queue.GetReleased()-r.Nodes, time.Since(d.began).Seconds()
	r.verify()
	return nil
}

// verify says whether every proof was released once and is as it should be.
func (r *demoResult) verify() {
	r.Verdict = demoRight
	if r.Released != uint64(len(r.Jobs)) || slices.ContainsFunc(r.Jobs, func(o demoOutcome) bool { return !o.sound() }) {
		r.Verdict = demoWrong
	}
}

// compare judges a job's proof by the job, and makes the proof again.
func (d *demo) compare(j *demoJob, fetched []byte, keys map[string]*proving.Keys, judge *proving.Verifier, dev *device.CPU) (*demoOutcome, error) {
	o := &demoOutcome{
		Job: fmt.Sprintf("%x", j.id), Family: j.family, Seed: j.seed, State: validator.StateName(j.job.State), Device: j.device,
		ReleasedMS: j.job.FinishedMs - j.job.AcceptedMs, Receipts: len(j.job.Receipts), ProofBytes: len(fetched),
	}
	if j.own != nil {
		o.Bits = j.job.ProvenBits
		return o, j.own.compare(o, fetched, dev)
	}
	in, err := proving.Prepare(j.family, j.witness)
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
		k = &proving.Keys{VK: vk, PK: pk}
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
	made, err := in.Prove(k, chain, proving.Options{Device: dev, Plan: shard.DefaultPlan(), Floor: soundness.DefaultFloor})
	if err != nil {
		return nil, err
	}
	o.ProveMS, o.Cells, o.Bits = output.MillisSince(began), made.Cells, made.Report.Proven().Bits()
	o.LogRows = slices.Max(made.File.LogHeights)
	o.Equal = bytes.Equal(made.File.Encode(), fetched)
	return o, nil
}

func (c *Cmd) print(e *cli.Env, r *demoResult) error {
	if c.JSON {
		if err := output.WriteJSON(e.Out, r); err != nil {
			return err
		}
	} else if err := r.table(e); err != nil {
		return err
	}
	if r.Verdict == demoWrong {
		return fmt.Errorf("%w: %d jobs, %d releases; see the rows with NO in the SOUND column", exit.ErrRejected, len(r.Jobs), r.Released)
	}
	return nil
}

func (r *demoResult) table(e *cli.Env) error {
	t := output.NewTable(e.Out, "FAMILY", "SEED", "ROWS", "CELLS", "PROVED ON", "RELEASED AFTER", "RECEIPTS", "PROVE*", "VERIFY", "BYTES", "BITS", "SOUND")
	for _, o := range r.Jobs {
		sound := "yes"
		if !o.sound() {
			sound = fmt.Sprintf("NO (equal: %t; %s)", o.Equal, o.Rejection)
		}
		t.Row(o.Family+"/"+o.Variant, o.Seed, fmt.Sprintf("2^%d", o.LogRows), o.Cells, o.Device, fmt.Sprintf("%d ms", o.ReleasedMS), o.Receipts, output.Milliseconds(o.ProveMS), output.Milliseconds(o.VerifyMS),
			o.ProofBytes, fmt.Sprintf("%.2f", math.Floor(o.Bits*100)/100), sound)
	}
	if err := t.Flush(); err != nil || r.Verdict == demoWrong {
		return err
	}
	fmt.Fprintf(e.Out, "* proving time in a single process, for comparison\n%d jobs, %d proofs released, each once; killed %s and"+
		" %s; %s is now the leader; every proof verifies and is byte for byte %s: %.1f s\n",
		len(r.Jobs), r.Released, r.Killed[0], r.Killed[1], r.Leader, r.Verdict, r.Seconds)
	if r.Split != nil {
		r.Split.print(e.Out)
	}
	if a := r.Aggregate; a != nil {
		fmt.Fprintf(e.Out, "in %d more jobs, the cluster turned the %s of the built-in families into one aggregate of %d bytes; it verifies in %.1f ms, with %.2f bits proven and %d of %d leaves shown\n",
			r.Nodes, a.Proofs(), a.FileBytes, a.VerifyMS, a.Bits, a.LeavesShown, a.Count)
	}
	_, err := fmt.Fprintln(e.Out, "next: 'rpp-node dev' runs a cluster like this one and shows how to call it; README.md explains how to set up your own cluster")
	return err
}
