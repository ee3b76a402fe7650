package leadership

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/leader/succession"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

const (
	// probeBytes exceeds a jumbo frame, so that a probe has a full-sized packet on every network.
	probeBytes = 10 << 10
	// probePause is the time between two probes of a link, and probeAgain the same after a failure.
	probePause, probeAgain = 10 * time.Second, time.Second
	// probeTimeout is how long a probe may make no progress.
	probeTimeout = 5 * time.Second
)

// Links tests whether large messages pass between this voter and the other voters.
type Links struct {
	Self   *self.Self
	Tasks  *lifecycle.Group
	Gossip *gossip.Gossip
	Peers  *peers.Pool
	View   *view.View

	isUrgent atomic.Bool // the next probe must not wait for probePause

	mu    sync.Mutex
	links map[fsm.NodeID]succession.Link // guarded by mu; replaced as a whole
}

// Run probes until ctx is done.
func (ln *Links) Run(ctx context.Context) {
	padding := make([]byte, probeBytes)
	ln.Self.NewRand().Read(padding) // Random bytes stay large if a tunnel compresses them.
	for due := time.Now().Add(probePause); ; {
		select {
		case <-ctx.Done():
			return
		case <-ln.Tasks.Next(probeAgain):
		}
		if !ln.isUrgent.Swap(false) && time.Now().Before(due) {
			continue
		}
		due = time.Now().Add(probePause)
		if slices.ContainsFunc(ln.probeAll(ctx, padding), succession.Link.Failing) {
			ln.isUrgent.Store(true)
		}
	}
}

// probeAll probes each other voter that has a vote and may be running.
func (ln *Links) probeAll(ctx context.Context, padding []byte) []succession.Link {
	voting := ln.View.VotingAddresses()
	voters := slices.DeleteFunc(ln.View.OtherVoters(), func(m *fsm.Member) bool { return !slices.Contains(voting, m.APIAddress) })
	links := make([]succession.Link, len(voters))
	var probes sync.WaitGroup
	for i, m := range voters {
		if liveness := ln.liveness(m.ID); liveness == gossip.Alive || liveness == gossip.Suspect {
			links[i] = ln.link(m.ID)
			probes.Go(func() {
				err := ln.probe(ctx, m, padding)
				links[i].Probed(err == nil, time.Now())
				links[i].Refused = fault.Is(err, fault.CodeUnauthenticated) || api.IsCertificateRefused(err)
			})
		}
	}
	probes.Wait()
	byID := map[fsm.NodeID]succession.Link{}
	for i, m := range voters {
		links[i].Name, links[i].Alive = m.Name, ln.liveness(m.ID) == gossip.Alive
		byID[m.ID] = links[i]
	}
	ln.mu.Lock()
	defer ln.mu.Unlock()
	ln.links = byID
	return links
}

// probe returns nil if a voter answers a large request. The answer has the padding too.
func (ln *Links) probe(ctx context.Context, m *fsm.Member, padding []byte) error {
	// The probe has its own connection, so that it does not wait behind a witness on a slow link.
	client := ln.Peers.At("probe-"+m.ID.String(), m.APIAddress, transport.WantNode(identity.NodeID(m.ID)))
	ctx = api.WithStallLimit(ctx, api.StallLimit{After: stretch.Timeout(probeTimeout)})
	digest := ln.View.Trust().Digest()
	_, err := client.Peer.ReadTrust(ctx, &internalv1.ReadTrustRequest{Digest: digest[:], Padding: padding})
	if err == nil {
		return nil
	}
	ln.Self.Log.Debug("a probe of the link to a voter has failed", "voter", m.Name, "error", err)
	client.CloseIdleConnections()
	if e := api.FromError(err); e.Code != fault.CodeOverload { // That code is an answer.
		return e
	}
	return nil
}

func (ln *Links) liveness(id fsm.NodeID) gossip.Liveness {
	g, _ := ln.Gossip.Member(gossip.ID(id))
	return g.Liveness
}

func (ln *Links) link(id fsm.NodeID) succession.Link {
	ln.mu.Lock()
	defer ln.mu.Unlock()
	return ln.links[id]
}

// Findings names the voters to which the link is blocked.
func (ln *Links) Findings() []health.Finding {
	ln.mu.Lock()
	defer ln.mu.Unlock()
	byName := func(a, b succession.Link) int { return strings.Compare(a.Name, b.Name) }
	return succession.LinkFindings(slices.SortedFunc(maps.Values(ln.links), byName))
}
