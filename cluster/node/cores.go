package node

import (
	"bytes"
	"encoding/hex"

	"github.com/zeebo/blake3"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/usage"
)

// ownMachine is where this node's devices compute; nil if it has none, or the system does not say.
// Containers have names and addresses of their own, but the boot of their host.
func (n *Node) ownMachine() *rppv1.Machine {
	if len(n.devices) == 0 {
		return nil
	}
	boot, cores, ok := bootAndCores()
	if !ok {
		return nil
	}
	id := blake3.Sum256(append(boot, n.member.Cluster...))
	return &rppv1.Machine{Id: hex.EncodeToString(id[:8]), Cores: bytes.TrimRight(cores, "\x00")}
}

// machines are those that gossip has told of.
func (n *Node) machines() usage.Machines {
	on := usage.Machines{}
	for _, g := range n.gossip.Members() {
		if st, ok := n.gossip.Status(g.Meta.ID); ok {
			var m rppv1.Member
			n.more(&m, st.Payload)
			on[g.Name] = m.Machine
		}
	}
	return on
}
