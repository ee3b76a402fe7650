package fsm

import (
	"cmp"
	"slices"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

// Incident is what an operator has contained: a family that releases nothing until the
// incident is lifted, and the proofs of it that are in doubt.
type Incident struct {
	ID      string
	Family  string
	SinceMS int64 // proofs released from then on are in doubt
	Reason  string
	By      string
	AtMS    int64
	Index   uint64

	RecheckResult // the latest

	LiftedBy string
	LiftedMS int64 // 0 while it lasts
}

// RecheckResult is what became of verifying the proofs in doubt again.
type RecheckResult struct {
	CheckedMS int64  // 0 before the first
	Proofs    uint32 // that were verified again
	Unchecked uint32 // that no voter could judge
	Suspects  []JobID
}

func compareIncidents(a, b *Incident) int { return cmp.Compare(a.ID, b.ID) }

func (i *Incident) clone() *Incident {
	next := *i
	next.Suspects = slices.Clone(i.Suspects)
	return &next
}

func (i *Incident) serialize(w *wire.Coder) {
	w.Text(&i.ID, maxNameBytes, "incident")
	w.Text(&i.Family, maxNameBytes, "family")
	w.Millis(&i.SinceMS, "since")
	w.Text(&i.Reason, maxReasonBytes, "reason")
	w.Text(&i.By, maxActorBytes, "by")
	w.Millis(&i.AtMS, "at")
	w.U64(&i.Index, "index")
	w.Millis(&i.CheckedMS, "checked")
	i.RecheckResult.serialize(w)
	w.Text(&i.LiftedBy, maxActorBytes, "lifted by")
	w.Millis(&i.LiftedMS, "lifted")
}

func (c *RecheckResult) serialize(w *wire.Coder) {
	w.U32(&c.Proofs, "proofs")
	w.U32(&c.Unchecked, "unchecked")
	wire.List(w, &c.Suspects, MaxSuspects, "suspects", func(id *JobID) { w.Fixed(id[:], "suspect") })
}

// Contain opens an incident and freezes its family. The same incident again reaches back
// as far as the earlier of both says.
type Contain struct {
	Header
	ID      string
	Family  string
	SinceMS int64
	Reason  string
}

func (*Contain) kind() kind { return kindContain }

func (c *Contain) serialize(w *wire.Coder) {
	w.Text(&c.ID, maxNameBytes, "incident")
	w.Text(&c.Family, maxNameBytes, "family")
	w.Millis(&c.SinceMS, "since")
	w.Text(&c.Reason, maxReasonBytes, "reason")
}

func (c *Contain) apply(t *transition) *fault.Error {
	old := t.incidents[c.ID]
	switch {
	case c.ID == "":
		return fault.New(fault.CodeField, "incident: must not be empty")
	case old != nil && old.Family != c.Family:
		return fault.New(fault.CodeField, "incident %s already exists for family %s: choose another name", c.ID, old.Family)
	case old != nil && old.LiftedMS != 0:
		return fault.New(fault.CodeField, "incident %s has already been lifted: choose another name", c.ID)
	case old == nil:
		hasCapacity := t.evictIncidentIfFull()
		if !hasCapacity {
			return fault.New(fault.CodeTooBig, "the limit of %d incidents is reached: lift an incident", maxIncidents)
		}
	}
	freeze := FreezeFamily{Family: c.Family, Reason: incidentReasonPrefix + c.ID}
	if err := freeze.apply(t); err != nil {
		return err
	}
	next := &Incident{ID: c.ID, Family: c.Family, SinceMS: c.SinceMS, Reason: c.Reason, By: t.actor, AtMS: t.nowMS, Index: t.applied}
	if old != nil {
		if c.SinceMS >= old.SinceMS {
			return nil
		}
		next = old.clone()
		next.SinceMS = c.SinceMS
	}
	t.setIncident(next)
	return nil
}

// evictIncidentIfFull forgets the oldest incident that is over, if there are too many.
func (t *transition) evictIncidentIfFull() bool {
	if len(t.incidents) < maxIncidents {
		return true
	}
	var oldest *Incident
	for _, i := range t.incidents { // any order: an index has one incident
		if i.LiftedMS != 0 && (oldest == nil || i.Index < oldest.Index) {
			oldest = i
		}
	}
	if oldest != nil {
		delete(t.incidents, oldest.ID)
	}
	return oldest != nil
}

func (t *transition) setIncident(i *Incident) {
	t.incidents[i.ID] = i
	t.emit(Event{Kind: IncidentsChanged})
}

// RecordCheck keeps what verifying the proofs in doubt again has shown.
type RecordCheck struct {
	Header
	ID string
	RecheckResult
}

func (*RecordCheck) kind() kind { return kindRecordCheck }

func (c *RecordCheck) serialize(w *wire.Coder) {
	w.Text(&c.ID, maxNameBytes, "incident")
	c.RecheckResult.serialize(w)
}

func (c *RecordCheck) apply(t *transition) *fault.Error {
	old := t.incidents[c.ID]
	if old == nil {
		return fault.New(fault.CodeNoEntry, "incident %q does not exist", c.ID)
	}
	sameResult := old.Proofs == c.Proofs && old.Unchecked == c.Unchecked && slices.Equal(old.Suspects, c.Suspects)
	if old.CheckedMS != 0 && sameResult {
		return nil
	}
	next := old.clone()
	next.RecheckResult = c.RecheckResult
	next.Suspects = slices.Clone(c.Suspects)
	next.CheckedMS = max(1, t.nowMS)
	t.setIncident(next)
	return nil
}

// incidentReasonPrefix begins the reason of a family that an incident has frozen.
const incidentReasonPrefix = "incident "

// LiftIncident ends an incident. Its family is taken up again unless another holds it.
type LiftIncident struct {
	Header
	ID string
}

func (*LiftIncident) kind() kind { return kindLiftIncident }

func (c *LiftIncident) serialize(w *wire.Coder) { w.Text(&c.ID, maxNameBytes, "incident") }

func (c *LiftIncident) apply(t *transition) *fault.Error {
	old := t.incidents[c.ID]
	if old == nil {
		return fault.New(fault.CodeNoEntry, "incident %q does not exist", c.ID)
	}
	if old.LiftedMS != 0 {
		return nil
	}
	next := old.clone()
	next.LiftedBy, next.LiftedMS = t.actor, max(1, t.nowMS)
	t.setIncident(next)
	for _, i := range t.incidents { // any order: one is enough
		if i.Family == next.Family && i.LiftedMS == 0 {
			return nil
		}
	}
	if f := t.families[next.Family]; f == nil || !strings.HasPrefix(f.Reason, incidentReasonPrefix) {
		return nil // somebody has frozen it without an incident, and has not taken that back
	}
	return (&UnfreezeFamily{Family: next.Family}).apply(t)
}

// Incidents lists all that are remembered, by name.
func (s *State) Incidents() []*Incident {
	return sortedCopies(s.incidents, (*Incident).clone, compareIncidents)
}

// Incident is the one of that name.
func (s *State) Incident(id string) (*Incident, bool) {
	if i := s.incidents[id]; i != nil {
		return i.clone(), true
	}
	return nil, false
}
