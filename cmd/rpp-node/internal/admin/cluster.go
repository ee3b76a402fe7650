package admin

import (
	"context"
	"encoding/hex"
	"strings"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/backups"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// ClusterCmd is 'rpp-node cluster', the group of commands that administer a cluster.
type ClusterCmd struct {
	Members    clusterMembersCmd    `cmd:"" help:"List the nodes of the cluster, with their role and health."`
	Users      clusterUsersCmd      `cmd:"" help:"List the validators, operators and auditors."`
	Drain      clusterDrainCmd      `cmd:"" help:"Stop giving new work to a node."`
	Remove     clusterRemoveCmd     `cmd:"" help:"Remove a node or a user permanently. Its certificate is revoked."`
	Transfer   clusterTransferCmd   `cmd:"" help:"Transfer leadership to another voter."`
	Finalise   clusterFinaliseCmd   `cmd:"" aliases:"finalize" help:"Complete an upgrade: enable the features that every voter now supports."`
	MinVersion clusterMinVersionCmd `cmd:"" name:"min-version" help:"Forbid callers to have superseded circuit versions verified."`
	Settings   settingsCmd          `cmd:"" help:"List, set and reset the settings that apply to the whole cluster."`
	Snapshot   clusterSnapshotCmd   `cmd:"" help:"Make the called node write a Raft snapshot of its state."`
	Backup     backups.BackupCmd    `cmd:"" help:"Write a backup of the cluster's replicated state to a file."`
	Verify     backups.VerifyCmd    `cmd:"" name:"verify-backup" help:"Check a whole backup file, without a cluster."`
	Extract    backups.ExtractCmd   `cmd:"" name:"extract-backup" help:"List or extract the proofs in a backup file, without a cluster."`
	Restore    backups.RestoreCmd   `cmd:"" help:"Replace the cluster's replicated state with a backup."`
	RotateKey  rotateGossipCmd      `cmd:"" name:"rotate-gossip-key" help:"Replace the key that encrypts gossip, the membership messages between nodes."`
	Quarantine quarantineCmd        `cmd:"" help:"List, add and lift quarantines, which exclude faulty nodes, devices or inputs from work."`
	Control    controlCmd           `cmd:"" name:"dual-control" help:"Require two users to approve dangerous commands, and approve or reject requests."`
}

type clusterMembersCmd struct{ remote.Flags }

func (c *clusterMembersCmd) Help() string {
	return "Example:\n  rpp-node cluster members --data a --json"
}

func (c *clusterMembersCmd) Run(e *cli.Env) error {
	return c.ReadOnly().Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.Members(ctx, &rppv1.MembersRequest{})
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp))
		}
		if reason := resp.Unknown; reason != "" {
			_ = output.Line(e.Err, 0, "warning: "+incompleteMembers, reason)
		}
		return printMembers(e.Out, resp.Members, resp.Unknown == "")
	})
}

type clusterDrainCmd struct {
	remote.Flags
	Node string `arg:"" help:"Name or ID of the node, as shown by 'cluster members'." type:"id"`
	Undo bool   `help:"End the drain, so that the node gets work again."`
}

func (c *clusterDrainCmd) Help() string {
	return "A drained node finishes the jobs that it is running and gets no new work. Jobs that wait for it move to " +
		"other devices. Use this command before you stop a worker for maintenance.\n\nExamples:\n  rpp-node " +
		"cluster drain worker-1 --data a\n  rpp-node cluster drain worker-1 --undo --data a"
}

func (c *clusterDrainCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.Drain(ctx, &rppv1.DrainRequest{Node: c.Node, Undo: c.Undo})
		if err != nil {
			return err
		}
		switch unknown := resp.Unknown; {
		case c.Undo && unknown != "":
			return c.Show(e, resp, "%s is no longer drained, but %s", c.Node, unknown)
		case c.Undo:
			return c.Show(e, resp, "%s gets work again", c.Node)
		case unknown != "":
			return c.Show(e, resp, "%s gets no more work; its running jobs are unknown, because %s", c.Node, unknown)
		}
		return c.Show(e, resp, "%s gets no more work; %s %s still running there, and %s %s moved", c.Node,
			output.Count(resp.Running, "job"), output.Agree(resp.Running, "is", "are"),
			output.Count(resp.Moved, "job"), output.Agree(resp.Moved, "was", "were"))
	})
}

// revokedTokens is the end of a message about a command that revoked tokens on its way.
func revokedTokens(ids []string) string {
	if len(ids) == 0 {
		return ""
	}
	return "; these join tokens are revoked: " + strings.Join(ids, ", ")
}

type clusterTransferCmd struct {
	remote.Flags
	Node  string `arg:"" optional:"" help:"Name or ID of the voter that should become the leader. Default: the voter that is best able to lead." type:"id"`
	Force bool   `help:"Transfer even to a voter that cannot accept jobs. That voter hands over again as soon as another voter can serve."`
}

func (c *clusterTransferCmd) Help() string {
	return "The command refuses a voter that could not accept jobs, for example because its disk is full. A leader that " +
		"cannot accept jobs hands over by itself.\n\nExamples:\n  rpp-node cluster transfer --data a\n  rpp-node cluster transfer b --data a"
}

func (c *clusterTransferCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.TransferLeadership(ctx, &rppv1.TransferLeadershipRequest{Node: c.Node, Force: c.Force})
		if err != nil {
			return err
		}
		if resp.Leader, err = c.await(ctx, to); err != nil {
			return err
		}
		return c.Show(e, resp, "%s is now the leader", resp.Leader)
	})
}

// await waits until the voter that was named leads, or anybody if none was.
func (c *clusterTransferCmd) await(ctx context.Context, to *caller.Caller) (string, error) {
	for began := time.Now(); ; {
		s, err := remote.ClusterStatus(ctx, to)
		if err != nil {
			return "", err
		}
		for _, m := range s.Members {
			if m.Name == s.Leader && (c.Node == "" || cli.NamesMember(c.Node, m.Name, m.Id)) {
				return m.Name, nil
			}
		}
		if time.Since(began) > c.Timeout {
			return "", fault.New(fault.CodeNoLeader, "leadership was handed over, but no voter has confirmed that it is the new leader within %s", c.StallLimit())
		}
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case <-time.After(leaderPause):
		}
	}
}

// leaderPause lies between two looks at who leads.
const leaderPause = 50 * time.Millisecond

type clusterSnapshotCmd struct{ remote.Flags }

func (c *clusterSnapshotCmd) Help() string {
	return "A snapshot is a copy of the replicated state that lets the node discard older entries of the Raft log. To" +
		" keep a copy outside the cluster, use 'cluster backup' instead.\n\nExample:\n  rpp-node cluster snapshot " +
		"--data a"
}

func (c *clusterSnapshotCmd) Run(e *cli.Env) error {
	return c.CallLong(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.Snapshot(ctx, &rppv1.SnapshotRequest{})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "%s has a snapshot up to log index %d (%d bytes)", resp.Node, resp.Index, resp.Bytes)
	})
}

type rotateGossipCmd struct{ remote.Flags }

func (c *rotateGossipCmd) Help() string {
	return "The cluster installs the new key on every node, switches to it, and then removes the old key. A node that" +
		" is down during the rotation gets the new key when it returns.\n\nExample:\n  rpp-node cluster " +
		"rotate-gossip-key --data a"
}

func (c *rotateGossipCmd) Run(e *cli.Env) error {
	return c.CallLong(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.RotateGossipKey(ctx, &rppv1.RotateGossipKeyRequest{})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "gossip key %d is used by %d nodes", resp.Version, resp.Nodes)
	})
}

// quarantineCmd is about what was set aside.
type quarantineCmd struct {
	List quarantineListCmd `cmd:"" help:"List everything that is in quarantine, with the reason."`
	Add  quarantineAddCmd  `cmd:"" help:"Quarantine a witness, a job specification (spec), a device or a worker."`
	Lift quarantineLiftCmd `cmd:"" help:"Lift a quarantine, so that its subject can be used again."`
}

type quarantineListCmd struct{ remote.Flags }

func (c *quarantineListCmd) Help() string {
	return "Example:\n  rpp-node cluster quarantine list --data a"
}

func (c *quarantineListCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.ListQuarantine(ctx, &rppv1.ListQuarantineRequest{})
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp))
		}
		t := output.NewTable(e.Out, "KIND", "SUBJECT", "TENANT", "SINCE", "UNTIL", "REASON")
		for _, q := range resp.Entries {
			t.Row(q.Kind, q.Subject, q.Tenant, output.Timestamp(q.AtMs), output.Timestamp(q.UntilMs), q.Reason)
		}
		return t.Flush()
	})
}

type quarantineLiftCmd struct {
	remote.Flags
	Kind    string `arg:"" help:"Kind of the quarantined subject: witness, spec, device, node or tenant." enum:"witness,spec,device,node,tenant"`
	Subject string `arg:"" help:"The quarantined subject, as shown by 'cluster quarantine list'." type:"id"`
	Tenant  string `help:"Tenant (account) for which the spec is quarantined. Use it only with the kind spec."`
}

func (c *quarantineLiftCmd) Help() string {
	return "Example:\n  rpp-node cluster quarantine lift device worker-1/0 --data a"
}

func (c *quarantineLiftCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		subject, err := c.complete(ctx, to)
		if err != nil {
			return err
		}
		resp, err := to.Cluster.LiftQuarantine(ctx, &rppv1.LiftQuarantineRequest{Kind: c.Kind, Subject: subject, Tenant: c.Tenant})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "%s %s is no longer in quarantine", c.Kind, subject)
	})
}

// complete returns the whole subject. An entry can outlast the job of its witness or spec.
func (c *quarantineLiftCmd) complete(ctx context.Context, from *caller.Caller) (string, error) {
	if c.Kind != "witness" && c.Kind != "spec" {
		return c.Subject, nil
	}
	resp, err := from.Cluster.ListQuarantine(ctx, &rppv1.ListQuarantineRequest{})
	if err != nil {
		return "", err
	}
	var listed [][]byte
	for _, q := range resp.Entries {
		if digest, err := hex.DecodeString(q.Subject); err == nil && q.Kind == c.Kind {
			listed = append(listed, digest)
		}
	}
	return completeSubject(ctx, from, c.Kind, c.Tenant, c.Subject, listed)
}
