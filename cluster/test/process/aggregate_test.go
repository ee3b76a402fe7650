//go:build linux

package process

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

// What the gate of aggregation requires.
const (
	// The numbers of leaves are powers of two, so that the tree of the first half is a subtree of the whole tree.
	fullLeaves, smallLeaves = 16, 4
	// lateBlock is the length of the long history.
	lateBlock = 100
)

// aggregateGate is a cluster with one worker at a time. No second worker can then hedge a node that seems late, so
// every additional proof is the cost of a fault.
type aggregateGate struct {
	*fleet
	user   *caller.Caller
	worker *instance
	memory config.Bytes // of the worker's device
}

func newAggregateGate(t *testing.T) *aggregateGate { return newAggregateGateWith(t, 2<<30) }

func newAggregateGateWith(t *testing.T, memory config.Bytes) *aggregateGate {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Hour)
	t.Cleanup(cancel)
	g := &aggregateGate{fleet: newFleet(ctx, t), memory: memory}
	dir := filepath.Join(g.dir, "user")
	g.must(g.join(g.token(&rppv1.CreateTokenRequest{Role: "validator", Tenant: "acme"}), dir, "user", ""))
	var err error
	g.user, err = g.call(dir)
	g.must(err)
	t.Cleanup(g.user.Close)
	g.startWorker()
	return g
}

// TestAggregateGate aggregates a chain of blocks while a worker and then the leader are killed. At full size, it also
// counts the work of each block of a long history.
func TestAggregateGate(t *testing.T) {
	testenv.Gate(t, "gate-aggregate-cluster")
	t.Run("kills", func(t *testing.T) { newAggregateGate(t).aggregateUnderKills() })
	if testenv.FullSize(t) {
		t.Run("history", func(t *testing.T) { newAggregateGate(t).checkHistory() })
	}
}

func (g *aggregateGate) aggregateUnderKills() {
	count := smallLeaves
	if testenv.FullSize(g.t) {
		count = fullLeaves
	}
	var leaves [][]byte
	for _, block := range g.blocks(1, count) {
		leaves = append(leaves, g.submitBlock(block))
	}
	half := g.killWorker(leaves[:count/2])
	whole := g.killLeader(leaves, half)
	if !testenv.FullSize(g.t) {
		g.compareWithLocal(leaves[:count/2], half)
		return
	}
	g.compareWithLocal(leaves, whole)
}

// startWorker starts the worker, which joins at its first start.
func (g *aggregateGate) startWorker() {
	var err error
	if w := g.worker; w != nil {
		g.worker, err = g.launch(w.slot, w.data, "worker")
	} else {
		s, data := g.newSlot("worker"), filepath.Join(g.dir, "worker")
		g.must(g.configure(s, data, func(c *config.Config) { c.Devices.Threads, c.Devices.Memory = 2, g.memory }))
		g.worker, err = g.launch(s, data, "worker", "--join", g.token(&rppv1.CreateTokenRequest{Role: "worker"}))
	}
	g.must(err)
	g.await("the worker has a device", func(s *rppv1.StatusResponse) bool {
		return len(having(s, func(m *rppv1.Member) bool { return m.Liveness == "alive" && len(m.Devices) > 0 })) > 0
	})
}

// command runs the program in the gate's directory.
func (g *aggregateGate) command(args ...string) {
	g.t.Helper()
	cmd := exec.CommandContext(g.ctx, program(g.t), args...)
	cmd.Dir = g.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		g.t.Fatalf("rpp-node %s: %v\n%s", strings.Join(args, " "), err, out)
	}
}

// blocks returns the witnesses of a chain. Their proofs are cheap, so most of the work is aggregation.
func (g *aggregateGate) blocks(seed, count int) (witnesses [][]byte) {
	g.command("witness", "sample", "--family", "pruning", "--variant", "block-16", "--seed", strconv.Itoa(seed), "--bundle", strconv.Itoa(count), "-o", "block.bin", "--overwrite")
	for i := range count {
		witness, err := os.ReadFile(filepath.Join(g.dir, fmt.Sprintf("block-%03d.bin", i+1)))
		g.must(err)
		witnesses = append(witnesses, witness)
	}
	return witnesses
}

func (g *aggregateGate) submitBlock(witness []byte) (job []byte) {
	resp, err := g.user.Submit(g.ctx, &rppv1.SubmitRequest{Family: "pruning", Witness: witness, ChainId: g.user.Membership.ChainID})
	g.must(err)
	return resp.Job.Id
}

func (g *aggregateGate) aggregate(history string, jobs ...[]byte) *rppv1.Aggregation {
	req := &rppv1.SubmitAggregationRequest{History: history}
	for _, id := range jobs {
		req.Inputs = append(req.Inputs, &rppv1.AggregationInput{Job: id})
	}
	accepted, err := g.user.SubmitAggregation(g.ctx, req)
	g.must(err)
	return accepted.Aggregation
}

func (g *aggregateGate) awaitRelease(a *rppv1.Aggregation) {
	g.t.Helper()
	ctx, cancel := context.WithTimeout(g.ctx, 10*time.Minute)
	defer cancel()
	ended, err := g.user.WatchAggregation(ctx, a.Id, func(*rppv1.Aggregation) error { return nil })
	if ended.GetState() != rppv1.JobState_JOB_STATE_RELEASED {
		g.t.Fatalf("the aggregation is not released: %v, %v\nthe worker: %s", err, ended, g.worker.lastWords())
	}
}

// nodes counts the nodes of an aggregation that are released, and those that a device has.
func (g *aggregateGate) nodes(a *rppv1.Aggregation) (released, running int) {
	resp, err := g.user.Aggregates.Get(g.ctx, &rppv1.GetAggregationRequest{Id: a.Id, Tree: true})
	g.must(err)
	for _, node := range resp.Tree[a.Inputs:] {
		if node.State == rppv1.JobState_JOB_STATE_RELEASED {
			released++
		} else if node.Device != "" {
			running++
		}
	}
	return released, running
}

// awaitMidway waits until more than before nodes are released, and another node runs. It returns the number of
// released nodes.
func (g *aggregateGate) awaitMidway(a *rppv1.Aggregation, before int) (released int) {
	poll.True(g.t, "a node is released and another runs", func() bool {
		var running int
		released, running = g.nodes(a)
		return released > before && running > 0 || released == int(a.Nodes)
	})
	// The small tree is proved so quickly that a stall of this process can miss it. The figures then show that.
	if released == int(a.Nodes) && testenv.FullSize(g.t) {
		g.t.Fatal("the aggregation ended before a process could be killed")
	}
	return released
}

// total adds up the samples of a node's metrics whose lines begin with a prefix.
func (g *aggregateGate) total(p *instance, prefix string) (sum float64) {
	resp, err := (&http.Client{Timeout: time.Minute}).Get("http://" + p.listen.HTTP + "/metrics")
	g.must(err)
	defer resp.Body.Close()
	page, err := io.ReadAll(resp.Body)
	g.must(err)
	for line := range strings.Lines(string(page)) {
		if strings.HasPrefix(line, prefix) {
			value, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64)
			g.must(err)
			sum += value
		}
	}
	return sum
}

// nodesProved is the number of nodes that the worker's present process has proved.
func (g *aggregateGate) nodesProved() int {
	return int(g.total(g.worker, `rpp_runtime_proof_generation_latency_ms_count{backend="plonky3",proof="aggregate"}`))
}

// killWorker kills the worker while it proves a node. After its restart, it must prove no node that was released
// before, and no node twice.
func (g *aggregateGate) killWorker(leaves [][]byte) *rppv1.Aggregation {
	a := g.aggregate("", leaves...)
	before := g.awaitMidway(a, 0)
	g.worker.end(syscall.SIGKILL)
	g.startWorker()
	g.awaitRelease(a)
	after := g.nodesProved()
	if before+after > int(a.Nodes) {
		g.t.Errorf("after the kill of the worker, %d nodes were proved, but only %d were missing", after, int(a.Nodes)-before)
	}
	fmt.Printf("aggregate-cluster killed=worker leaves=%d nodes=%d released_before=%d proved_after=%d\n", len(leaves), a.Nodes, before, after)
	return a
}

// killLeader kills the leader while the worker proves a node. The worker must prove each node once, except for those
// of the subtree that is already released. It must not abandon a node either, which would replace its device process.
func (g *aggregateGate) killLeader(leaves [][]byte, subtree *rppv1.Aggregation) *rppv1.Aggregation {
	name := g.await("there is a leader", func(*rppv1.StatusResponse) bool { return true }).Leader
	leader := slices.IndexFunc(g.voters, func(v *instance) bool { return v.name == name })
	proved, devices := -g.nodesProved(), childrenOf(g.worker.cmd.Process.Pid)
	a := g.aggregate("", leaves...)
	before := g.awaitMidway(a, int(subtree.Nodes))
	g.voters[leader].end(syscall.SIGKILL)
	g.voters = slices.Delete(g.voters, leader, leader+1)
	g.awaitRelease(a)
	proved += g.nodesProved()
	abandoned := !slices.Equal(devices, childrenOf(g.worker.cmd.Process.Pid))
	if want := int(a.Nodes - subtree.Nodes); proved != want || abandoned {
		g.t.Errorf("with a killed leader, %d nodes were proved instead of %d; a node was abandoned: %t\nthe worker: %s", proved, want, abandoned, g.worker.lastWords())
	}
	fmt.Printf("aggregate-cluster killed=leader leaves=%d nodes=%d reused=%d released_before=%d proved=%d abandoned=%t\n",
		len(leaves), a.Nodes, subtree.Nodes, before, proved, abandoned)
	return a
}

// compareWithLocal has 'rpp-node aggregate' make the aggregate again from the proofs of its leaves.
func (g *aggregateGate) compareWithLocal(leaves [][]byte, a *rppv1.Aggregation) {
	args := []string{"aggregate", "--chain-id", fmt.Sprint(g.user.Membership.ChainID), "-o", "local.aggregate"}
	for i, id := range leaves {
		proof, err := g.user.FetchFile(g.ctx, id, nil)
		g.must(err)
		name := filepath.Join(g.dir, fmt.Sprint(i, ".proof"))
		g.must(os.WriteFile(name, proof, 0o600))
		args = append(args, name)
	}
	g.command(args...)
	local, err := os.ReadFile(filepath.Join(g.dir, "local.aggregate"))
	g.must(err)
	made, err := g.user.FetchAggregate(g.ctx, a.Root)
	g.must(err)
	if !bytes.Equal(made, local) {
		g.t.Error("the cluster's aggregate differs from that of 'rpp-node aggregate'")
	}
	fmt.Printf("aggregate-cluster leaves=%d bytes=%d same_as_local=%t\n", len(leaves), len(made), bytes.Equal(made, local))
}

// appendBlock proves a block and appends it to a history, whose number of blocks must then be length. That must cost
// one lift and one join, however long the history is.
func (g *aggregateGate) appendBlock(history string, length int, witness []byte) {
	provedBefore := g.nodesProved()
	a := g.aggregate(history, g.submitBlock(witness))
	g.awaitRelease(a)
	proved := g.nodesProved() - provedBefore
	if int(a.Leaves) != length || int(a.Nodes) != min(length, 2) || proved != int(a.Nodes) {
		g.t.Fatalf("block %d of a history gives %d leaves and needs %d nodes, and %d nodes were proved", length, a.Leaves, a.Nodes, proved)
	}
}

func (g *aggregateGate) checkHistory() {
	for i, block := range g.blocks(2, lateBlock) {
		g.appendBlock("long", i+1, block)
	}
	head, err := g.user.HistoryWithHead(g.ctx, "", "long")
	g.must(err)
	file, err := g.user.FetchAggregate(g.ctx, head.Head.Id)
	g.must(err)
	if head.Leaves != lateBlock {
		g.t.Errorf("the history has %d blocks", head.Leaves)
	}
	fmt.Printf("aggregate-cluster history=%d bytes=%d\n", head.Leaves, len(file))
}
