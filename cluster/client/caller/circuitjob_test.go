package caller

import (
	"context"
	"crypto/rand"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
	"connectrpc.com/connect/v2/connectproto"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/jitter"
)

// forgetful is a leader that misses the caller of a job until the job has been submitted often enough.
type forgetful struct {
	rppv1connect.UnimplementedJobServiceHandler
	id        [32]byte
	needed    int32
	submitted atomic.Int32
	full      atomic.Bool // the next stream is refused
	attended  chan struct{}
}

func (l *forgetful) Submit(context.Context, *rppv1.SubmitRequest) (*rppv1.SubmitResponse, error) {
	l.submitted.Add(1)
	return &rppv1.SubmitResponse{Job: &rppv1.Job{Id: l.id[:], Spec: &rppv1.Spec{KeyFingerprint: l.id[:]}}}, nil
}

func (l *forgetful) Attend(ctx context.Context, _ *rppv1.AttendRequest) (*rppv1.AttendResponse, error) {
	select {
	case l.attended <- struct{}{}:
	case <-ctx.Done():
	}
	return &rppv1.AttendResponse{AgainMs: 1}, nil
}

func (l *forgetful) Get(context.Context, *rppv1.GetRequest) (*rppv1.GetResponse, error) {
	return &rppv1.GetResponse{Job: &rppv1.Job{Id: l.id[:], State: rppv1.JobState_JOB_STATE_ACCEPTED}}, nil
}

func (l *forgetful) Watch(_ context.Context, _ *rppv1.WatchRequest, stream rppv1connect.JobServiceWatchServerStream) error {
	if l.full.Swap(false) {
		refusal := connect.NewError(connect.CodeResourceExhausted, "too many streams")
		detail, err := connectproto.NewErrorDetail(&rppv1.ErrorDetail{Code: string(fault.CodeOverload)})
		if err != nil {
			return err
		}
		return refusal.WithDetail(detail)
	}
	<-l.attended
	<-l.attended
	job := &rppv1.Job{Id: l.id[:], State: rppv1.JobState_JOB_STATE_RELEASED}
	if l.submitted.Load() < l.needed {
		job.State, job.Code = rppv1.JobState_JOB_STATE_FAILED, string(fault.CodeCallerAbsent)
	}
	return stream.Send(&rppv1.WatchResponse{Job: job})
}

func TestWaitRevivesAJobThatMissedItsCaller(t *testing.T) {
	read := func(extension string) []byte {
		b, err := os.ReadFile("../../../prover/definition/testdata/08-uni-babybear-w16" + extension)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	circuit, err := NewCircuit(read(".circuit"))
	if err != nil {
		t.Fatal(err)
	}
	r := CircuitRequest{Circuit: circuit, Statement: read(".statement"), Traces: read(".traces"), Tenant: "acme", Delivery: Attached}
	for needed, want := range map[int32]rppv1.JobState{
		1 + maxRevivals: rppv1.JobState_JOB_STATE_RELEASED,
		2 + maxRevivals: rppv1.JobState_JOB_STATE_FAILED,
	} {
		leader, mux := &forgetful{needed: needed, attended: make(chan struct{})}, http.NewServeMux()
		services := connect.NewServer()
		rppv1connect.RegisterJobServiceHandler(services, leader)
		connecthttp.Mount(mux, services, connecthttp.WithReadMaxBytes(0))
		server := httptest.NewUnstartedServer(mux)
		server.EnableHTTP2 = true
		server.StartTLS()
		defer server.Close()
		c := &Caller{Client: api.NewClient(api.ClientConfig{
			HTTP: server.Client(), Addresses: []string{strings.TrimPrefix(server.URL, "https://")}, Rand: jitter.New(rand.Reader), Queue: true,
		})}
		if _, err := c.SubmitCircuit(t.Context(), r); !fault.Is(err, fault.CodeField) {
			t.Errorf("a call that does not wait: %v", err)
		}
		job, err := c.NewCircuitJob(r)
		if err != nil {
			t.Fatal(err)
		}
		leader.id = job.ID()
		leader.full.Store(want == rppv1.JobState_JOB_STATE_RELEASED)
		if _, err := job.Submit(t.Context()); err != nil {
			t.Fatal(err)
		}
		var seen []rppv1.JobState
		end, err := job.Wait(t.Context(), func(j *rppv1.Job) error { seen = append(seen, j.State); return nil })
		seen = slices.DeleteFunc(seen, func(s rppv1.JobState) bool { return !api.Final(s) }) // A job without a stream is polled.
		if err != nil || end.State != want || !slices.Equal(seen, []rppv1.JobState{want}) || leader.submitted.Load() != 1+maxRevivals {
			t.Errorf("after %d submissions the job is %v (%v), and the caller saw %v; want %v", leader.submitted.Load(), end.GetState(), err, seen, want)
		}
	}
}
