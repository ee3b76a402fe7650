package node

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/monitor/load"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
)

// A follower has the leader's samples by itself, so they outlast the leader.
func TestHistoryOutlastsTheLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		w.release(ctx, w.validator("acme"), w.witness())
		leader := w.leader().Name()
		other := slices.DeleteFunc(slices.Clone(w.names[:3]), func(name string) bool { return name == leader })[0]
		follower := w.callAt(w.operatorDir(), w.node(other).APIAddress())
		hasTheJob := func() error {
			resp, err := follower.Cluster.Status(ctx, &rppv1.StatusRequest{History: &rppv1.HistoryQuery{Own: true}})
			if err != nil {
				return err
			}
			if !slices.ContainsFunc(resp.History.GetSamples(), func(s *rppv1.HistorySample) bool { return s.Released == 1 && s.LatencyP95Ms > 0 }) {
				return fmt.Errorf("no sample has the job: %v", resp)
			}
			return nil
		}
		poll.Until(ctx, t, "the follower's copy", 2*time.Minute, hasTheJob)
		w.kill(leader)
		poll.Until(ctx, t, "the copy without the leader", time.Minute, hasTheJob)
	})
}

// Any voter gives the load that the leader has recorded, or says whose part is missing.
func TestRecordedLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		w.release(ctx, w.validator("acme"), w.witness())
		leader := w.leader().Name()
		others := slices.DeleteFunc(slices.Clone(w.names[:3]), func(name string) bool { return name == leader })
		follower := w.callAt(w.operatorDir(), w.node(others[0]).APIAddress())
		w.kill(others[1])
		poll.Until(ctx, t, "the job's line", time.Minute, func() error {
			stream, err := follower.Capacity.ReadLoad(ctx, &rppv1.ReadLoadRequest{})
			if err != nil {
				return err
			}
			defer stream.Close()
			var r load.Recording
			var missing string
			for m, err := range api.Messages(stream) {
				if err := cmp.Or(err, r.Append(m.GetLines())); err != nil {
					return err
				}
				missing += m.Missing
			}
			if missing != others[1] || len(r.Jobs) != 1 || r.Jobs[0].Outcome != load.Released || len(r.Fleets) == 0 {
				return fmt.Errorf("%+v without %q", r, missing)
			}
			return nil
		})
		poll.Until(ctx, t, "the worker's cores", time.Minute, func() error {
			s, err := w.node(others[0]).ClusterStatus(ctx)
			if len(s.GetCapacity().GetWorkers()) != 1 || !slices.ContainsFunc(s.Members, func(m *rppv1.Member) bool { return len(m.Machine.GetCores()) > 0 }) {
				return fmt.Errorf("%v: %v", s, err)
			}
			return nil
		})
	})
}

// Any gRPC client may watch a node's health: it is told when the node stops serving, as one
// does that is left without a quorum, when it serves again, and of a service that is none.
func TestHealthIsWatched(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 2, 0)
		own, err := identity.OpenDir(identity.OS, filepath.Join(w.dir, "voter-2", "identity")).Load("test")
		check(t, err)
		dial := w.dialer()
		h := &http.Client{Transport: &http.Transport{
			ForceAttemptHTTP2: true,
			TLSClientConfig:   &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{*own.Certificate()}},
			DialContext:       func(ctx context.Context, _, address string) (net.Conn, error) { return dial(ctx, address) },
		}}
		defer h.CloseIdleConnections()
		c := connect.NewClient(connecthttp.NewTransport(h, "https://"+w.node("voter-1").APIAddress(), connecthttp.WithGRPC()))
		ctx, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()

		watch := func(service string) connect.ClientStream {
			spec := connect.Spec{Procedure: "/grpc.health.v1.Health/Watch", StreamType: connect.StreamTypeServer}
			stream, err := c.CallServerStream(ctx, spec, &internalv1.HealthCheckRequest{Service: service})
			check(t, err)
			return stream
		}
		var event internalv1.HealthCheckResponse
		unknown := watch("rpp.v1.Nothing")
		defer unknown.Close()
		if err := unknown.Receive(&event); err != nil || event.Status != internalv1.HealthCheckResponse_SERVING_STATUS_SERVICE_UNKNOWN {
			t.Errorf("a service that is none: %v, %v", &event, err)
		}
		events := watch("rpp.v1.JobService")
		defer events.Close()
		told := func(want internalv1.HealthCheckResponse_ServingStatus) error {
			for {
				if err := events.Receive(&event); err != nil || event.Status == want {
					return err
				}
			}
		}
		check(t, told(internalv1.HealthCheckResponse_SERVING_STATUS_SERVING))
		w.kill("voter-2")
		check(t, told(internalv1.HealthCheckResponse_SERVING_STATUS_NOT_SERVING))
		w.open("voter-2")
		check(t, told(internalv1.HealthCheckResponse_SERVING_STATUS_SERVING))
	})
}

// The status does not keep calling a worker unready until its next periodic report.
func TestWorkerReportsAtOnceThatItIsReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, w := start(t, 1, 1)
		time.Sleep(300 * time.Millisecond)
		s := w.status()
		i := slices.IndexFunc(s.Members, func(m *rppv1.Member) bool { return m.Name == "worker-1" })
		if m := s.Members[i]; m.Health == "" || slices.ContainsFunc(m.Findings, func(f *rppv1.HealthFinding) bool { return f.Cause == string(health.NotReady) }) {
			t.Errorf("a worker with a session is %q: %q", m.Health, m.Reasons)
		}
	})
}

func TestCalibrationHasItsOwnRemedy(t *testing.T) {
	for reason, want := range map[string]string{
		worker.Starting: "wait until the devices of w have started", worker.Calibrating: "wait until w has measured",
		"the leader has not been reached yet": "can reach the voters",
	} {
		m := &rppv1.Member{Name: "w", Role: "worker", Liveness: "alive", SeenMs: time.Now().UnixMilli()}
		health.SetMember(m, []*rppv1.HealthFinding{{Level: "unhealthy", Cause: string(health.NotReady), Reason: reason}})
		s := &rppv1.StatusResponse{Leader: "v", Members: []*rppv1.Member{m}}
		health.Assess(s, time.Now())
		if !slices.ContainsFunc(s.Findings, func(f *rppv1.HealthFinding) bool { return strings.Contains(f.Remedy, want) }) {
			t.Errorf("%s: no remedy contains %q: %v", reason, want, s.Findings)
		}
	}
}
