package fsm

import (
	"fmt"
	"path"
	"strings"
)

const (
	// maxCancellerBytes holds a role and 16 digits of an ID. A whole actor would double the size of a subscription.
	maxCancellerBytes = 32
	// cancelledByAggregation names no user, because the aggregation may have ended through another tenant's command.
	cancelledByAggregation = "its aggregation"
)

// canceller shortens the command's actor, which is a URI such as rpp://CLUSTER/ROLE/ID?tenant=NAME, to "ROLE ID".
func (t *transition) canceller() string {
	uri, _, _ := strings.Cut(t.actor, "?")
	role, id := path.Split(uri)
	name := fmt.Sprintf("%s %.16s", path.Base(role), id)
	if role == "" || len(name) > maxCancellerBytes {
		return ""
	}
	return name
}

// CancelledBy returns who has cancelled a tenant's request for the job, or the last request if tenant is empty.
func (j *Job) CancelledBy(tenant string) string {
	var last Subscription
	for _, s := range j.Subscriptions {
		if s.Status == WithdrawnByCancel && (tenant == "" || s.Tenant == tenant) && s.EndedMS >= last.EndedMS {
			last = s
		}
	}
	return last.CancelledBy
}
