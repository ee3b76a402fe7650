package fsm

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// QuarantineWitness forbids all tenants to prove a witness, the private input of a proof. Live jobs with that witness
// end as Quarantined, and new jobs with it are refused. A live aggregation, which combines several proofs into one,
// fails if one of its inputs, other than a history's head, is known to derive from the witness. If Lift is set, the
// command removes the quarantine instead.
type QuarantineWitness struct {
	Header
	Witness Digest
	Reason  string
	Lift    bool
}

func (*QuarantineWitness) kind() kind { return kindQuarantineWitness }

func (c *QuarantineWitness) serialize(w *wire.Coder) {
	w.Fixed(c.Witness[:], "witness")
	w.Text(&c.Reason, maxReasonBytes, "reason")
	w.Bool(&c.Lift, "lift")
}

func witnessKey(d Digest) quarantineKey { return quarantineKey{QuarantinedWitness, d.String(), ""} }

func (c *QuarantineWitness) apply(t *transition) *fault.Error {
	key := witnessKey(c.Witness)
	if c.Lift {
		if t.quarantine[key] == nil {
			return fault.New(fault.CodeNoEntry, "witness %s is not quarantined", c.Witness)
		}
		delete(t.quarantine, key)
		t.emit(Event{Kind: QuarantineChanged})
		return nil
	}
	if err := t.addQuarantine(&Quarantine{Kind: QuarantinedWitness, Subject: key.subject, Reason: c.Reason}); err != nil {
		return err
	}
	for _, j := range t.liveRecords() {
		// A node of an aggregation is proved from its children's proofs, and has no witness of its own.
		if j.WitnessDigest == c.Witness && !(t.isAggregate(j.VariantID) && j.IsNode()) {
			t.withdrawSubscriptions(j, WithdrawnByQuarantine, c.Reason, func(Subscription) bool { return true })
		}
	}
	t.failQuarantinedAggregations()
	return nil
}

// CheckJobRunnable returns an error if no device may prove the job and no proof of it may be released. That is the case
// if its witness is quarantined, or if an operator has frozen its family of circuits or, for an aggregate, the family
// of a proof that it contains.
func (s *State) CheckJobRunnable(j *Job) *fault.Error {
	if err := s.checkNotFrozen(j.Family); err != nil {
		return err
	}
	if len(j.Families) > 0 { // The job is an aggregate. If it is a node of an aggregation, it has no witness to check.
		if err := s.checkLeavesNotFrozen(j.Families); err != nil || j.IsNode() {
			return err
		}
	}
	return s.checkWitnessNotQuarantined(j.WitnessDigest)
}

func (s *State) checkWitnessNotQuarantined(witness Digest) *fault.Error {
	if len(s.quarantine) == 0 {
		return nil
	}
	if q := s.quarantine[witnessKey(witness)]; q != nil {
		return fault.New(fault.CodeQuarantined, "witness %s: %s", witness, q.Reason)
	}
	return nil
}

// serializeWitness writes or reads the quarantine entry of a witness. Log version 1 has no such entries, so a snapshot
// lists them separately, without their Kind.
func (q *Quarantine) serializeWitness(w *wire.Coder) {
	if w.Reading() { // A snapshot that is being written shares the entry with the live state, so it must not change it.
		q.Kind = QuarantinedWitness
	}
	w.Text(&q.Subject, maxDeviceBytes, "witness")
	w.Text(&q.Reason, maxReasonBytes, "reason")
	w.Text(&q.By, maxActorBytes, "by")
	w.Millis(&q.AtMS, "at")
	w.U64(&q.Index, "index")
}
