package node

import (
	"context"
	"fmt"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/prover/circuit"
)

// SetMinVersion sets the version below which superseded circuits are refused. Lowering the
// minimum weakens what the cluster guarantees, so it needs approval under dual control.
func (c clusterService) SetMinVersion(ctx context.Context, caller api.Caller, req *rppv1.SetMinVersionRequest) (*rppv1.SetMinVersionResponse, error) {
	n := c.n
	if newest := circuit.NewestVersion(); req.Version < 1 || req.Version > newest {
		return nil, fault.New(fault.CodeField, "version: %d, want 1 to %d, the newest circuit version of this release", req.Version, newest)
	}
	if err := n.linearize(ctx); err != nil {
		return nil, err
	}
	resp := &rppv1.SetMinVersionResponse{Version: req.Version, Former: minVersionIn(n.machine)}
	if resp.Version == resp.Former {
		return resp, nil
	}
	if resp.Version < resp.Former {
		if err := n.approved(ctx, caller, "lower the minimum circuit version to %d", req.Version); err != nil {
			return nil, err
		}
	}
	if _, err := n.propose(ctx, caller, &fsm.SetMinVersion{Version: req.Version}); err != nil {
		return nil, err
	}
	n.record(caller, "cluster.min-version", fmt.Sprint(resp.Version), "former", fmt.Sprint(resp.Former))
	return resp, nil
}

func minVersionIn(m *fsm.Machine) (version uint32) {
	m.View(func(s *fsm.State) { version = s.MinCircuitVersion() })
	return version
}

// minVersion is the cluster's minimum circuit version: the leader's if the leader answers, and
// otherwise the last that this voter has applied. A worker has no state to fall back on.
func (n *Node) minVersion(ctx context.Context) (uint32, error) {
	if !n.Leading() {
		if s, ok := n.askLeader(ctx); ok {
			return s.MinCircuitVersion, nil
		}
	}
	if n.machine == nil {
		return 0, fault.New(fault.CodeNoLeader, "this worker cannot learn whether the cluster accepts a superseded circuit version")
	}
	return minVersionIn(n.machine), nil
}
