package jobs

import (
	"cmp"
	"context"
	"slices"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
)

const (
	// sortedMax is the number of jobs that one call sorts, and sortedPagesMax the pages that it reads to find them.
	sortedMax      = 5000
	sortedPagesMax = 10
)

// sortable is a job with the value by which it is sorted.
type sortable struct {
	job    *fsm.Job
	text   string
	number int64
}

// sorted returns the newest matching jobs in the requested order. Jobs with equal values stay newest first.
func (js *Service) sorted(ctx context.Context, req *rppv1.ListRequest) (list []*fsm.Job, complete bool, err error) {
	views, err := js.Leader.Attempted(ctx)
	if err != nil {
		return nil, false, err
	}
	var all []sortable
	var page uint64
	nowMS := js.Self.Now().UnixMilli()
	for read := 0; !complete && len(all) < sortedMax && read < sortedPagesMax; read++ {
		js.Machine.View(func(s *fsm.State) {
			var found []*fsm.Job
			found, page = s.Jobs(filterOf(req), page, sortedMax-len(all))
			for _, j := range found {
				seen := j.ViewFor(req.Tenant)
				m := &rppv1.Job{State: rppv1.JobState(seen.State)}
				if v, ok := views[j.ID]; ok && seen.IsLive() {
					running(m, v)
				}
				if req.State == 0 || m.State == req.State {
					text, number := sortValue(s, req, seen, m.State, nowMS)
					all = append(all, sortable{j, text, number})
				}
			}
		})
		complete = page == 0
	}
	slices.SortStableFunc(all, func(a, b sortable) int {
		if req.Descending {
			a, b = b, a
		}
		return cmp.Or(cmp.Compare(a.text, b.text), cmp.Compare(a.number, b.number))
	})
	for _, item := range all {
		list = append(list, item.job)
	}
	return list, complete, nil
}

// sortValue returns the value of a job as the caller sees it. The names of other tenants never affect the order.
func sortValue(s *fsm.State, req *rppv1.ListRequest, j *fsm.Job, state rppv1.JobState, nowMS int64) (text string, number int64) {
	switch req.SortBy {
	case "duration":
		return "", cmp.Or(j.FinishedMS, nowMS) - j.AcceptedMS
	case "state":
		return "", int64(state)
	case "circuit":
		if !j.IsRegistered() {
			return j.Family + "/" + j.Variant, 0
		}
		c, _ := s.CircuitOf(j)
		return cmp.Or(strings.ToLower(c.Name), j.Fingerprint.String()), 0
	case "tenant":
		if list := subscriptions(j, req.Tenant); len(list) > 0 {
			return list[0].Tenant, 0
		}
		return "", 0
	}
	return "", int64(j.AcceptIndex)
}

// pageAt returns the jobs from a position on, and the position of the next page, which is 0 after the last page.
func pageAt(all []*fsm.Job, position uint64, limit int) (list []*fsm.Job, next uint64) {
	rest := all[min(position, uint64(len(all))):]
	if len(rest) <= limit {
		return rest, 0
	}
	return rest[:limit], position + uint64(limit)
}
