package fsm

import (
	"slices"
	"time"

	"rpp-node/cluster/internal/base/wire"
)

// A client may retry an API call, for example after the leader has changed. So that the call takes effect only once,
// the state remembers an Outcome for each recent call that has an ID, which all attempts of the call share. The Call
// command (call.go) reads and updates these outcomes. An outcome expires outcomeLifetimeMS after its last update, and may
// be evicted earlier if there are maxOutcomes of them.

const (
	// MaxAnswerBytes bounds Answer.Message.
	MaxAnswerBytes = 16 << 10

	maxOutcomes       = 4096
	outcomeLifetimeMS = int64(time.Hour / time.Millisecond)
)

// Outcome records what the attempts of one call have done so far.
type Outcome struct {
	FirstLeader NodeID // the leader that proposed the call's first successful command
	Count       uint32 // the sum of Result.Count, the jobs quarantined and the VRF roots revoked by the call
	Done        bool   // the call is complete, so further attempts are not applied
	Subject     string // the subject of the call's audit record; set with Done
	Answer      Answer // set with Done

	id             Digest // Call.ID
	actor          string // the member that made the call
	atMS           int64  // when the outcome was last stored
	approvedAction Digest // the digest of the action whose approval (see DualControl) the call has used, or zero
}

// Answer is the encoded response of a call or, for a response above MaxAnswerBytes, a reference to it or one of its
// pieces. Known is false if the response was not known when the command was proposed. The leader then builds the
// response from the state.
type Answer struct {
	Known   bool
	Message []byte
}

func (a *Answer) serialize(w *wire.Coder) {
	w.Bool(&a.Known, "answer known")
	w.Bytes(&a.Message, MaxAnswerBytes, "answer")
}

func (o *Outcome) serialize(w *wire.Coder) {
	w.Fixed(o.id[:], "call")
	w.Text(&o.actor, maxActorBytes, "actor")
	w.Millis(&o.atMS, "at")
	w.Fixed(o.FirstLeader[:], "first leader")
	w.Fixed(o.approvedAction[:], "approved act")
	w.U32(&o.Count, "count")
	w.Bool(&o.Done, "done")
	w.Text(&o.Subject, maxSubjectBytes, "subject")
	o.Answer.serialize(w)
}

// Outcome returns the outcome of a recent call. A call with the zero ID has no outcome. The caller must not modify the
// answer.
func (s *State) Outcome(id Digest) (Outcome, bool) {
	if id == (Digest{}) {
		return Outcome{}, false
	}
	for _, o := range s.outcomes {
		if o.id == id && !s.isOutcomeExpired(o) {
			return *o, true
		}
	}
	return Outcome{}, false
}

func (s *State) isOutcomeExpired(o *Outcome) bool { return s.nowMS-o.atMS > outcomeLifetimeMS }

// storeOutcome stores o as the newest outcome, in place of any earlier outcome of the same call. It also deletes the
// expired outcomes. It does nothing for a call with the zero ID.
func (s *State) storeOutcome(o Outcome) {
	if o.id == (Digest{}) {
		return
	}
	o.atMS = s.nowMS
	s.outcomes = slices.DeleteFunc(s.outcomes, func(old *Outcome) bool { return old.id == o.id || s.isOutcomeExpired(old) })
	if len(s.outcomes) >= maxOutcomes {
		s.forgetOneOfBusiestActor()
	}
	s.outcomes = append(s.outcomes, &o)
}

// forgetOneOfBusiestActor evicts the oldest outcome of the actor that has the most outcomes, so that one busy client
// cannot displace the outcomes of the others.
func (s *State) forgetOneOfBusiestActor() {
	counts := map[string]int{}
	busiest := s.outcomes[0].actor
	for _, o := range s.outcomes {
		counts[o.actor]++
		if counts[o.actor] > counts[busiest] {
			busiest = o.actor
		}
	}
	oldest := slices.IndexFunc(s.outcomes, func(o *Outcome) bool { return o.actor == busiest })
	s.outcomes = slices.Delete(s.outcomes, oldest, oldest+1)
}
