package node

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// Say proposes what it likes, dated as it likes.
func (n *Node) Say(ctx context.Context, c fsm.Command, nowMS int64) error {
	*c.CommandHeader() = fsm.Header{NowMS: nowMS, Actor: "a liar"}
	b, err := fsm.Encode(c)
	if err != nil {
		return err
	}
	return n.SayBytes(ctx, b)
}

// SayBytes is Say for what is no command.
func (n *Node) SayBytes(ctx context.Context, b []byte) error {
	_, result, err := n.raft.Apply(ctx, b)
	if err != nil {
		return err
	}
	return result.(fsm.Result).Err
}

// ReleaseAlone takes the other voters' votes for a moment and releases a file that nobody has
// seen.
func (n *Node) ReleaseAlone(ctx context.Context, id fsm.JobID, file []byte) error {
	for _, s := range n.raft.Servers() {
		if s.Voter && s.ID != n.self.ID.String() {
			if err := n.raft.Demote(ctx, s.ID); err != nil {
				return err
			}
		}
	}
	d := fsm.DigestOf(file)
	if err := n.stores.Artifacts.PutChecked(artifact.Proof, artifact.Digest(d), file); err != nil {
		return err
	}
	var j *fsm.Job
	n.machine.View(func(s *fsm.State) { j, _ = s.Job(id) })
	return n.Say(ctx, &fsm.ReleaseJob{
		Job: id, ProofDigest: d, ProofBytes: uint64(len(file)), Assembler: n.self.ID,
		Receipts: []fsm.Receipt{fsm.SignReceipt(n.self.Key, n.self.ID, majority.Claim(n.self.Cluster, j, d, n.self.Build))},
	}, n.self.Now().UnixMilli())
}

// Complaints are what the node says about its own health.
func (n *Node) Complaints() (list []string) {
	for _, f := range n.services.health.Findings() {
		list = append(list, f.Reason)
	}
	return list
}

// FalseReleases is what the node has counted of released files that are no proofs.
func (n *Node) FalseReleases() (count float64) {
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(n.telemetry.Metrics)
	all, _ := registry.Gather()
	for _, f := range all {
		if f.GetName() == "rpp_runtime_proof_generation_tamper_unexpected_total" {
			count = f.Metric[0].Counter.GetValue()
		}
	}
	return count
}
