package webconsole

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	"rpp-node/store/audit"
)

func TestRoutineRecordsDisplaceNoOthers(t *testing.T) {
	var tail auditTail
	add := func(action string, detail map[string]string) {
		r := audit.Record{Sequence: tail.next, Digest: sha256.Sum256(fmt.Append(nil, tail.next))}
		r.Action, r.Detail = action, audit.Details(detail)
		if err := tail.add(r); err != nil {
			t.Fatal(err)
		}
	}
	add("node.drain", nil)
	add("proof.verify", map[string]string{"code": "V101"})
	for range 3 * auditKept {
		add("proof.verify", map[string]string{"code": ""})
	}
	shown := map[audit.Digest]bool{}
	found := tail.find("a", &consolev1.AuditQuery{}, nil, shown)
	if len(found) != 2 || found[0].Detail != "code=V101" || found[1].Action != "node.drain" || len(tail.routine) != auditKept {
		t.Errorf("%v, with %d routine records kept", found, len(tail.routine))
	}
	if again := tail.find("b", &consolev1.AuditQuery{}, nil, shown); len(again) > 0 {
		t.Errorf("another voter's records of the same events are shown too: %v", again)
	}
	if found := tail.find("a", &consolev1.AuditQuery{Routine: true, Search: "PROOF"}, nil, map[audit.Digest]bool{}); len(found) != 1+auditShown {
		t.Errorf("%d records with the routine ones, want %d", len(found), 1+auditShown)
	}
}

func TestReadableNames(t *testing.T) {
	node, other := strings.Repeat("a", 64), strings.Repeat("b", 64)
	for text, want := range map[string]string{
		"rpp://c/voter/" + node:                       "voter-1",
		"node=" + node + " job=" + other:              "node=voter-1 job=" + other,
		"by=rpp://c/operator/" + other + " x=1":       "by=operator-bbbbbbbbbbbbbbbb x=1",
		"rpp://c/validator/" + other + "?tenant=acme": "validator of acme (bbbbbbbbbbbbbbbb)",
	} {
		if got := (nodeNames{node: "voter-1"}).readable(text); got != want {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}
