package fsm

import (
	"cmp"
	"slices"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// An operator opens an incident when the proofs of a circuit family can no longer be trusted. Contain opens the
// incident and freezes the family, so that the cluster accepts no job of the family and releases none of its proofs to
// tenants. The voters can then verify the affected proofs again (a recheck), and RecordCheck stores the result.
// LiftIncident ends the incident.

// Incident is the record of an incident. The incident is open while LiftedMS is 0. A lifted incident cannot be
// reopened, and its record is kept until a new incident needs the space.
type Incident struct {
	ID      string // the name that the operator chose
	Family  string
	SinceMS int64 // the incident affects the family's proofs that were released at or after this time
	Reason  string
	By      string // the actor that opened the incident
	AtMS    int64  // when the incident was opened
	Index   uint64 // the log index of the command that opened the incident

	RecheckResult // of the latest recheck

	LiftedBy string
	LiftedMS int64 // 0 while the incident is open
}

// RecheckResult is the result of verifying the affected proofs again.
type RecheckResult struct {
	CheckedMS int64   // when the result was recorded; 0 before the first recheck
	Proofs    uint32  // the number of proofs that were verified again
	Unchecked uint32  // the number of proofs that no voter was able to verify
	Suspects  []JobID // the jobs whose proofs failed the recheck, at most MaxSuspects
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

// serialize omits CheckedMS, because RecordCheck takes that time from the state's clock.
func (c *RecheckResult) serialize(w *wire.Coder) {
	w.U32(&c.Proofs, "proofs")
	w.U32(&c.Unchecked, "unchecked")
	wire.List(w, &c.Suspects, MaxSuspects, "suspects", func(id *JobID) { w.Fixed(id[:], "suspect") })
}

// Contain opens an incident and freezes its family. If the incident is already open, the command can move its SinceMS
// back, but never forward.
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
	// A family that is already frozen keeps its earlier reason, which LiftIncident examines.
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

// evictIncidentIfFull deletes the oldest lifted incident if the limit on incidents is reached. It reports whether
// another incident fits.
func (t *transition) evictIncidentIfFull() bool {
	if len(t.incidents) < maxIncidents {
		return true
	}
	var oldest *Incident
	for _, i := range t.incidents { // map order does not matter, because each incident has a different Index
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

// RecordCheck stores the result of a recheck in an incident. Repeating the stored result changes nothing.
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
	next.CheckedMS = max(1, t.nowMS) // 0 would mean that there was no recheck
	t.setIncident(next)
	return nil
}

// incidentReasonPrefix is the prefix of Family.Reason if an incident has frozen the family.
const incidentReasonPrefix = "incident "

// LiftIncident ends an incident and unfreezes its family. The family stays frozen if it has another open incident, or
// if it was frozen for a reason other than an incident.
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
	for _, i := range t.incidents { // map order does not matter, because any match gives the same result
		if i.Family == next.Family && i.LiftedMS == 0 {
			return nil
		}
	}
	if f := t.families[next.Family]; f == nil || !strings.HasPrefix(f.Reason, incidentReasonPrefix) {
		return nil // the family is not frozen, or was not frozen by an incident
	}
	return (&UnfreezeFamily{Family: next.Family}).apply(t)
}

// Incidents returns copies of the open and the lifted incidents, sorted by ID.
func (s *State) Incidents() []*Incident {
	return sortedCopies(s.incidents, (*Incident).clone, compareIncidents)
}

// Incident returns a copy of the incident with the given ID.
func (s *State) Incident(id string) (*Incident, bool) {
	if i := s.incidents[id]; i != nil {
		return i.clone(), true
	}
	return nil, false
}
