package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"rpp-node/cluster/api"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/internal/replication/replica"
	"rpp-node/cluster/monitor/console"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/internal/access"
	"rpp-node/cluster/node/internal/auditlog"
	"rpp-node/cluster/node/internal/backups"
	"rpp-node/cluster/node/internal/circuits"
	"rpp-node/cluster/node/internal/incidents"
	"rpp-node/cluster/node/internal/jobs"
	"rpp-node/cluster/node/internal/keyservice"
	"rpp-node/cluster/node/internal/members"
	"rpp-node/cluster/node/internal/pki"
	"rpp-node/cluster/node/internal/policy"
	"rpp-node/cluster/node/internal/profiles"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/status"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/process/crash"
	"rpp-node/cluster/state/fsm"
)

// leastRequestBytes lets a tenant register the largest circuit, although a fifth of the memory for requests is kept for
// other callers. A stored configuration may have a lower setting.
const leastRequestBytes = api.DefinitionBytesMax * 5 / 4

// closeGracePeriod is how long requests in progress may take when the node closes.
const closeGracePeriod = 300 * time.Millisecond

// Some services of the API are implemented by several parts together. The aliases give embedded
// types that are all called Service distinct field names.
type (
	backupService   = backups.Service
	incidentService = incidents.Service
	keyService      = keyservice.Service

	jobBackend struct {
		*jobs.Service
		*verify.Verifier
	}
	clusterBackend struct {
		*status.Cluster
		*access.Control
		*members.Manager
		*members.Rotator
		*pki.Authority
		*backupService
		*incidentService
		*keyService
		*policy.Keeper
		*profiles.Profiler
	}
	peerBackend struct {
		*pki.Authority
		*replica.Server
		*replica.Signer
		*members.Rotator
		*reporting.Responder
		*jobs.Timelines
		*circuits.Fetches
		*profiles.Profiler
		*replica.Census
		*backupService
		*commit.Log
		*auditlog.History
	}
)

// openAPI serves the API and the status pages on the TLS port.
func (n *Node) openAPI() error {
	s := n.services
	forwarding := n.peers.Dialer.HTTPClient(transport.WantRole(identity.Voter))
	n.onClose("forwarding", func() error { forwarding.CloseIdleConnections(); return nil })
	artifacts := &replica.Server{Replica: n.replica, Leader: n.leader, Recorder: n.recorder}
	server, err := api.New(api.Config{
		Role: n.self.Role, Families: status.Families(), Identity: transport.HolderOf, Verify: n.identity.Trust.Client, Now: n.self.Now,
		Admit: n.view.Admit, Requests: n.commit, Upgraded: n.commit.Upgraded, Leader: n.view.LeaderAddress, Transport: forwarding.Transport,
		BodyBytes: max(int64(n.self.Config.Limits.Bodies), leastRequestBytes), Log: n.self.Log, Observer: n.telemetry.Metrics,
		Lagging:     n.stores.Lagging,
		LargeFrames: transport.HasLargeFrames, Pressure: n.self.Pressure,

		Jobs:    jobBackend{s.jobs, n.proofs.verifier},
		Cluster: clusterBackend{s.status, s.access, s.members, s.keyring, s.authority, s.backups, s.incidents, s.keys, n.policy, s.profiler},
		Peer:    peerBackend{s.authority, artifacts, n.proofs.signer, s.keyring, s.responder, n.proofs.timelines, s.fetches, s.profiler, n.census, s.backups, n.commit, n.history},
		Keys:    s.keys, Circuits: s.circuits, Aggregates: s.aggregates, Incidents: s.incidents, Control: s.access, Audit: s.audit, Capacity: s.load,
		Tenants: s.tenants, Joiner: s.admission, Workers: s.members, Health: s.health,
	})
	if err != nil {
		return err
	}
	s.status.BodyBytes = server.BodyBytesHeld
	pages := server.Pages(health.Handler(n.pageSources(), health.ByRights(transport.PeerOf)))
	both := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n.setVotersHeader(w, r)
		for _, p := range []string{"/status/", "/health", "/metrics"} {
			if strings.HasPrefix(r.URL.Path, p) {
				pages.ServeHTTP(w, r)
				return
			}
		}
		server.ServeHTTP(w, r)
	})
	n.serve("api", transport.NewServer(both, server.Refuse, n.self.Log), n.peers.Listener.HTTP())
	return nil
}

// setVotersHeader lists the voters in an answer to a user, unless this node's list may be out of date.
func (n *Node) setVotersHeader(w http.ResponseWriter, r *http.Request) {
	caller := transport.PeerOf(r.Context())
	if n.machine == nil || caller.Role == identity.Anonymous || caller.Role.Node() {
		return
	}
	if leader, _ := n.view.LeaderAddress(); leader != "" && n.recorder.Replayed() {
		w.Header().Set(transport.VotersHeader, strings.Join(n.view.VotingAddresses(), ","))
		n.machine.View(func(s *fsm.State) {
			if s.RecoveredMS() != 0 {
				w.Header().Set(transport.RecoveredHeader, "true")
			}
		})
	}
}

// openPages serves the status pages, the metrics and the console on the local HTTP port.
func (n *Node) openPages() error {
	address := n.self.Config.Listen.HTTP
	if address == "" {
		return nil
	}
	l, err := n.cfg.Listen(address)
	if err != nil {
		return fmt.Errorf("listen.http: %w", err)
	}
	n.httpAddress = l.Addr().String()
	n.serve("http", &http.Server{
		Handler:           n.localPages(),
		ReadHeaderTimeout: 10 * time.Second, ReadTimeout: 10 * time.Second, WriteTimeout: 30 * time.Second, IdleTimeout: time.Minute,
		MaxHeaderBytes: 16 << 10, ErrorLog: crash.ServerLog(n.self.Log, slog.LevelWarn),
	}, l)
	return nil
}

// localPages returns all that the local HTTP port serves. Every user of the machine can read it.
func (n *Node) localPages() http.Handler {
	pages := health.Handler(n.pageSources(), health.Anonymous)
	return console.NodeEndpoint(n.tasks.Context(), n.ClusterStatus, pages, console.WithHistory(n.services.status.RecentHistory))
}

func (n *Node) pageSources() health.Sources {
	registry := prometheus.NewRegistry()
	registry.MustRegister(n.telemetry.Metrics)
	return health.Sources{
		Name: n.self.Name, Now: n.self.Now, Monitor: &n.telemetry.Monitor, Tracker: n.telemetry.Tracker,
		Node: n.services.health, Cluster: n.services.status, Metrics: registry,
	}
}

// httpServer is an http.Server or a transport.Server.
type httpServer interface {
	Serve(net.Listener) error
	Shutdown(context.Context) error
	Close() error
}

// serve runs an HTTP server on a listener until the node closes.
func (n *Node) serve(name string, s httpServer, l net.Listener) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := s.Serve(l); err != nil && !errors.Is(err, http.ErrServerClosed) && n.tasks.Context().Err() == nil {
			n.tasks.Fail(fmt.Errorf("%s: %w", name, err))
		}
	}()
	n.onClose(name, func() error {
		// Streams end with the node's context; other requests get a moment to finish.
		ctx, cancel := context.WithTimeout(context.Background(), closeGracePeriod)
		defer cancel()
		err := s.Shutdown(ctx)
		if err != nil {
			err = s.Close()
		}
		<-done
		return err
	})
}
