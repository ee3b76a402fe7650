package sim

import (
	"log/slog"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// term runs a leaderstate.Term in model time.
type term struct {
	*leaderstate.Term
	w        *world
	v        *voter
	number   uint64
	ended    bool
	sessions []*session
	timer    timer
	joined   map[scheduler.WorkerID]*worker // who has had the newest session under each name
	unheard  int                            // changes of the state that are on their way to the core
}

// receiptTimeout is how long a voter may take to answer.
const receiptTimeout = 3 * time.Second

// newTerm begins one when the voter's state holds everything that was committed before.
func newTerm(v *voter, number uint64) *term {
	w := v.w
	t := &term{w: w, v: v, number: number, joined: map[scheduler.WorkerID]*worker{}}
	w.tracef("%s begins term %d", v.name, number)
	heartbeat, _ := w.pace()
	t.Term = leaderstate.New(leaderstate.Config{
		Name: v.name, Now: v.wall, Log: silent, State: v, Voters: func() []fsm.NodeID { return w.voterIDs },
		Scheduler: w.config, Heartbeat: heartbeat, AggregateSet: aggregateSet,
		Seams: leaderstate.Seams{Gather: w.seams.Gather, Scheduler: func(s *scheduler.Scheduler) leaderstate.Scheduler { return w.oracle.began(t, w.seams.scheduler(s)) }},
	}, number)
	t.soon(t.Tick)
	return t
}

var silent = slog.New(slog.DiscardHandler)

// end is the term's: sessions break, answers that come later find nobody.
func (t *term) end() {
	t.ended = true
	for _, s := range t.sessions {
		s.stream.reset()
	}
}

// input gives the core something, and does what it says.
func (t *term) input(give func()) {
	if t.ended {
		return
	}
	give()
	effects, tick := t.Effects()
	for _, e := range effects {
		t.perform(e)
	}
	t.timer.within(t.v.node, tick, func() { t.input(t.Tick) })
}

// soon is input for who may be called while effects are performed.
func (t *term) soon(give func()) { t.v.after(0, func() { t.input(give) }) }

func (t *term) perform(e leaderstate.Effect) {
	switch e := e.(type) {
	case leaderstate.Send:
		t.session(e.To).post(e)
	case leaderstate.CloseSession:
		t.session(e.Session).stream.reset()
	case leaderstate.RequestReceipt:
		t.question(e)
	case leaderstate.Propose:
		t.w.oracle.proposed(t, e)
		t.v.after(e.Delay, func() { t.propose(e) })
	case leaderstate.RunAudit:
		t.w.oracle.checkAudit(e.Job.ID)
		t.v.after(t.w.between(time.Second, 3*time.Second), func() {
			t.w.oracle.referring = true
			t.input(func() { t.AuditDone(e, journal(e.Group, true), nil) })
			t.w.oracle.referring = false
		})
	case leaderstate.PlanAggregation:
		t.v.after(t.w.upTo(200*time.Millisecond), func() { t.input(func() { t.AggregationPlanned(e, t.w.planTree(e.Layout), nil) }) })
	case leaderstate.RunReference:
		t.reference(e)
	}
}

func (t *term) propose(p leaderstate.Propose) {
	if t.ended {
		return
	}
	t.v.commitOnce(p.Data, func(_ fsm.Result, err error) {
		if w := t.w; w.swarm.unanswered > 0 && w.now < w.swarm.healAt && w.chance(w.swarm.unanswered) {
			w.hit(faultUnanswered)
			err = errUncertain
		}
		t.soon(func() { t.ProposeDone(p, err) })
	})
}

func (t *term) question(q leaderstate.RequestReceipt) {
	o := t.w.voterNamed(q.Voter)
	call(t.v.node, o.node, receiptTimeout, func(reply func(fsm.Receipt, error)) { o.receipt(q.Request, reply) }, func(r fsm.Receipt, err error) {
		t.input(func() { t.ReceiptAnswered(q, r, err) })
	})
}

// reference has a voter's portable kernels prove the job: slow, and right.
func (t *term) reference(r leaderstate.RunReference) {
	t.w.hit(seenReference)
	var err error
	if t.w.spec(r.Job.ID).kind == invalid {
		err = leaderstate.ErrInvalidWitness
	}
	t.v.after(t.w.between(time.Second, 3*time.Second), func() {
		t.input(func() { t.ReferenceDone(r, blake3.Sum256(proofOf(r.Job.ID)), err) })
	})
}

// notify is the machine's subscription: the term hears of changes a moment later.
func (t *term) notify(events []fsm.Event) {
	t.unheard++
	t.v.after(50*time.Microsecond, func() {
		for _, e := range events {
			if t.w.seams.Event == nil || t.w.seams.Event(e) {
				t.input(func() { t.StateChanged(e) })
			}
		}
		t.unheard--
	})
}
