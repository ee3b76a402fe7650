package fsm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// An Aggregation combines the proofs of its input jobs in a tree, whose nodes are further jobs. It is live until it
// is cancelled, or fails (for example because one of its jobs ends without a proof), or until the root of its tree is
// released (its proof is verified and final). Every way leads to endAggregation. The record of a finished aggregation
// normally stays until the retention period ends or a limit is exceeded.
//
// A position is an index into the tree's jobs: the inputs come first, then the nodes, and the root is last.

// CancelAggregation ends a live aggregation at its tenant's request. It cancels the unfinished nodes that no other live
// aggregation uses, but never an input.
type CancelAggregation struct {
	Header
	Tenant string
	ID     AggregationID
}

func (*CancelAggregation) kind() kind { return kindCancelAggregation }

func (c *CancelAggregation) serialize(w *wire.Coder) {
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	w.Fixed(c.ID[:], "aggregation")
}

func (c *CancelAggregation) apply(t *transition) *fault.Error {
	a := t.aggregations[c.ID]
	switch {
	case a == nil || a.Tenant != c.Tenant:
		return NoAggregationError(c.ID)
	case a.State == Released:
		return fault.New(fault.CodeFinal, "aggregation %s is already released", a.ID)
	case a.IsLive():
		a = t.endAggregation(*a, Cancelled)
	}
	t.result.Aggregation = a
	return nil
}

// FailAggregation ends an aggregation that the leader cannot continue.
type FailAggregation struct {
	Header
	ID          AggregationID
	AcceptIndex uint64 // must equal Aggregation.AcceptIndex, so that a late command does not end a resubmitted aggregation
	Code        fault.Code
	Reason      string
}

func (*FailAggregation) kind() kind { return kindFailAggregation }

func (c *FailAggregation) serialize(w *wire.Coder) {
	w.Fixed(c.ID[:], "aggregation")
	w.U64(&c.AcceptIndex, "accept index")
	serializeFailure(w, &c.Code, &c.Reason)
}

func (c *FailAggregation) apply(t *transition) *fault.Error {
	a, err := t.liveAggregation(c.ID, c.AcceptIndex)
	if err != nil {
		return err
	}
	if c.Code == "" {
		return fault.New(fault.CodeField, "code: must not be empty")
	}
	t.result.Aggregation = t.endAggregation(a.withFailure(c.Code, c.Reason, JobID{}), Failed)
	return nil
}

// liveAggregation returns the live aggregation with that ID. It returns an error if the aggregation does not exist, has
// ended, or has been revived (submitted again after its end) since the log index acceptIndex.
func (s *State) liveAggregation(id AggregationID, acceptIndex uint64) (*Aggregation, *fault.Error) {
	a := s.aggregations[id]
	if a == nil || !a.IsLive() || a.AcceptIndex != acceptIndex {
		return nil, fault.New(fault.CodeFinal, "aggregation %s has ended", id)
	}
	return a, nil
}

// withFailure returns a copy of the record with the cause of a failure. culprit is the job that caused it, or zero.
func (a *Aggregation) withFailure(code fault.Code, reason string, culprit JobID) Aggregation {
	next := *a
	next.Code, next.Reason, next.Culprit = code, TruncateReason(reason), culprit
	return next
}

// TruncateReason shortens a text to the size that a command or a record allows for a reason.
func TruncateReason(reason string) string {
	return strings.ToValidUTF8(reason[:min(len(reason), maxReasonBytes)], "")
}

// describeFailure returns the message for a job, at that position of the tree, that has ended without a proof.
func (l *AggregationLayout) describeFailure(position int, j *Job) string {
	text := fmt.Sprintf("%s: the job's state is %s", l.DescribePosition(position, j.ID), j.State)
	if j.Code != "" {
		text += fmt.Sprintf(" (%s: %s)", j.Code, j.Reason)
	}
	return text
}

// propagateJobEnd handles the end of j. It releases the live aggregations whose root is now released, or fails those
// that contain j if j has no proof.
func (t *transition) propagateJobEnd(j *Job) {
	if !t.isPinned(j.ID) {
		return // A live aggregation pins all of its jobs (pin.go), so no live aggregation contains j.
	}
	for _, listed := range t.LiveAggregations() {
		a := t.aggregations[listed.ID] // Ending an earlier aggregation in this loop may have ended this aggregation.
		if a == nil || !a.IsLive() {
			continue
		}
		if j.State == Released {
			t.releaseIfComplete(a)
		} else if position := a.positionOf(j.ID); position >= 0 {
			code := fault.CodeChildFailed
			if j.Code == fault.CodeVerifiersDisagree { // This code indicates a software defect, so the aggregation reports it too.
				code = j.Code
			}
			t.endAggregation(a.withFailure(code, a.describeFailure(position, j), j.ID), Failed)
		}
	}
}

// releaseIfComplete releases a live aggregation whose root is released.
func (t *transition) releaseIfComplete(a *Aggregation) {
	if t.stateOf(a.JobAt(a.PositionCount()-1)) == Released {
		t.endAggregation(*a, Released)
	}
}

// endAggregation ends a live aggregation in the given state, and returns its new record. The tenant is withdrawn from
// the unfinished nodes; a.Jobs lists only nodes, not inputs. If the aggregation was appending to a history (a chain of
// aggregates), that history becomes free for the next append.
func (t *transition) endAggregation(a Aggregation, state JobState) *Aggregation {
	a.State, a.FinishedMS, a.FinishIndex = state, max(t.nowMS, a.AcceptedMS), t.applied
	t.setAggregation(&a)
	t.endAppend(&a)
	for _, id := range a.Jobs {
		if t.stateOf(id) == Accepted {
			t.withdrawFromNode(t.jobs[id], a.Tenant)
		}
	}
	t.trimAggregations()
	return &a
}

// withdrawFromNode ends subscriptions (requests for the proof) to j, the job of an unfinished node. Which ones end
// depends on the other live aggregations that have the node:
//
//   - If one of them is the tenant's, none ends.
//   - If they all belong to other tenants, the tenant's subscriptions end.
//   - If there are none, all subscriptions end, which cancels the job. Without an aggregation, the proofs of the node's
//     children, which the job needs, could expire.
func (t *transition) withdrawFromNode(j *Job, tenant string) {
	others := t.aggregationsWhere(func(a *Aggregation) bool { return a.IsLive() && slices.Contains(a.Jobs, j.ID) })
	if !slices.ContainsFunc(others, func(a *Aggregation) bool { return a.Tenant == tenant }) {
		t.withdrawSubscriptions(j, WithdrawnByCancel, cancelledByAggregation, func(s Subscription) bool { return s.Tenant == tenant || len(others) == 0 })
	}
}

// trimAggregations forgets finished aggregations until their number, and the total number of their inputs and nodes,
// are within the limits. In each round, the tenant that uses most of the exceeded limit loses its aggregation that
// ended first, so no tenant can displace all others.
func (t *transition) trimAggregations() {
	for {
		var count, positions int
		for _, a := range t.aggregations {
			if !a.IsLive() {
				count++
				positions += a.PositionCount()
			}
		}
		if count <= maxFinishedAggregations && positions <= maxFinishedPositions {
			return
		}
		usedByTenant := map[string]int{}
		var finished []*Aggregation
		for _, a := range t.aggregations {
			if a.IsLive() {
				continue
			}
			finished = append(finished, a)
			if count > maxFinishedAggregations {
				usedByTenant[a.Tenant]++
			} else {
				usedByTenant[a.Tenant] += a.PositionCount()
			}
		}
		t.forgetAggregation(slices.MinFunc(finished, func(a, b *Aggregation) int {
			return cmp.Or(
				cmp.Compare(usedByTenant[b.Tenant], usedByTenant[a.Tenant]), // descending
				cmp.Compare(a.FinishIndex, b.FinishIndex),
				compareAggregations(a, b),
			)
		}))
	}
}

// expireAggregations forgets the finished aggregations whose retention period has ended.
func (t *transition) expireAggregations() {
	isExpired := func(a *Aggregation) bool { return t.isAggregationExpired(a, t.nowMS) }
	for _, a := range t.aggregationsWhere(isExpired) {
		t.forgetAggregation(a)
		t.result.Expired++
	}
}

func (s *State) isAggregationExpired(a *Aggregation, atMS int64) bool {
	return !a.IsLive() && a.FinishedMS+s.config.RetentionMS <= atMS
}
