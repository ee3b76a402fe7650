package node

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/redact"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// pausingDevice is a stand-in that can pause its task. It is so slow that the scheduler splits a job of a family.
type pausingDevice struct{ standIn }

func (d pausingDevice) Info() worker.Info {
	return worker.Info{Name: d.name, Kind: "cpu", Threads: 1, MemoryBytes: 16 << 30, CanPause: true}
}

func (pausingDevice) Calibrate(context.Context, string) (float64, error) { return 2e4, nil }

// isolation is a cluster of two tenants, whose jobs run until they crash or are cancelled.
type isolation struct {
	*world
	ctx      context.Context
	dice     *rand.Rand
	users    []*tenantUser
	stranger *tenantUser // has no identity
	watchers sync.WaitGroup
	crashes  chan string // makes a task that has paused another task crash, with this reason
}

func startIsolation(t *testing.T, seed uint64) *isolation {
	ctx, w := start(t, 3, 0, func(c *config.Config) { c.Limits.SplitCells = 1 })
	s := &isolation{world: w, ctx: ctx, dice: rand.New(rand.NewPCG(seed, 0)), crashes: make(chan string, 1)}
	s.stranger = &tenantUser{w: w, name: "a caller without an identity", read: map[string][]byte{}}
	w.setRule(s.runTask)
	for _, name := range []string{"worker-1", "worker-2"} {
		w.device = pausingDevice{standIn{w, name + "/0"}}
		w.add(name)
		poll.True(t, "the worker has a session", func() bool { return w.leader().Connected(ctx, name) })
	}
	_, err := w.op.Circuits.Configure(ctx, &rppv1.ConfigureCircuitsRequest{Settings: &rppv1.CircuitSettings{Enabled: true}})
	check(t, err)
	s.users = []*tenantUser{s.newUser("aardvark", "07-uni-babybear-poseidon2"), s.newUser("zeppelin", "07-uni-babybear-w16")}
	return s
}

func (s *isolation) runTask(ctx context.Context, _ string, task *worker.Task) (*worker.Result, error) {
	var crashes <-chan string
	if task.Preempts {
		crashes = s.crashes
	}
	for step := uint64(1); ; step++ {
		if task.Progress != nil {
			task.Progress(device.Progress{StepCount: step})
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case reason := <-crashes:
			return nil, &device.Error{Outcome: device.Crashed, Code: fault.CodeInternal, Reason: reason}
		case <-time.After(time.Second):
		}
	}
}

func (s *isolation) file(u *tenantUser, extension string) []byte {
	b, err := os.ReadFile(u.files + extension)
	check(s.t, err)
	return b
}

func (s *isolation) newUser(name, circuit string) *tenantUser {
	u := &tenantUser{Caller: s.validator(name), w: s.world, name: name, files: "../../prover/definition/testdata/" + circuit, read: map[string][]byte{}}
	resp, err := u.Circuits.Register(s.ctx, &rppv1.RegisterCircuitRequest{Name: name + "-circuit", Body: s.file(u, ".circuit")})
	check(s.t, err)
	u.circuit = resp.Circuit.Fingerprint
	u.secrets = append(u.secrets, []byte(name)) // Its keys and its circuit's name begin with it.
	u.addID(u.circuit)
	u.addID(u.Identity.ID[:])
	return u
}

func (s *isolation) submit(u *tenantUser, req *rppv1.SubmitRequest) []byte {
	req.IdempotencyKey = fmt.Sprintf("%s-key-%d", u.name, len(u.jobs))
	resp, err := u.Jobs.Submit(s.ctx, req)
	check(s.t, err)
	u.keepMessage(identity.JobSubmit, resp, nil)
	job := resp.Job
	u.jobs = append(u.jobs, job.Id)
	u.addID(job.Id)
	u.addID(job.Spec.WitnessDigest)
	s.watchers.Go(func() { u.follow(s.ctx, job.Id) })
	return job.Id
}

func (s *isolation) submitCircuit(u *tenantUser) []byte {
	return s.submit(u, &rppv1.SubmitRequest{CircuitFingerprint: u.circuit, Statement: s.file(u, ".statement"), Traces: s.file(u, ".traces")})
}

// look lets both tenants read everything at the leader, and at a follower that the seed chooses. The stranger reads
// the status port of every node.
func (s *isolation) look(destroy bool) {
	leader := s.leader().Name()
	followers := slices.DeleteFunc(slices.Clone(s.names), func(name string) bool {
		return name == leader || kindOf(name) != "voter" || s.node(name) == nil
	})
	for _, u := range s.users {
		u.readAll(s.ctx, followers[s.dice.IntN(len(followers))], destroy)
		u.readAll(s.ctx, leader, destroy)
	}
	s.readStatusPorts()
}

// hasSpan reports whether an operator finds a span in a job's timeline.
func (s *isolation) hasSpan(job []byte, matches func(*rppv1.Span) bool) bool {
	resp, err := s.op.Jobs.Get(s.ctx, &rppv1.GetRequest{Id: job, Timeline: true})
	return err == nil && slices.ContainsFunc(resp.Timeline.GetSpans(), matches)
}

func (s *isolation) awaitSpan(what string, job []byte, matches func(*rppv1.Span) bool) {
	s.t.Helper()
	poll.True(s.t, what, func() bool { return s.hasSpan(job, matches) })
}

// wantPause does not end the test, so that a failure also lists what the tenants have read.
func (s *isolation) wantPause(job []byte, outcome string) {
	s.t.Helper()
	matches := func(span *rppv1.Span) bool {
		return span.Kind == "pause" && span.Outcome == outcome && span.DurationUs > 0
	}
	if !poll.Holds(3*time.Second, func() bool { return s.hasSpan(job, matches) }) {
		s.t.Errorf("the timeline has no pause with the outcome %q", outcome)
	}
}

// wantDecisionAtEveryNode checks that an operator also reads a decision at the nodes that ask the leader for it.
func (s *isolation) wantDecisionAtEveryNode(reason string) {
	s.t.Helper()
	for _, name := range s.names {
		status, err := s.node(name).ClusterStatus(s.ctx)
		check(s.t, err)
		decisions := redact.Message(redact.Reader{All: true}, status).Decisions
		if !slices.ContainsFunc(decisions, func(d *rppv1.Decision) bool { return strings.HasSuffix(d.Reason, reason) }) {
			s.t.Errorf("%s does not have the decision %q", name, reason)
		}
	}
}

func (s *isolation) cancelAll() {
	for _, u := range s.users {
		_, err := u.Tenants.CancelJobs(s.ctx, &rppv1.CancelTenantJobsRequest{})
		check(s.t, err)
	}
	s.watchers.Wait()
}

// pauseSplit lets a small job of the preemptor pause a split of the host, and kills the leader during the pause. It ends
// the test unless an operator sees each event, with the IDs and names that a tenant must not see.
func (s *isolation) pauseSplit(host, preemptor *tenantUser) {
	split := s.submit(host, &rppv1.SubmitRequest{Family: "pruning", Witness: s.witness()})
	s.awaitSpan("the job is split", split, func(span *rppv1.Span) bool { return span.Name == "help" })
	time.Sleep(2*time.Second + time.Duration(s.dice.IntN(2000))*time.Millisecond)

	small := s.submitCircuit(preemptor)
	paused := fmt.Sprintf("job %x is paused for this job", split[:6])
	s.awaitSpan("the small job pauses the split", small, func(span *rppv1.Span) bool { return strings.HasSuffix(span.Reason, paused) })
	first := s.leader()
	s.wantDecisionAtEveryNode(paused)
	first.telemetry.CountRefusal(s.ctx, fault.New(fault.CodeCorrupt, "circuit %x of tenant %s is damaged", host.circuit, host.name))
	poll.True(s.t, "the status quotes a refusal", func() bool { return strings.Contains(fmt.Sprint(s.status().Findings), host.name) })
	s.look(false)

	term := s.status().Term
	s.kill(first.Name())
	poll.True(s.t, "an election", func() bool { return s.status().Term > term })
	s.awaitSpan("the new leader knows the split", split, func(span *rppv1.Span) bool { return span.Name == "conduct" })
	s.wantPause(split, "")
	s.look(false)

	crash := fmt.Sprintf("a buffer of job %x is damaged", split)
	s.crashes <- crash
	s.awaitSpan("the device reports its crash", small, func(span *rppv1.Span) bool { return strings.HasSuffix(span.Outcome, crash) })
	s.wantPause(split, "ended")
	s.submitCircuit(host)
	time.Sleep(time.Duration(s.dice.IntN(3000)) * time.Millisecond)
	s.look(false)
}

func TestTenantReadsNothingOfAnotherTenant(t *testing.T) {
	for seed := range uint64(2) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := startIsolation(t, seed)
				host, preemptor := s.users[seed%2], s.users[1-seed%2]
				s.pauseSplit(host, preemptor)
				s.cancelAll()
				s.look(false) // The timelines now come from the disk.
				s.look(true)
				s.checkStranger()
				checkReadings(t, host, preemptor, "split over 2 devices", "paused for another job")
				checkReadings(t, preemptor, host, "user circuit: another job is paused for this job", "a buffer of another job is damaged")
			})
		})
	}
}

// checkReadings checks that a user has called every route, and has read the wanted texts but no secret of the other user.
func checkReadings(t *testing.T, u, other *tenantUser, wanted ...string) {
	for _, secret := range other.secrets {
		for _, excerpt := range u.find(secret) {
			t.Errorf("%s has read %q of %s in %s", u.name, secret, other.name, excerpt)
		}
	}
	for _, route := range tenantRoutes() {
		if len(u.read[string(route)]) == 0 {
			t.Errorf("%s has not called %s", u.name, route)
		}
	}
	for _, text := range append(wanted, u.name+"-key-0", u.name+"-circuit", "submissions were recently refused") {
		if len(u.find([]byte(text))) == 0 {
			t.Errorf("%s has never read %q", u.name, text)
		}
	}
}
