package demo

import (
	"fmt"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// localResult is what the demo without a cluster says of one family.
type localResult struct {
	Verdict    string             `json:"verdict"`
	Family     string             `json:"family"`
	Variant    string             `json:"variant"`
	ProveMS    float64            `json:"prove_ms"`
	Stages     map[string]float64 `json:"stages_ms"`
	ProofBytes int                `json:"proof_bytes"`
	Soundness  soundness.Report   `json:"soundness"`
}

// runLocal proves and verifies a sample of every family in this process.
func (c *Cmd) runLocal(e *cli.Env) error {
	dev, err := cli.CPU(c.Threads)
	if err != nil {
		return err
	}
	profile, err := soundness.ProfileByName("production")
	if err != nil {
		return err
	}
	var results []localResult
	for _, f := range circuit.Families() {
		w, err := f.Sample(f.DefaultSize, c.Seed)
		if err != nil {
			return err
		}
		v, err := f.Variant(w.Variant())
		if err != nil {
			return err
		}
		in := &family.Prepared{Variant: v, Witness: w}
		fmt.Fprintf(e.Err, "%s: sampled %s from seed %d\n", f.Name, w.Summary(), c.Seed)
		job := offline.ProofJob{Input: in, Profile: profile, Hash: merkle.Poseidon2, Floor: soundness.DefaultFloor, Dev: dev, Show: e.Err, Log: e.Log}
		p, err := job.Run()
		if err != nil {
			return err
		}
		if err := p.Verify(); err != nil {
			return err
		}
		r := localResult{
			Verdict: "verified", Family: f.Name, Variant: v.Name, ProveMS: p.Took, Stages: p.Watch.Took,
			ProofBytes: len(p.File.Proof), Soundness: p.Report,
		}
		results = append(results, r)
		if !c.JSON {
			fmt.Fprintf(e.Out, "verified %s/%s: proved in %.2f s (including %.2f s of grinding), %d bytes, %s\n",
				r.Family, r.Variant, r.ProveMS/1000, r.Stages[string(stark.StageGrind)]/1000, r.ProofBytes, p.Report.Lines()[0])
		}
	}
	if c.JSON {
		return output.WriteJSON(e.Out, results)
	}
	return nil
}
