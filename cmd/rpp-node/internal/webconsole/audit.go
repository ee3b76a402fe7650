package webconsole

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/admin"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/store/audit"
)

const (
	// auditRead records of each voter are read when the page is first opened, and later only new ones.
	auditRead = 20_000
	// auditKept of each voter's routine records can be searched, and as many of its other records.
	auditKept = 2000
	// auditShown of the records that are found are shown.
	auditShown = 30
)

// auditTail is what has been read of one voter's log. Routine records are kept apart, so that they displace no others.
type auditTail struct {
	next             uint64
	routine, notable []audit.Record
}

// auditTails has a tail for each voter, by its ID.
type auditTails struct {
	mu      sync.Mutex // guards byVoter and the tails, also while they are read from the voters
	byVoter map[string]*auditTail
}

// isRoutine says whether a record is one of those that nodes write all the time while all is well.
func isRoutine(r audit.Record) bool {
	for _, p := range r.Detail {
		if p.Key == "code" && p.Value != "" {
			return false
		}
	}
	return slices.Contains([]string{"job.accept", "proof.make", "proof.verify", "key.derive", "certificate.renew"}, r.Action)
}

func (t *auditTail) add(r audit.Record) error {
	list := &t.notable
	if isRoutine(r) {
		list = &t.routine
	}
	*list, t.next = append((*list)[max(len(*list)-auditKept+1, 0):], r), r.Sequence+1
	return nil
}

// find returns the latest records that match, as the page shows them. It skips the events in shown, and adds its own.
func (t *auditTail) find(voter string, q *consolev1.AuditQuery, names nodeNames, shown map[audit.Digest]bool) (found []*consolev1.AuditRecord) {
	lists, search := [][]audit.Record{t.notable}, strings.ToLower(q.Search)
	if q.Routine {
		lists = append(lists, t.routine)
	}
	for _, list := range lists {
		for i, enough := len(list)-1, len(found)+auditShown; i >= 0 && len(found) < enough; i-- {
			l := list[i]
			event := l.Share()
			if shown[event.ID()] {
				continue
			}
			r := &consolev1.AuditRecord{
				Node: voter, Sequence: l.Sequence, AtMs: event.AtMS, Action: l.Action,
				Actor: names.readable(l.Actor), Subject: names.readable(l.Subject), Detail: names.readable(admin.AuditDetail(l)),
			}
			if strings.Contains(strings.ToLower(fmt.Sprintln(r.Action, r.Subject, r.Actor, r.Detail, l.Actor, l.Subject, admin.AuditDetail(l))), search) {
				found = append(found, r)
				shown[event.ID()] = true
			}
		}
	}
	return found
}

// nodeNames are the names of the members, by hexadecimal ID.
type nodeNames map[string]string

// identityText matches a certificate's URI, or a bare ID.
var identityText = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?:rpp://[a-z0-9-]+/([a-z]+)/)?\b([0-9a-f]{64})\b(?:\?tenant=([\w.-]+))?`)
})

// readable replaces the URIs and IDs of nodes by their names, and the URIs of persons by role, tenant and a short ID.
func (n nodeNames) readable(text string) string {
	return identityText().ReplaceAllStringFunc(text, func(match string) string {
		parts := identityText().FindStringSubmatch(match)
		role, id, tenant := parts[1], parts[2], parts[3]
		if role == "" || n[id] != "" {
			return cmp.Or(n[id], match)
		}
		if tenant != "" {
			return role + " of " + tenant + " (" + id[:16] + ")"
		}
		return role + "-" + id[:16] // as dual control names a person
	})
}

// audit merges the latest records of the voters. An event that several voters have recorded appears once.
func (v *viewer) audit(ctx context.Context, q *consolev1.AuditQuery) (*consolev1.AuditLog, error) {
	s, err := remote.ClusterStatus(api.WithStallLimit(ctx, readLimit), v.Caller)
	if err != nil {
		return nil, err
	}
	names := nodeNames{}
	for _, m := range s.Members {
		names[m.Id] = m.Name
	}
	v.tails.mu.Lock()
	defer v.tails.mu.Unlock()
	log, tails := new(consolev1.AuditLog), map[string]*auditTail{}
	shown := map[audit.Digest]bool{}
	for _, m := range s.Members {
		if m.Role != identity.Voter.String() {
			continue
		}
		tail := cmp.Or(v.tails.byVoter[m.Id], &auditTail{})
		if tails[m.Id] = tail; m.Liveness == "dead" || v.extend(ctx, tail, m) != nil {
			log.Missing = append(log.Missing, m.Name)
		}
		log.Records = append(log.Records, tail.find(m.Name, q, names, shown)...)
	}
	v.tails.byVoter = tails
	slices.SortFunc(log.Records, func(a, b *consolev1.AuditRecord) int {
		return cmp.Or(cmp.Compare(b.AtMs, a.AtMs), cmp.Compare(b.Sequence, a.Sequence))
	})
	log.Records = log.Records[:min(len(log.Records), auditShown)]
	return log, nil
}

// extend reads a voter's new records. If the time runs out, the next call goes on where this one ended.
func (v *viewer) extend(ctx context.Context, tail *auditTail, voter *rppv1.Member) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	to, err := v.flags.Open()
	if err != nil {
		return err
	}
	defer to.Close()
	to.SetAddresses([]string{voter.ApiAddress})
	return admin.ReadAudit(ctx, to, &rppv1.ReadAuditRequest{From: tail.next, Last: auditRead}, func(lines []byte) error { return admin.EachAuditRecord(lines, tail.add) })
}
