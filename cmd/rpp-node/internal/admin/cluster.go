package admin

import (
	"context"
	"strings"
	"time"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node"
	"rpp-node/cmd/rpp-node/internal/backup"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// ClusterCmd operates a cluster.
type ClusterCmd struct {
	Status     clusterStatusCmd     `cmd:"" help:"Show members, devices, queue, decisions and keys."`
	Members    clusterMembersCmd    `cmd:"" help:"List nodes."`
	Token      tokenCmd             `cmd:"" help:"Create, list and revoke join tokens."`
	Drain      clusterDrainCmd      `cmd:"" help:"Give a node no more work."`
	Remove     clusterRemoveCmd     `cmd:"" help:"Take a node out for good: its certificate is revoked."`
	Transfer   clusterTransferCmd   `cmd:"" help:"Make another voter the leader."`
	Finalise   clusterFinaliseCmd   `cmd:"" aliases:"finalize" help:"End an upgrade: use what every voter can read."`
	MinVersion clusterMinVersionCmd `cmd:"" name:"min-version" help:"Refuse superseded circuit versions."`
	Snapshot   clusterSnapshotCmd   `cmd:"" help:"Have the node that is asked snapshot its state."`
	Backup     backup.Cmd           `cmd:"" help:"Write the replicated state to a file."`
	Restore    backup.RestoreCmd    `cmd:"" help:"Replace the replicated state by a backup."`
	RotateKey  rotateGossipCmd      `cmd:"" name:"rotate-gossip-key" help:"Replace the key that gossip is encrypted with."`
	Quarantine quarantineCmd        `cmd:"" help:"List, add to and lift quarantine."`
	Control    controlCmd           `cmd:"" name:"dual-control" help:"Have dangerous acts need two people; approve them."`
}

type clusterMembersCmd struct{ remote.Flags }

func (c *clusterMembersCmd) Help() string {
	return "Example:\n  rpp-node cluster members --data a --json"
}

func (c *clusterMembersCmd) Run(e *cli.Env) error {
	return c.ReadOnly().Call(func(ctx context.Context, to *node.Caller) error {
		resp, err := to.Cluster.Members(ctx, connect.NewRequest(&rppv1.MembersRequest{}))
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp.Msg))
		}
		return printMembers(e.Out, resp.Msg.Members)
	})
}

type clusterDrainCmd struct {
	remote.Flags
	Node string `arg:"" help:"Name or identifier of the node."`
	Undo bool   `help:"Give it work again."`
}

func (c *clusterDrainCmd) Help() string {
	return "Examples:\n  rpp-node cluster drain worker-1 --data a\n  rpp-node cluster drain worker-1 --undo --data a"
}

func (c *clusterDrainCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *node.Caller) error {
		resp, err := to.Cluster.Drain(ctx, connect.NewRequest(&rppv1.DrainRequest{Node: c.Node, Undo: c.Undo}))
		if err != nil {
			return err
		}
		if c.Undo {
			return c.Show(e, resp.Msg, "%s gets work again", c.Node)
		}
		return c.Show(e, resp.Msg, "%s gets no more work; %d jobs run there, %d are moved", c.Node, resp.Msg.Running, resp.Msg.Moved)
	})
}

type clusterRemoveCmd struct {
	remote.Flags
	Node string   `arg:"" help:"Name or identifier of the node or person. An identifier need not be a member's."`
	More []string `arg:"" optional:"" help:"Further members to remove."`
}

func (c *clusterRemoveCmd) Help() string {
	return "A removed node comes back only with a new token and a fresh data directory. The unused tokens that a removed\n" +
		"operator created are revoked, pool tokens included. With --json, one object is printed for each member.\n\n" +
		"Examples:\n  rpp-node cluster remove voter-3 --data a\n  rpp-node cluster remove worker-1 worker-2 --data a"
}

func (c *clusterRemoveCmd) Run(e *cli.Env) error {
	for _, name := range append([]string{c.Node}, c.More...) {
		err := c.CallLong(func(ctx context.Context, to *node.Caller) error {
			resp, err := to.Cluster.Remove(ctx, connect.NewRequest(&rppv1.RemoveRequest{Node: name}))
			if err != nil {
				return err
			}
			if resp.Msg.NotMember {
				return c.Show(e, resp.Msg, "no member has the ID %s; any certificate with that ID is revoked", name)
			}
			return c.Show(e, resp.Msg, "%s is removed%s", name, revokedTokens(resp.Msg.RevokedTokens))
		})
		if err != nil {
			return err
		}
	}
	return nil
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
	Node string `arg:"" optional:"" help:"Voter that is to lead; the most up to date one if none is named."`
}

func (c *clusterTransferCmd) Help() string {
	return "Examples:\n  rpp-node cluster transfer --data a\n  rpp-node cluster transfer b --data a"
}

func (c *clusterTransferCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *node.Caller) error {
		resp, err := to.Cluster.TransferLeadership(ctx, connect.NewRequest(&rppv1.TransferLeadershipRequest{Node: c.Node}))
		if err != nil {
			return err
		}
		if resp.Msg.Leader, err = c.await(ctx, to); err != nil {
			return err
		}
		return c.Show(e, resp.Msg, "%s leads", resp.Msg.Leader)
	})
}

// await waits until the voter that was named leads, or anybody if none was.
func (c *clusterTransferCmd) await(ctx context.Context, to *node.Caller) (string, error) {
	for {
		s, err := remote.ClusterStatus(ctx, to)
		if err != nil {
			return "", err
		}
		for _, m := range s.Members {
			if m.Name == s.Leader && (c.Node == "" || c.Node == m.Name || c.Node == m.Id) {
				return m.Name, nil
			}
		}
		select {
		case <-ctx.Done():
			return "", fault.New(fault.CodeNoLeader, "leadership was handed over, but nobody says that it was taken: %w", ctx.Err())
		case <-time.After(leaderPause):
		}
	}
}

// leaderPause lies between two looks at who leads.
const leaderPause = 50 * time.Millisecond

type clusterSnapshotCmd struct{ remote.Flags }

func (c *clusterSnapshotCmd) Help() string {
	return "Example:\n  rpp-node cluster snapshot --data a"
}

func (c *clusterSnapshotCmd) Run(e *cli.Env) error {
	return c.CallLong(func(ctx context.Context, to *node.Caller) error {
		resp, err := to.Cluster.Snapshot(ctx, connect.NewRequest(&rppv1.SnapshotRequest{}))
		if err != nil {
			return err
		}
		return c.Show(e, resp.Msg, "%s has a snapshot up to index %d, %d bytes", resp.Msg.Node, resp.Msg.Index, resp.Msg.Bytes)
	})
}

type rotateGossipCmd struct{ remote.Flags }

func (c *rotateGossipCmd) Help() string {
	return "The new key is installed on every node, then used, then the old one is removed. A node that is down meanwhile\n" +
		"gets it when it is back.\n\nExample:\n  rpp-node cluster rotate-gossip-key --data a"
}

func (c *rotateGossipCmd) Run(e *cli.Env) error {
	return c.CallLong(func(ctx context.Context, to *node.Caller) error {
		resp, err := to.Cluster.RotateGossipKey(ctx, connect.NewRequest(&rppv1.RotateGossipKeyRequest{}))
		if err != nil {
			return err
		}
		return c.Show(e, resp.Msg, "gossip key %d is used by %d nodes", resp.Msg.Version, resp.Msg.Nodes)
	})
}

// quarantineCmd is about what was set aside.
type quarantineCmd struct {
	List quarantineListCmd `cmd:"" help:"List specs, devices, nodes and tenants that were set aside, and why."`
	Add  quarantineAddCmd  `cmd:"" help:"Set a witness, a spec, a device or a worker aside."`
	Lift quarantineLiftCmd `cmd:"" help:"Take one back."`
}

type quarantineListCmd struct{ remote.Flags }

func (c *quarantineListCmd) Help() string {
	return "Example:\n  rpp-node cluster quarantine list --data a"
}

func (c *quarantineListCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *node.Caller) error {
		resp, err := to.Cluster.ListQuarantine(ctx, connect.NewRequest(&rppv1.ListQuarantineRequest{}))
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp.Msg))
		}
		t := output.NewTable(e.Out, "KIND", "SUBJECT", "TENANT", "SINCE", "UNTIL", "REASON")
		for _, q := range resp.Msg.Entries {
			t.Row(q.Kind, q.Subject, q.Tenant, output.Timestamp(q.AtMs), output.Timestamp(q.UntilMs), q.Reason)
		}
		return t.Flush()
	})
}

type quarantineLiftCmd struct {
	remote.Flags
	Kind    string `arg:"" help:"witness, spec, device, node or tenant." enum:"witness,spec,device,node,tenant"`
	Subject string `arg:"" help:"As 'quarantine list' shows it."`
	Tenant  string `help:"Of a spec: whose."`
}

func (c *quarantineLiftCmd) Help() string {
	return "Example:\n  rpp-node cluster quarantine lift device worker-1/0 --data a"
}

func (c *quarantineLiftCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *node.Caller) error {
		resp, err := to.Cluster.LiftQuarantine(ctx, connect.NewRequest(&rppv1.LiftQuarantineRequest{Kind: c.Kind, Subject: c.Subject, Tenant: c.Tenant}))
		if err != nil {
			return err
		}
		return c.Show(e, resp.Msg, "%s %s is no longer set aside", c.Kind, strings.TrimSpace(c.Subject))
	})
}
