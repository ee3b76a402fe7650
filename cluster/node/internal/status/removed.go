package status

import (
	"crypto/x509"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/state/fsm"
)

const (
	// removalGrace is how long a voter that was removed while it ran may take to learn that, and to stop.
	removalGrace = 30 * time.Second
	// A call of a removed voter degrades this node for callingSpan, and then remains as a note for calledSpan.
	callingSpan = 2 * time.Minute
	calledSpan  = 24 * time.Hour
	// removedCallersMax bounds the removed voters that are remembered.
	removedCallersMax = 8
)

// RemovedVoters is a transport.Verifier that remembers the calls of removed voters. Such voters still have the cluster's
// data. After a recovery they may also form a second cluster, which clients cannot tell from this cluster.
type RemovedVoters struct {
	transport.Verifier
	Cluster string
	Machine *fsm.Machine // nil on a worker
	Now     func() time.Time

	mu    sync.Mutex
	calls map[string]time.Time // the latest call, by the voter's name and short ID; guarded by mu
}

// Client implements transport.Verifier.
func (rv *RemovedVoters) Client(chain []*x509.Certificate) (identity.Identity, error) {
	id, err := rv.Verifier.Client(chain)
	rv.notice(chain, err)
	return id, err
}

// Returning implements transport.Verifier.
func (rv *RemovedVoters) Returning(chain []*x509.Certificate) (identity.Identity, error) {
	id, err := rv.Verifier.Returning(chain)
	rv.notice(chain, err)
	return id, err
}

func (rv *RemovedVoters) notice(chain []*x509.Certificate, refusal error) {
	if rv.Machine == nil || !fault.Is(refusal, fault.CodeRevoked) { // Only a valid chain gets that code.
		return
	}
	caller, err := identity.FromCertificate(chain[0], rv.Cluster)
	if err != nil || caller.Role != identity.Voter {
		return
	}
	id, now := caller.ID, rv.Now()
	name, expected := "", false
	rv.Machine.View(func(s *fsm.State) {
		for _, r := range s.Revocations() {
			if r.ID == fsm.NodeID(id) {
				name = r.Name
				expected = r.AtMS > s.RecoveredMS() && now.Sub(time.UnixMilli(r.AtMS)) < removalGrace
			}
		}
	})
	if name == "" || expected {
		return
	}
	rv.mu.Lock()
	defer rv.mu.Unlock()
	if rv.calls == nil {
		rv.calls = map[string]time.Time{}
	}
	voter := fmt.Sprintf("%s (%s)", name, id.Short())
	if _, known := rv.calls[voter]; known || len(rv.calls) < removedCallersMax {
		rv.calls[voter] = now
	}
}

// findings names the removed voters that have called recently.
func (rv *RemovedVoters) findings() (list []health.Finding) {
	rv.mu.Lock()
	defer rv.mu.Unlock()
	now := rv.Now()
	maps.DeleteFunc(rv.calls, func(_ string, at time.Time) bool { return now.Sub(at).Abs() > calledSpan })
	for _, voter := range slices.Sorted(maps.Keys(rv.calls)) {
		f := health.Finding{Level: health.Degraded, Cause: health.RemovedVoter, Reason: "the removed voter " + voter + " is running, and calls this node"}
		if at := rv.calls[voter]; now.Sub(at) > callingSpan {
			f.Level = health.Healthy
			f.Reason = fmt.Sprintf("the removed voter %s last called this node at %s", voter, at.UTC().Format(time.RFC3339))
		}
		list = append(list, f)
	}
	return list
}
