package demo

import (
	"fmt"

	"rpp-node/cmd/rpp-node/internal/aggregatecmd"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/merkle"
)

// aggregate turns the proofs of the built-in families into one sealed aggregate, in this process.
// The samples are unrelated, so they are not linked.
func (d *demo) aggregate(threads int) (*aggregatecmd.Result, error) {
	dev, err := cli.CPU(threads)
	if err != nil {
		return nil, err
	}
	job := aggregatecmd.Job{Set: aggregate.NewSet(d.as.Membership.ChainID), Device: dev, Loose: true, Seal: true, Hash: merkle.Poseidon2, Progress: d.say}
	for _, j := range d.jobs {
		if j.own != nil {
			continue
		}
		if err := job.Add(fmt.Sprintf("%s seed %d", j.family, j.seed), j.proof); err != nil {
			return nil, err
		}
	}
	file, _, err := job.Run()
	if err != nil {
		return nil, err
	}
	return aggregatecmd.Verify(job.Set, file)
}
