package health

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/redact"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/process/crash"
)

// Node is what a node knows about itself. Its methods return at once.
type Node interface {
	Facts() NodeFacts
	Backend() BackendFacts

	// Ready lists what keeps the node from serving, nothing if it serves.
	Ready() []string

	// Findings lists what else is not as it should be.
	Findings() []Finding
}

// Cluster is what a node knows about the cluster, from gossip and the replicated state. The
// answer has been assessed.
type Cluster interface {
	ClusterStatus(ctx context.Context) (*rppv1.StatusResponse, error)
}

// Authorise decides whether a caller may see a page; with a scope short of All, what
// names jobs or tenants is left out. Errors are *fault.Error.
type Authorise func(r *http.Request, action identity.Action) (identity.Scope, error)

// ByRights asks the table of rights about whoever peer says is calling: for the port that
// other machines reach.
func ByRights(peer func(context.Context) identity.Identity) Authorise {
	return func(r *http.Request, action identity.Action) (identity.Scope, error) {
		id := peer(r.Context())
		scope := identity.ScopeOf(id.Role, action)
		if scope == identity.None {
			return scope, identity.Allow(id, action, "")
		}
		return scope, nil
	}
}

// Anonymous is for a listener that asks for no identity. It gives everyone the view of a tenant that has no jobs.
func Anonymous(*http.Request, identity.Action) (identity.Scope, error) {
	return identity.OwnTenant, nil
}

// Sources are what the pages are made from.
type Sources struct {
	Name    string // of the node
	Now     func() time.Time
	Monitor *Monitor
	Tracker *Tracker
	Node    Node
	Cluster Cluster
	Metrics prometheus.Gatherer
}

// Handler serves the pages.
func Handler(s Sources, authorise Authorise) http.Handler {
	p := pages{Sources: s, authorise: authorise}
	options := promhttp.HandlerOpts{MaxRequestsInFlight: 4, Timeout: stretch.Timeout(statusTimeout)}
	all := promhttp.HandlerFor(redactedGatherer{Gatherer: s.Metrics, tenants: true}, options)
	withoutTenants := promhttp.HandlerFor(redactedGatherer{Gatherer: s.Metrics}, options)
	mux := http.NewServeMux()
	mux.HandleFunc("GET /status/node", p.page(identity.HTTPStatusNode, p.node))
	mux.HandleFunc("GET /status/cluster", p.page(identity.HTTPStatusCluster, p.cluster))
	mux.HandleFunc("GET /health", p.page(identity.HTTPHealth, p.health))
	mux.HandleFunc("GET /health/live", p.page(identity.HTTPHealth, p.live))
	mux.HandleFunc("GET /health/ready", p.page(identity.HTTPHealth, p.ready))
	mux.HandleFunc("GET /metrics", p.page(identity.HTTPMetrics, func(w http.ResponseWriter, r *http.Request, scope identity.Scope) {
		if scope == identity.All {
			all.ServeHTTP(w, r)
		} else {
			withoutTenants.ServeHTTP(w, r)
		}
	}))
	return mux
}

// redactedGatherer redacts the error for a collector's panic, which becomes the body of the response.
type redactedGatherer struct {
	prometheus.Gatherer
	tenants bool // whether the reader may see the metrics that name tenants
}

func (g redactedGatherer) Gather() ([]*dto.MetricFamily, error) {
	families, err := g.Gatherer.Gather()
	if err != nil && crash.HasStack(err.Error()) {
		err = errors.New(crash.Redact(err))
	}
	if !g.tenants {
		families = slices.DeleteFunc(families, namesTenants)
	}
	return families, err
}

// namesTenants judges a metric by its labels, so that a new metric needs no entry in a list.
func namesTenants(family *dto.MetricFamily) bool {
	return slices.ContainsFunc(family.Metric, func(m *dto.Metric) bool {
		return slices.ContainsFunc(m.Label, func(l *dto.LabelPair) bool { return l.GetName() == "tenant" })
	})
}

type pages struct {
	Sources
	authorise Authorise
}

// page asks whether the caller may see it, then shows it.
func (p pages) page(action identity.Action, show func(http.ResponseWriter, *http.Request, identity.Scope)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		scope, err := p.authorise(r, action)
		if err != nil {
			refuse(w, err)
			return
		}
		// A reader that stands still must not keep the connection. Where there is none, as
		// in tests, there is nothing to bound.
		http.NewResponseController(w).SetWriteDeadline(time.Now().Add(writeTimeout))
		show(w, r, scope)
	}
}

func readerOf(scope identity.Scope) redact.Reader { return redact.Reader{All: scope == identity.All} }

func (p pages) node(w http.ResponseWriter, _ *http.Request, scope identity.Scope) {
	facts := p.Node.Facts()
	facts.Devices = append([]Device{}, facts.Devices...)
	backend := p.Tracker.report(p.Node.Backend())
	if scope != identity.All {
		for i := range facts.Devices {
			facts.Devices[i].Running = ""
		}
		backend.hideJobs()
	}
	write(w, http.StatusOK, NodeStatus{
		Node:    facts,
		Backend: map[string]Backend{backendName: backend},
		Health:  p.judge().filtered(readerOf(scope)), Now: p.Now().UnixMilli(),
	})
}

func (p pages) cluster(w http.ResponseWriter, r *http.Request, scope identity.Scope) {
	ctx, cancel := context.WithTimeout(r.Context(), stretch.Timeout(statusTimeout))
	defer cancel()
	answer, err := p.Cluster.ClusterStatus(ctx)
	if err != nil {
		refuse(w, err)
		return
	}
	status, err := newClusterStatus(redact.Message(readerOf(scope), answer), scope == identity.All)
	if err != nil {
		refuse(w, err)
		return
	}
	write(w, http.StatusOK, status)
}

func (p pages) health(w http.ResponseWriter, _ *http.Request, scope identity.Scope) {
	h := p.judge().filtered(readerOf(scope))
	status := http.StatusOK
	if h.Level == Unhealthy {
		status = http.StatusServiceUnavailable
	}
	write(w, status, h)
}

// judge returns the health of this node, with that of the cluster if the cluster has a problem.
func (p pages) judge() Health {
	h := p.Monitor.Node(p.Name, p.Node, p.Tracker, p.Now())
	if cluster, _ := p.Monitor.Cluster(); cluster.Level != Healthy {
		h.Cluster = &cluster
	}
	return h
}

// live answers as long as the process can.
func (p pages) live(w http.ResponseWriter, _ *http.Request, _ identity.Scope) {
	write(w, http.StatusOK, struct {
		Live bool `json:"live"`
	}{true})
}

func (p pages) ready(w http.ResponseWriter, _ *http.Request, scope identity.Scope) {
	var reasons []string
	for _, reason := range p.Node.Ready() {
		reasons = append(reasons, readerOf(scope).Text(reason))
	}
	status := http.StatusOK
	if len(reasons) > 0 {
		status = http.StatusServiceUnavailable
	}
	write(w, status, struct {
		Ready   bool     `json:"ready"`
		Reasons []string `json:"reasons"`
	}{len(reasons) == 0, list(reasons)})
}

// refuse answers with an error that people and programs can read.
func refuse(w http.ResponseWriter, err error) {
	e := fault.Of(err)
	status := http.StatusInternalServerError
	switch e.Kind {
	case fault.Unauthenticated:
		status = http.StatusUnauthorized
	case fault.Denied:
		status = http.StatusForbidden
	case fault.Unavailable:
		status = http.StatusServiceUnavailable
	}
	write(w, status, struct {
		Code    fault.Code `json:"code"`
		Message string     `json:"message"`
		Remedy  string     `json:"remedy"`
	}{e.Code, e.Message, e.Remedy})
}

func write(w http.ResponseWriter, status int, page any) {
	text, err := json.MarshalIndent(page, "", "  ")
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	w.Write(append(text, '\n'))
}
