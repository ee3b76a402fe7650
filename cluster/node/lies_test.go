package node

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/release"
	"rpp-node/store/artifact"
)

// What a changed program of one voter can do, for tests that play it. Everything goes through
// the log, as honest voters apply it.

// Say proposes what it likes, dated as it likes.
func (n *Node) Say(ctx context.Context, c fsm.Command, nowMS int64) error {
	*c.Stamp() = fsm.Header{NowMS: nowMS, Actor: "a liar"}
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
		if s.Voter && s.ID != n.id.String() {
			if err := n.raft.Demote(ctx, s.ID); err != nil {
				return err
			}
		}
	}
	d := digestOf(file)
	if err := n.artifacts.PutChecked(artifact.Proof, artifact.Digest(d), file); err != nil {
		return err
	}
	var j *fsm.Job
	n.View(func(s *fsm.State) { j, _ = s.Job(id) })
	return n.Say(ctx, &fsm.ReleaseJob{
		Job: id, ProofDigest: d, ProofBytes: uint64(len(file)), Assembler: n.id,
		Receipts: []fsm.Receipt{fsm.SignReceipt(n.key, n.id, release.Claim(n.member.Cluster, j, d, n.cfg.Build))},
	}, n.cfg.Now().UnixMilli())
}

// View reads what the node believes.
func (n *Node) View(read func(*fsm.State)) { n.machine.View(read) }

// Complaints are what the node says about its own health.
func (n *Node) Complaints() (list []string) {
	for _, f := range (facts{n}).Findings() {
		list = append(list, f.Reason)
	}
	return list
}

// Dir is the node's data directory.
func (n *Node) Dir() string { return string(n.dir) }

// FalseReleases is what the node has counted of released files that are no proofs.
func (n *Node) FalseReleases() (count float64) {
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(n.metrics)
	all, _ := registry.Gather()
	for _, f := range all {
		if f.GetName() == "rpp_runtime_proof_generation_tamper_unexpected_total" {
			count = f.Metric[0].Counter.GetValue()
		}
	}
	return count
}
