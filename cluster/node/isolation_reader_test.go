package node

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/network/identity"
)

// tenantUser is a user who keeps everything that the cluster tells it.
type tenantUser struct {
	*caller.Caller
	w       *world
	name    string
	circuit []byte // the fingerprint
	files   string // the path of the circuit's files, without an extension
	jobs    [][]byte
	secrets [][]byte // what no other tenant may read

	mu   sync.Mutex
	read map[string][]byte // by route; guarded by mu
}

func (u *tenantUser) addID(id []byte) {
	const printedBytes = 4 // the shortest prefix that a command accepts
	u.secrets = append(u.secrets, id[:8], []byte(hex.EncodeToString(id[:printedBytes])))
}

func (u *tenantUser) keep(route string, answer []byte, err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.read[route] = fmt.Appendf(u.read[route], "%s\n%v\n", answer, api.FromError(err))
}

func (u *tenantUser) keepMessage(route identity.Action, m proto.Message, err error) {
	encoded, marshalErr := proto.Marshal(m)
	if marshalErr != nil {
		u.w.t.Error(marshalErr)
	}
	u.keep(string(route), encoded, err)
}

// find returns an excerpt for each route whose answers have contained a text.
func (u *tenantUser) find(text []byte) (excerpts []string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for route, read := range u.read {
		if at := bytes.Index(read, text); at >= 0 {
			excerpts = append(excerpts, fmt.Sprintf("%s: %q", route, read[max(at-40, 0):min(at+60, len(read))]))
		}
	}
	slices.Sort(excerpts)
	return excerpts
}

// follow keeps every state of a job, until the job or ctx ends.
func (u *tenantUser) follow(ctx context.Context, id []byte) {
	_, err := u.Watch(ctx, [32]byte(id), func(job *rppv1.Job) error {
		u.keepMessage(identity.JobWatch, job, nil)
		return nil
	})
	u.keep(string(identity.JobWatch), nil, err)
}

// tenantRoutes lists the routes that a tenant may call, from the server's own tables.
func tenantRoutes() (routes []identity.Action) {
	for _, path := range api.Routes() {
		if route := identity.Action(path); identity.ScopeOf(identity.Validator, route) != identity.None {
			routes = append(routes, route)
		}
	}
	return routes
}

// destructiveRoutes would end the scenario, so they are called only after it.
var destructiveRoutes = []identity.Action{
	identity.JobCancel, identity.TenantCancelJobs, identity.TenantDeleteJobs, identity.CircuitRemove, identity.PeerRenew,
}

// readAll calls every route and page at one node.
func (u *tenantUser) readAll(ctx context.Context, node string, destroy bool) {
	address := u.w.node(node).APIAddress()
	c := u.w.callAt(u.w.data(u.name), address)
	defer c.Close()
	for _, route := range tenantRoutes() {
		switch {
		case route == identity.JobWatch: // See follow.
		case route == identity.HealthCheck || route == identity.HealthWatch: // Both have the same answer.
			resp, err := c.Health.Check(ctx, &internalv1.HealthCheckRequest{})
			u.keep(string(route), fmt.Append(nil, resp), err)
		case destroy || !slices.Contains(destructiveRoutes, route):
			u.callRoute(ctx, c, route)
		}
	}
	for _, path := range []string{"/health", "/health/ready", "/status/node", "/status/cluster", "/metrics"} {
		page, err := c.Page(ctx, address, path)
		u.keep(path, page, err)
	}
}

// callRoute calls a route of one request and one answer, with each request that the user has for it.
func (u *tenantUser) callRoute(ctx context.Context, c *caller.Caller, route identity.Action) {
	method := methodOf(c.Client, route)
	if !method.IsValid() {
		u.w.t.Fatalf("the client has no method for %s", route)
	}
	requestType := method.Type().In(1).Elem()
	requests := u.requests(route)
	if route != identity.KeyPreload { // Its empty request would derive the keys of every family.
		requests = append(requests, reflect.New(requestType).Interface().(proto.Message))
	}
	for _, m := range requests {
		calling, cancel := context.WithTimeout(ctx, time.Second)
		results := method.Call([]reflect.Value{reflect.ValueOf(calling), reflect.ValueOf(m)})
		cancel()
		if err, failed := results[1].Interface().(error); failed {
			u.keep(string(route), nil, err)
		} else {
			u.keepMessage(route, results[0].Interface().(proto.Message), nil)
		}
	}
}

func methodOf(c *api.Client, route identity.Action) reflect.Value {
	service, method, _ := strings.Cut(string(route[strings.LastIndexByte(string(route), '.')+1:]), "/")
	for field, value := range reflect.ValueOf(c).Elem().Fields() {
		if field.Type.Name() == service+"Client" {
			return value.MethodByName(method)
		}
	}
	return reflect.Value{}
}

// requests returns the requests for a route that tell more than the empty request.
func (u *tenantUser) requests(route identity.Action) (list []proto.Message) {
	switch route {
	case identity.JobList:
		return []proto.Message{&rppv1.ListRequest{WithWorkers: true, SortBy: "tenant"}}
	case identity.JobActivity:
		return []proto.Message{&rppv1.GetActivityRequest{Devices: []string{"worker-1/0", "worker-2/0"}}}
	case identity.ClusterStatus:
		return []proto.Message{&rppv1.StatusRequest{History: &rppv1.HistoryQuery{}}}
	case identity.CircuitGet:
		return []proto.Message{&rppv1.GetCircuitRequest{Fingerprint: u.circuit}}
	case identity.CircuitRemove:
		return []proto.Message{&rppv1.RemoveCircuitRequest{Fingerprint: u.circuit}}
	case identity.KeyPreload:
		return []proto.Message{&rppv1.PreloadRequest{Families: []string{"pruning"}}}
	}
	for _, id := range u.jobs {
		forJob := map[identity.Action]proto.Message{
			identity.JobGet:           &rppv1.GetRequest{Id: id, Timeline: true},
			identity.JobAttend:        &rppv1.AttendRequest{Id: id},
			identity.JobCancel:        &rppv1.CancelRequest{Id: id},
			identity.JobFetchProof:    &rppv1.FetchProofRequest{Id: id},
			identity.JobGetBundle:     &rppv1.GetBundleRequest{Ids: [][]byte{id}},
			identity.TenantDeleteJobs: &rppv1.DeleteJobsRequest{Jobs: [][]byte{id}},
		}
		if m := forJob[route]; m != nil {
			list = append(list, m)
		}
	}
	return list
}
