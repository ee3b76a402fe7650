package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/identity"
	"rpp-node/store/audit"
)

// Of each voter's log so many records are searched; of all that are found so many are shown.
const auditSearched, auditShown = 2000, 30

// audit merges the latest records of the voters: each has written those of the time when it led.
func (v *viewer) audit(ctx context.Context, q *consolev1.AuditQuery) (*consolev1.AuditLog, error) {
	s, err := status(ctx, v.Caller)
	if err != nil {
		return nil, err
	}
	log := new(consolev1.AuditLog)
	for _, m := range s.Members {
		if m.Role == identity.Voter.String() && v.searchAudit(ctx, m, strings.ToLower(q.Search), log) != nil {
			log.Missing = append(log.Missing, m.Name)
		}
	}
	slices.SortFunc(log.Records, func(a, b *consolev1.AuditRecord) int {
		return cmp.Or(cmp.Compare(b.AtMs, a.AtMs), cmp.Compare(b.Sequence, a.Sequence))
	})
	log.Records = log.Records[:min(len(log.Records), auditShown)]
	return log, nil
}

func (v *viewer) searchAudit(ctx context.Context, voter *rppv1.Member, search string, into *consolev1.AuditLog) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	flags, req := v.flags, &rppv1.ReadAuditRequest{Last: auditShown}
	if flags.API = []string{voter.ApiAddress}; search != "" {
		req.Last = auditSearched
	}
	to, err := flags.open()
	if err != nil {
		return err
	}
	defer to.Close()
	keep := func(l audit.Record) error {
		r := &consolev1.AuditRecord{Node: voter.Name, Sequence: l.Sequence, AtMs: l.AtMS, Actor: l.Actor, Action: l.Action, Subject: l.Subject, Detail: detail(l)}
		if strings.Contains(strings.ToLower(fmt.Sprintln(r.Action, r.Subject, r.Actor, r.Detail)), search) {
			into.Records = append(into.Records, r)
		}
		return nil
	}
	return readAudit(ctx, to, req, func(lines []byte) error { return eachRecord(lines, keep) })
}
