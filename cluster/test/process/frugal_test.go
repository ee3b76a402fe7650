//go:build linux

package process

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/platform/testenv"
)

// TestFrugalFamilyGate has workers with little memory prove a block and seal an aggregate. Neither fits in normal mode,
// and nobody asks for frugal mode.
func TestFrugalFamilyGate(t *testing.T) {
	testenv.Gate(t, "gate-memory")
	t.Run("block", func(t *testing.T) { newAggregateGateWith(t, 600<<20).proveLargeBlock() })
	t.Run("seal", func(t *testing.T) { newAggregateGateWith(t, 280<<20).sealSmallBlock() })
}

func (g *aggregateGate) proveLargeBlock() {
	chainID := g.user.Membership.ChainID
	chain := fmt.Sprint(chainID)
	g.command("witness", "sample", "--family", "state", "--variant", "block-512", "--seed", "1", "--chain-id", chain, "-o", "block.bin")
	resp, err := g.user.Submit(g.ctx, &rppv1.SubmitRequest{Family: "state", Witness: g.read("block.bin"), ChainId: chainID})
	g.must(err)
	g.command("prove", "--family", "state", "--witness", "block.bin", "--chain-id", chain, "-o", "block.proof")
	g.awaitRelease(g.aggregate("", resp.Job.Id))
	proof, err := g.user.FetchFile(g.ctx, resp.Job.Id, nil)
	g.must(err)
	g.checkFrugal("state/block-512", resp.Job.Id, bytes.Equal(proof, g.read("block.proof")))
}

func (g *aggregateGate) sealSmallBlock() {
	block := g.submitBlock(g.blocks(1, 2)[0])
	accepted, err := g.user.SubmitAggregation(g.ctx, &rppv1.SubmitAggregationRequest{Inputs: []*rppv1.AggregationInput{{Job: block}}, Seal: "poseidon2"})
	g.must(err)
	g.awaitRelease(accepted.Aggregation)
	seal, err := g.user.FetchAggregate(g.ctx, accepted.Aggregation.Root)
	g.must(err)
	proof, err := g.user.FetchFile(g.ctx, block, nil)
	g.must(err)
	g.must(os.WriteFile(filepath.Join(g.dir, "block.proof"), proof, 0o600))
	same := true
	for _, limit := range [][]string{nil, {"--memory-limit", fmt.Sprint(int64(g.memory))}} {
		args := []string{"aggregate", "block.proof", "--seal", "--threads", "2", "--chain-id", fmt.Sprint(g.user.Membership.ChainID), "-o", "local.aggregate"}
		g.command(append(args, limit...)...)
		same = same && bytes.Equal(seal, g.read("local.aggregate"))
	}
	g.checkFrugal("seal", accepted.Aggregation.Root, same)
}

func (g *aggregateGate) read(name string) []byte {
	file, err := os.ReadFile(filepath.Join(g.dir, name))
	g.must(err)
	return file
}

// checkFrugal compares the peak memory of a job's leases with the limit of the worker's device.
func (g *aggregateGate) checkFrugal(name string, job []byte, sameAsLocal bool) {
	resp, err := g.operator.Jobs.Get(g.ctx, &rppv1.GetRequest{Id: job, Timeline: true})
	g.must(err)
	peaks := []uint64{0}
	for _, span := range resp.Timeline.GetSpans() {
		peaks = append(peaks, span.PeakBytes)
	}
	peak := slices.Max(peaks)
	fmt.Printf("frugal-family %s limit_mib=%d peak_mib=%d same_as_local=%t\n", name, g.memory>>20, peak>>20, sameAsLocal)
	if peak == 0 || peak > uint64(g.memory) || !sameAsLocal {
		g.t.Errorf("%s: want the bytes of the command, and a peak below the limit", name)
	}
}
