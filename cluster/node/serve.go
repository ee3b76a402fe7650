package node

import (
	"net/http"
	"strings"

	"rpp-node/cluster/api"
	"rpp-node/cluster/health"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/transport"
)

// openAPI serves the contracts, and the pages, on the TLS port.
func (n *Node) openAPI() error {
	h := n.dialer.HTTPClient(transport.WantRole(identity.Voter))
	n.onClose("forwarding", func() error { h.CloseIdleConnections(); return nil })
	server, err := api.New(api.Config{
		Role: n.role, Families: families(), Identity: transport.HolderOf, Verify: n.verifier.Client, Now: n.cfg.Now,
		Leader: n.leaderAddress, Transport: h.Transport,
		Jobs: jobs{n}, Cluster: clusterService{n}, Keys: keyService{n}, Incidents: incidentService{n}, Control: controlService{n},
		Audit: auditService{n}, Capacity: capacityService{n}, Joiner: joiner{n}, Peer: peerService{n}, Workers: workers{n}, Shards: shardService{n},
		Health: checker{n}, BodyBytes: int64(n.cfg.Config.Limits.Bodies), Log: n.log, Observer: n.metrics,
	})
	if err != nil {
		return err
	}
	n.server.Store(server)
	pages := server.Pages(health.Handler(n.sources(), health.ByRights(transport.PeerOf)))
	both := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n.tellVoters(w, r)
		for _, p := range []string{"/status/", "/health", "/metrics"} {
			if strings.HasPrefix(r.URL.Path, p) {
				pages.ServeHTTP(w, r)
				return
			}
		}
		server.ServeHTTP(w, r)
	})
	n.serve("api", transport.NewServer(both, n.log), n.listener.HTTP())
	return nil
}

// leaderAddress is where the leader's API is, and whether it is this node's.
func (n *Node) leaderAddress() (string, bool) {
	if n.Leading() {
		return n.APIAddress(), true
	}
	if n.raft != nil {
		_, address := n.raft.Leader()
		if address == n.APIAddress() { // elected, and not caught up yet
			return "", false
		}
		return address, false
	}
	if t := n.known.Load(); t != nil && len(t.voters) > 0 {
		return t.voters[0].ApiAddress, false
	}
	return "", false
}
