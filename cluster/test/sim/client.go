package sim

import (
	"fmt"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/usercircuit/registered"
)

// request is a client's wish: a submit that is tried until it is answered, or given up.
type request struct {
	tenant, key  string
	spec         *spec
	neverGivesUp bool // never gives up: it was made after the faults
	tries        int
	answered     bool
	accepted     bool
	caller       *caller // of an attached job
}

const (
	clientTries   = 5
	clientTimeout = 6 * time.Second
	storeTimeout  = 2 * time.Second
)

// answer is what a submit comes to.
type answer struct {
	job  fsm.JobID
	err  error
	hint *voter
}

// submit tries once, at the voter that is thought to lead.
func (w *world) submit(r *request) {
	if r.answered {
		return
	}
	r.tries++
	v := w.hint
	if v == nil {
		v = w.voters[w.rng.IntN(len(w.voters))]
	}
	over := false
	again := func(pause time.Duration) {
		over = true
		if r.tries >= clientTries && !r.neverGivesUp {
			r.answered = true
			return
		}
		w.client.after(pause, func() { w.submit(r) })
	}
	w.net.send(w.client, v.node, func() {
		life := v.life
		v.submit(r.spec, r.tenant, r.key, func(a answer) {
			w.net.send(v.node, w.client, func() {
				if over || r.answered || v.life != life {
					return
				}
				over = true
				w.heard(r, a, again)
			})
		})
	})
	w.client.after(clientTimeout, func() {
		if !over && !r.answered {
			w.hint = nil
			again(w.upTo(time.Second))
		}
	})
}

// heard takes an answer in.
func (w *world) heard(r *request, a answer, again func(time.Duration)) {
	if a.err == nil {
		r.answered, r.accepted = true, true
		w.oracle.acknowledged(r, a.job)
		if c := r.caller; c != nil && !c.attending {
			c.attending = true
			w.attend(r)
		}
		return
	}
	f := fault.Of(a.err)
	if f.Code == fault.CodeNoCircuit {
		w.register(r.spec.circuit)
		again(500*time.Millisecond + w.upTo(time.Second))
		return
	}
	switch f.Kind {
	case fault.Unavailable:
		if f.Code == fault.CodeNoLeader {
			w.hint = a.hint
		}
		again(100*time.Millisecond + w.upTo(300*time.Millisecond))
	case fault.Exhausted, fault.NoSpace:
		again(min(max(f.RetryAfter, time.Second), 5*time.Second))
	default:
		if r.neverGivesUp && f.Code == fault.CodeFrozen {
			again(time.Second)
			return
		}
		r.answered = true
		if r.neverGivesUp {
			w.violate("a submit after the faults is refused: %v", a.err)
		}
	}
}

// submit takes a job through the steps of majority.Submit.
func (v *voter) submit(sp *spec, tenant, key string, reply func(answer)) {
	t := v.term
	if t == nil {
		reply(answer{err: fault.New(fault.CodeNoLeader, "this node does not lead"), hint: v.leader})
		return
	}
	c := &fsm.SubmitJob{Tenant: tenant, IdempotencyKey: key, Statement: sp.statement, Demand: sp.demand, Urgency: fsm.Urgency{WorkersMax: sp.workersMax}}
	s := majority.NewSubmit(len(v.w.voters))
	if c.Attached {
		s = majority.NewAttachedSubmit()
	}
	var do func(majority.Next)
	do = func(next majority.Next) {
		switch next {
		case majority.Admit:
			v.w.checkAdmissible(c)
			err := t.Admit(c, false)
			if err != nil {
				v.w.hit(seenRefusal)
			} else if v.w.seams.AckEarly {
				reply(answer{job: sp.id})
			}
			do(s.Admitted(err))
		case majority.Store:
			for _, o := range v.w.voters {
				call(v.node, o.node, storeTimeout, func(reply func(any, error)) {
					o.disk.put(sp.witness, v.w.seams.LaxStore, func(err error) { reply(nil, err) })
				}, func(_ any, err error) { do(s.Stored(err)) })
			}
		case majority.Propose:
			v.order(c, func(r fsm.Result, err error) { do(s.Proposed(&r, err)) })
		case majority.Forget:
			t.soon(func() { t.CancelReservation(sp.id) })
			do(majority.Answer)
		case majority.Answer:
			_, err := s.Outcome()
			reply(answer{job: sp.id, err: err})
		}
	}
	do(majority.Admit)
}

// checkAdmissible says that a real voter would pass the job of a user's circuit on to the leader.
func (w *world) checkAdmissible(c *fsm.SubmitJob) {
	if !c.IsRegistered() {
		return
	}
	mostBytes := uint64(registered.MaxWitnessBytes)
	if c.Attached {
		mostBytes = registered.MaxAttachedBytes
	}
	if c.Cells > registered.MaxCells || c.WitnessBytes > mostBytes {
		w.violate("a real cluster would refuse a job of %d cells and %d bytes", c.Cells, c.WitnessBytes)
	}
}

// order proposes a command for somebody who waits for what comes of it.
func (v *voter) order(c fsm.Command, done func(fsm.Result, error)) {
	*c.CommandHeader() = fsm.Header{NowMS: v.wall().UnixMilli(), Actor: "client"}
	if data, err := fsm.Encode(c); err != nil {
		done(fsm.Result{}, err)
	} else {
		v.commitOnce(data, done)
	}
}

// commitOnce makes one attempt, of which done hears once.
func (v *voter) commitOnce(data []byte, done func(fsm.Result, error)) {
	over := false
	finish := func(a applied, err error) {
		if err != nil {
			a.Err = fault.New(fault.CodeNoQuorum, "%w", err)
		}
		if !over {
			over = true
			done(a.Result, a.Err)
		}
	}
	v.propose(data, finish)
	v.after(leaderstate.ProposeTimeout, func() {
		if !over {
			v.w.hit(seenUncertain)
			finish(applied{}, errUncertain)
		}
	})
}

// cancel withdraws a request's subscription, at most a few times.
func (w *world) cancel(r *request, tries int) {
	v := w.leading()
	if v == nil {
		if tries > 0 {
			w.client.after(500*time.Millisecond, func() { w.cancel(r, tries-1) })
		}
		return
	}
	w.hit(seenCancel)
	w.net.send(w.client, v.node, func() {
		v.order(&fsm.CancelJob{Tenant: r.tenant, IdempotencyKey: r.key}, func(fsm.Result, error) {})
	})
}

// operate has an operator's command proposed, once.
func (w *world) operate(c fsm.Command) {
	if v := w.leading(); v != nil {
		v.order(c, func(fsm.Result, error) {})
	}
}

// key makes a client's idempotency key.
func key(n int) string { return fmt.Sprintf("key-%d", n) }
