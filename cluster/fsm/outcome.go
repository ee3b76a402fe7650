package fsm

import (
	"slices"
	"time"

	"rpp-node/cluster/internal/wire"
)

const (
	// MaxAnswerBytes bounds the stored answer of a call.
	MaxAnswerBytes = 16 << 10

	maxOutcomes       = 4096
	outcomeLifetimeMS = int64(time.Hour / time.Millisecond)
)

// Outcome is what the attempts of one call have done so far.
type Outcome struct {
	FirstLeader NodeID // proposed the call's first command
	Count       uint32 // of the jobs that the call has ended or deleted, or of the VRF roots that it has revoked
	Done        bool
	Subject     string // of the audit record of a call that is done
	Answer      Answer

	id             Digest
	actor          string
	atMS           int64
	approvedAction Digest // the call has used an approval of this act
}

// Answer is the encoded response of a call. If it is not known in advance, the leader builds it from the state.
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

// Outcome returns the outcome of a recent call. The caller must not modify its answer.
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

// storeOutcome stores an outcome as the newest outcome.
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

// forgetOneOfBusiestActor makes room in a way that does not let one caller displace the outcomes of the others.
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
