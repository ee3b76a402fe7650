package fsm

import (
	"cmp"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// History is a named aggregate of a tenant that grows over time. An aggregate is one proof that other proofs are valid.
// The history's head is the job that has the latest aggregate. An append is an Aggregation of the head (if there is
// one) and further jobs. The append is live until it ends. If it is released, which means that it ends with a verified
// proof, the root job of its tree becomes the new head:
//
//	append 1: jobs A, B       -> head H1
//	append 2: H1, jobs C, D   -> head H2, earlier heads [H1]
//
// A history has at most one live append. It pins its head and its earlier heads, so their proofs do not expire
// (pin.go).
type History struct {
	Tenant      string
	Name        string
	Head        JobID         // zero during the first append
	LastAppend  AggregationID // the append that made Head
	Appending   AggregationID // the live append, or zero
	AppendCount uint64        // the number of released appends
	CreatedMS   int64
	UpdatedMS   int64 // when the append that made Head was released
	// EarlierHeads lists up to MaxEarlierHeads heads before Head, oldest first. It is shared, and must not be modified.
	EarlierHeads []Head
}

// Head is the current head or an earlier head of a history.
type Head struct {
	Job    JobID
	Append AggregationID // the append that made the head
	AtMS   int64         // when that append was released
}

func (e *Head) serialize(w *wire.Coder) {
	w.Fixed(e.Job[:], "head")
	w.Fixed(e.Append[:], "append")
	w.Millis(&e.AtMS, "appended")
}

// Heads returns the earlier heads and then the current head, oldest first. Appends count from 1, so the last element is
// the result of append number AppendCount.
func (h *History) Heads() []Head {
	if h.AppendCount == 0 {
		return nil
	}
	return append(slices.Clone(h.EarlierHeads), Head{h.Head, h.LastAppend, h.UpdatedMS})
}

type historyKey struct{ tenant, name string }

func (h *History) key() historyKey { return historyKey{h.Tenant, h.Name} }

func (l *AggregationLayout) historyKey() historyKey { return historyKey{l.Tenant, l.History} }

func compareHistories(a, b *History) int {
	return cmp.Or(cmp.Compare(a.Tenant, b.Tenant), cmp.Compare(a.Name, b.Name))
}

func (h *History) serialize(w *wire.Coder) {
	w.Text(&h.Tenant, maxNameBytes, "tenant")
	w.Text(&h.Name, MaxHistoryNameBytes, "history")
	w.Fixed(h.Head[:], "head")
	w.Fixed(h.LastAppend[:], "last append")
	w.Fixed(h.Appending[:], "live append")
	w.U64(&h.AppendCount, "appends")
	w.Millis(&h.CreatedMS, "created")
	w.Millis(&h.UpdatedMS, "updated")
}

// NoHistoryError is the error for a name that is not a history of the tenant.
func NoHistoryError(tenant, name string) *fault.Error {
	return fault.New(fault.CodeNoHistory, "tenant %s has no history %q", tenant, name)
}

// History returns a tenant's history.
func (s *State) History(tenant, name string) (History, bool) {
	if h := s.histories[historyKey{tenant, name}]; h != nil {
		return *h, true
	}
	return History{}, false
}

// Histories lists the histories of a tenant, or of all tenants if tenant is empty, ordered by tenant and name.
func (s *State) Histories(tenant string) (list []History) {
	for _, h := range s.histories {
		if tenant == "" || h.Tenant == tenant {
			list = append(list, *h)
		}
	}
	slices.SortFunc(list, func(a, b History) int { return compareHistories(&a, &b) })
	return list
}

// checkIdle returns an error if the history has a live append.
func (h *History) checkIdle() *fault.Error {
	if h.Appending != (AggregationID{}) {
		return fault.New(fault.CodeHistoryBusy, "aggregation %s is appending to history %q", h.Appending, h.Name)
	}
	return nil
}

// checkAppend returns an error if the aggregation with this layout and ID may not append to its history. It returns nil
// if the layout names no history.
func (s *State) checkAppend(l *AggregationLayout, id AggregationID) *fault.Error {
	if l.History == "" {
		return nil
	}
	h, exists := s.History(l.Tenant, l.History)
	// The leader planned the aggregation before it proposed the command, and the head may have moved since then.
	// plannedHead stays zero for a first append, like the head of a history that does not exist.
	var plannedHead JobID
	if l.OntoHead {
		plannedHead = l.Inputs[0].Job
	}
	// An aggregation's ID derives from its inputs, so a known ID means that the same inputs are being appended again.
	switch {
	case !exists && (len(s.histories) >= maxHistories || len(s.Histories(l.Tenant)) >= MaxTenantHistories):
		return fault.New(fault.CodeAggregateQuota, "a tenant may have %d histories, and the cluster may have %d", MaxTenantHistories, maxHistories)
	case h.LastAppend == id: // the record of that aggregation has expired, but the history remembers its ID
		return fault.New(fault.CodeFinal, "these inputs are already the last append of history %q", h.Name)
	case slices.ContainsFunc(h.EarlierHeads, func(e Head) bool { return e.Append == id }):
		return fault.New(fault.CodeFinal, "these inputs are already an earlier append of history %q", h.Name)
	case plannedHead != h.Head:
		return fault.New(fault.CodeHistoryBusy, "the head of history %q has just changed", l.History)
	}
	return h.checkIdle()
}

// beginAppend reserves the history of an aggregation that has just been accepted, and creates it if necessary.
func (t *transition) beginAppend(a *Aggregation) {
	if a.History == "" {
		return
	}
	h, exists := t.History(a.Tenant, a.History)
	if !exists {
		h = History{Tenant: a.Tenant, Name: a.History, CreatedMS: t.nowMS}
	}
	h.Appending = a.ID
	t.setHistory(h.key(), &h)
}

// endAppend frees the history of an aggregation that has ended. If the aggregation was released, its root becomes the
// head. A history whose first append has ended without a proof is removed.
func (t *transition) endAppend(a *Aggregation) {
	h, exists := t.History(a.Tenant, a.History)
	if !exists {
		return
	}
	h.Appending = AggregationID{}
	if a.State == Released {
		if t.logVersion() >= TenantsVersion { // Earlier log versions keep no earlier heads.
			heads := h.Heads()
			h.EarlierHeads = heads[max(len(heads)-MaxEarlierHeads, 0):]
		}
		h.Head, h.LastAppend, h.UpdatedMS = a.Root, a.ID, a.FinishedMS
		h.AppendCount++
	}
	if h.AppendCount == 0 {
		t.setHistory(h.key(), nil)
	} else {
		t.setHistory(h.key(), &h)
	}
}

// RemoveHistory removes a history that has no live append. It also forgets the history's appends, so
// that the same inputs can start a new history of that name. The head then expires like any job.
type RemoveHistory struct {
	Header
	Tenant string
	Name   string
}

func (*RemoveHistory) kind() kind { return kindRemoveHistory }

func (c *RemoveHistory) serialize(w *wire.Coder) {
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	w.Text(&c.Name, MaxHistoryNameBytes, "history")
}

func (c *RemoveHistory) apply(t *transition) *fault.Error {
	h, exists := t.History(c.Tenant, c.Name)
	if !exists {
		return NoHistoryError(c.Tenant, c.Name)
	}
	if err := h.checkIdle(); err != nil {
		return err
	}
	t.setHistory(h.key(), nil)
	for _, a := range t.aggregationsWhere(func(a *Aggregation) bool { return a.historyKey() == h.key() }) {
		t.forgetAggregation(a)
	}
	return nil
}

// RewindHistory moves a history that has no live append back to an earlier head. It forgets the later appends,
// so that their inputs can be appended again.
type RewindHistory struct {
	Header
	Tenant string
	Name   string
	To     JobID // the earlier head that becomes the head
}

func (*RewindHistory) kind() kind { return kindRewindHistory }

func (c *RewindHistory) serialize(w *wire.Coder) {
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	w.Text(&c.Name, MaxHistoryNameBytes, "history")
	w.Fixed(c.To[:], "head")
}

func (c *RewindHistory) apply(t *transition) *fault.Error {
	h, exists := t.History(c.Tenant, c.Name)
	if !exists {
		return NoHistoryError(c.Tenant, c.Name)
	}
	if err := h.checkIdle(); err != nil {
		return err
	}
	if h.Head == c.To {
		return nil
	}
	heads := h.Heads()
	at := slices.IndexFunc(heads, func(e Head) bool { return e.Job == c.To })
	if at < 0 || t.stateOf(c.To) != Released {
		return fault.New(fault.CodeHistoryHead, "job %s is not an earlier head of history %q whose proof is still stored", c.To, c.Name)
	}
	to, dropped := heads[at], heads[at+1:]
	h.Head, h.LastAppend, h.UpdatedMS = to.Job, to.Append, to.AtMS
	h.EarlierHeads = heads[:at]
	h.AppendCount -= uint64(len(dropped))
	t.setHistory(h.key(), &h)
	for _, e := range dropped {
		if a := t.aggregations[e.Append]; a != nil {
			t.forgetAggregation(a)
		}
	}
	return nil
}
