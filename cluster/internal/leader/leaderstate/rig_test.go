package leaderstate

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/engine/capability"
	"rpp-node/scheduler"
)

var variant = fsm.VariantID{Family: "pruning", Variant: "v", Profile: "production", Hash: "poseidon2"}

// rig is a term with the real scheduler and state machine, and a clock that the test moves. The
// cluster has three voters, and the workers a, b and c.
type rig struct {
	hides bool // the scheduler takes every job for a hiding job
	*Term
	t          *testing.T
	state      *fsm.State
	index      uint64
	clock      time.Time
	voters     []fsm.NodeID
	config     scheduler.Config
	deaf       bool // the term does not hear of changes
	listsPlans bool // as in Config, from the next election on

	steps    []scheduler.Event // what the scheduler was told
	pending  []Effect          // what the test has not taken yet
	observed []string
}

func keyOf(name string) ed25519.PrivateKey {
	seed := blake3.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

func spkiOf(name string) []byte { return fsm.SPKI(keyOf(name).Public().(ed25519.PublicKey)) }

func idOf(name string) fsm.NodeID { return fsm.NodeIDOf(spkiOf(name)) }

func newRig(t *testing.T) *rig {
	r := &rig{t: t, state: fsm.New("c"), index: 1, clock: time.UnixMilli(1_700_000_000_000), config: scheduler.DefaultConfig()}
	r.config.HoldOff, r.config.Build = 0, "build"
	r.voters = []fsm.NodeID{idOf("v0"), idOf("v1"), idOf("v2")}
	fsm.SetVoters(r.state, 1, r.voters)
	for _, name := range []string{"v0", "v1", "v2"} {
		r.commit(&fsm.PutMember{NodeID: idOf(name), Name: name, Role: fsm.RoleVoter, PublicKey: spkiOf(name)})
	}
	for _, name := range []string{"a", "b", "c"} {
		r.enrol(name, name)
	}
	for _, m := range r.state.Members() {
		r.commit(&fsm.AnnounceVersion{NodeID: m.ID, CommandVersion: 2})
	}
	r.commit(&fsm.Finalise{Version: 2})
	r.commit(&fsm.PutKey{VariantID: variant, Build: "build"})
	r.elect()
	return r
}

// enrol makes a worker a member, with the identity that idOf gives to key.
func (r *rig) enrol(name, key string) {
	r.commit(&fsm.PutMember{NodeID: idOf(key), Name: name, Role: fsm.RoleWorker, PublicKey: spkiOf(key)})
}

// elect begins the next term.
func (r *rig) elect() {
	number := uint64(1)
	if r.Term != nil {
		number = r.number + 1
	}
	r.pending, r.steps = nil, nil
	r.Term = New(Config{
		Name: "v0", Now: func() time.Time { return r.clock }, Log: slog.New(slog.DiscardHandler), State: viewer{r},
		Voters: func() []fsm.NodeID { return r.voters }, Scheduler: r.config, Heartbeat: time.Second, Observer: observer{r},
		Seams: Seams{Scheduler: func(s *scheduler.Scheduler) Scheduler { return spy{s, r} }}, ListsPlans: r.listsPlans,
	}, number)
}

type viewer struct{ r *rig }

func (v viewer) View(read func(*fsm.State)) { read(v.r.state) }

type spy struct {
	*scheduler.Scheduler
	r *rig
}

func (s spy) Step(now time.Time, e scheduler.Event) []scheduler.Action {
	if accepted, ok := e.(scheduler.JobAccepted); ok && s.r.hides {
		accepted.Job.Hides = true
		e = accepted
	}
	s.r.steps = append(s.r.steps, e)
	return s.Scheduler.Step(now, e)
}

type observer struct{ r *rig }

func (o observer) note(words ...any) {
	o.r.observed = append(o.r.observed, string(bytes.TrimSpace(fmt.Appendln(nil, words...))))
}
func (o observer) Decided(list []scheduler.Decision, before, after scheduler.Counters) {
	for _, d := range list {
		o.note("decided", d.Kind)
	}
	for range after.Grants - before.Grants {
		o.note("counted a grant")
	}
}
func (o observer) Granted(class string, _ time.Duration)              { o.note("granted", class) }
func (o observer) Proved(string, time.Duration, int)                  { o.note("counted a proof") }
func (o observer) Failed(_ string, why scheduler.Outcome)             { o.note("counted", why) }
func (o observer) Refused(what string, _ *fsm.Job)                    { o.note("refused", what) }
func (o observer) Span(_ fsm.JobID, s Span, _ time.Time, _ ...string) { o.note("span", s) }

// wantObserved checks how often the observer was told something.
func (r *rig) wantObserved(what string, times int) {
	r.t.Helper()
	if n := len(slices.DeleteFunc(slices.Clone(r.observed), func(s string) bool { return s != what })); n != times {
		r.t.Errorf("%q was observed %d times, want %d: %q", what, n, times, r.observed)
	}
}

// apply executes a command, and tells the term what has changed.
func (r *rig) apply(c fsm.Command) error {
	*c.CommandHeader() = fsm.Header{NowMS: r.clock.UnixMilli(), Actor: "test"}
	r.index++
	result := fsm.Apply(r.state, r.index, c)
	if result.Err != nil {
		return result.Err
	}
	for _, e := range result.Events {
		if r.Term != nil && !r.deaf {
			r.StateChanged(e)
		}
	}
	return nil
}

func (r *rig) commit(c fsm.Command) {
	r.t.Helper()
	if err := r.apply(c); err != nil {
		r.t.Fatalf("%T: %v", c, err)
	}
}

// unheard commits without telling the term.
func (r *rig) unheard(c fsm.Command) {
	r.t.Helper()
	r.deaf = true
	r.commit(c)
	r.deaf = false
}

// submission is the command for the job of a name, which has a witness of its own.
func submission(tenant, name string) *fsm.SubmitJob {
	return &fsm.SubmitJob{
		Tenant: tenant, IdempotencyKey: name, Demand: fsm.Demand{Cells: 1000, MemoryBytes: 1},
		Statement: fsm.Statement{Spec: []byte(name), VariantID: variant, WitnessDigest: blake3.Sum256([]byte(name)), WitnessBytes: 1},
	}
}

func (r *rig) submit(name string) fsm.JobID {
	r.t.Helper()
	r.commit(submission("t", name))
	return fsm.JobIDOf([]byte(name))
}

func cancellation(name string) *fsm.CancelJob {
	return &fsm.CancelJob{Tenant: "t", IdempotencyKey: name}
}

func (r *rig) wait(d time.Duration) {
	r.clock = r.clock.Add(d)
	r.Tick()
}

// take removes the pending effects of one type that match, and returns them.
func take[E Effect](r *rig, match ...func(E) bool) (list []E) {
	more, _ := r.Effects()
	r.pending = slices.DeleteFunc(append(r.pending, more...), func(x Effect) bool {
		e, ok := x.(E)
		if ok = ok && (match == nil || match[0](e)); ok {
			list = append(list, e)
		}
		return ok
	})
	return list
}

// told removes the events of one type that the scheduler got, and returns them.
func told[E scheduler.Event](r *rig) (list []E) {
	r.steps = slices.DeleteFunc(r.steps, func(x scheduler.Event) bool {
		e, ok := x.(E)
		if ok {
			list = append(list, e)
		}
		return ok
	})
	return list
}

// sent takes the messages of one kind to a worker.
func sent[M any](r *rig, s *Session, kind func(*internalv1.LeaderMessage) *M) (list []*M) {
	for _, e := range take(r, func(e Send) bool { return e.To == s && kind(e.Message) != nil }) {
		list = append(list, kind(e.Message))
	}
	return list
}

var (
	grants   = (*internalv1.LeaderMessage).GetGrant
	welcomes = (*internalv1.LeaderMessage).GetWelcome
	takens   = (*internalv1.LeaderMessage).GetTaken
	revokes  = (*internalv1.LeaderMessage).GetRevoke
	renewals = (*internalv1.LeaderMessage).GetRenewal
)

// proposal takes the only proposal of a type.
func proposal[C fsm.Command](r *rig) (C, Propose) {
	r.t.Helper()
	p := one(r.t, take(r, func(p Propose) bool { _, ok := p.Command.(C); return ok }))
	return p.Command.(C), p
}

func one[T any](t *testing.T, list []T) T {
	t.Helper()
	if len(list) != 1 {
		t.Fatalf("%d of %T, want one: %v", len(list), list, list)
	}
	return list[0]
}

func none[T any](t *testing.T, list []T) {
	t.Helper()
	if len(list) != 0 {
		t.Errorf("%d of %T, want none: %v", len(list), list, list)
	}
}

func wantCode(t *testing.T, what string, err error, code fault.Code) {
	t.Helper()
	if !fault.Is(err, code) {
		t.Errorf("%s: %v, want %s", what, err, code)
	}
}

// hello offers one device.
func hello(name string, resident ...*internalv1.Resident) *internalv1.Hello {
	return &internalv1.Hello{Build: "build", CommandVersion: fsm.PeerVersionMin, Shares: true, FreesWitness: true, Devices: []*internalv1.DeviceOffer{{Name: name + "/0", Threads: 1, Supports: uint64(capability.CPU)}}, Resident: resident}
}

func helloMessage(h *internalv1.Hello) *internalv1.WorkerMessage {
	return &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Hello{Hello: h}}
}

func (r *rig) open(name, key string, h *internalv1.Hello) *Session {
	r.t.Helper()
	s, err := NewSession(idOf(key), name, helloMessage(h))
	if err != nil {
		r.t.Fatal(err)
	}
	r.Join(s)
	return s
}

func (r *rig) join(name string, resident ...*internalv1.Resident) *Session {
	r.t.Helper()
	return r.open(name, name, hello(name, resident...))
}

func (r *rig) granted(s *Session) *internalv1.Grant {
	r.t.Helper()
	return one(r.t, sent(r, s, grants))
}

// running is a rig in which worker a holds the job "job".
func running(t *testing.T) (*rig, *Session, *internalv1.Grant) {
	r := newRig(t)
	a := r.join("a")
	one(t, sent(r, a, welcomes))
	r.submit("job")
	return r, a, r.granted(a)
}

// resident announces a grant as started.
func resident(g *internalv1.Grant) *internalv1.Resident {
	return &internalv1.Resident{Job: g.Job, Fence: g.Fence, Device: g.Device, Epoch: g.Epoch, Started: true}
}

// kept lists the renewed fences of a session's welcome.
func (r *rig) kept(s *Session) (list []*internalv1.Fence) {
	r.t.Helper()
	for _, d := range one(r.t, sent(r, s, welcomes)).Directives {
		if d.Order == internalv1.Order_ORDER_KEEP_COMPUTING {
			list = append(list, d.Renewed)
		}
	}
	return list
}

func (r *rig) say(s *Session, raw *internalv1.WorkerMessage) {
	r.t.Helper()
	m, err := s.Parse(raw)
	if err != nil {
		r.t.Fatal(err)
	}
	r.Receive(s, m)
}

func reportMessage(p *internalv1.PartReport) *internalv1.WorkerMessage {
	return &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Report{Report: p}}
}

func heartbeatMessage(h *internalv1.Heartbeat) *internalv1.WorkerMessage {
	return &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Heartbeat{Heartbeat: h}}
}

func droppedMessage(f *internalv1.Fence, started bool) *internalv1.WorkerMessage {
	return &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Dropped{Dropped: &internalv1.Dropped{Fence: f, Started: started}}}
}

func ending(g *internalv1.Grant, o internalv1.Outcome) *internalv1.PartReport {
	return &internalv1.PartReport{Job: g.Job, Fence: g.Fence, Device: g.Device, Epoch: g.Epoch, Outcome: o}
}

func proof(g *internalv1.Grant, file string) *internalv1.PartReport {
	p, digest := ending(g, internalv1.Outcome_OUTCOME_PROVED), blake3.Sum256([]byte(file))
	p.ProofFile, p.ProofDigest = []byte(file), digest[:]
	return p
}

func (r *rig) hand(s *Session, p *internalv1.PartReport) {
	r.t.Helper()
	r.say(s, reportMessage(p))
}

// sign answers a question with its voter's receipt.
func (r *rig) sign(q RequestReceipt) {
	name := fmt.Sprint("v", slices.IndexFunc([]string{"v0", "v1", "v2"}, func(name string) bool { return idOf(name) == q.Voter }))
	r.ReceiptAnswered(q, fsm.SignReceipt(keyOf(name), q.Voter, majority.Claim("c", r.replicatedJob(q.Request.Job), q.Request.Digest, "build")), nil)
}

// release has a proof reported, signed and released.
func (r *rig) release(s *Session, g *internalv1.Grant) {
	r.t.Helper()
	r.releaseReport(s, proof(g, "proof"))
}

func (r *rig) releaseReport(s *Session, report *internalv1.PartReport) {
	r.t.Helper()
	r.hand(s, report)
	for _, q := range take[RequestReceipt](r) {
		r.sign(q)
	}
	c, p := proposal[*fsm.ReleaseJob](r)
	r.commit(c)
	r.ProposeDone(p, nil)
}

func (r *rig) reads(worker string, g *internalv1.Grant) bool {
	return r.AuthorizeWitnessRead(worker, fsm.JobID(g.Job), fenceOf(g.Fence)) == nil
}

// spans lists the spans of one kind in the timeline of a grant's job.
func (r *rig) spans(g *internalv1.Grant, kind string) []*rppv1.Span {
	return slices.DeleteFunc(r.Timeline(fsm.JobID(g.Job)).Spans, func(s *rppv1.Span) bool { return s.Kind != kind })
}

// wantState checks where the scheduler has a job; zero if it must not know the job.
func (r *rig) wantState(name string, want scheduler.JobState) {
	r.t.Helper()
	if v, _ := r.Job(fsm.JobIDOf([]byte(name))); v.State != want {
		r.t.Errorf("job %q is in state %d, want %d: %s", name, v.State, want, v.Decision)
	}
}
