package fsm

import (
	"slices"
	"strconv"
	"strings"

	"rpp-node/cluster/internal/base/wire"
)

const (
	maxSubjectBytes = 256
	maxDetails      = 12
)

// AuditNote describes a command for the audit log. The leader puts it in the Call, the log entry that wraps a command
// of an API call. A command whose note has no Action is not audited.
type AuditNote struct {
	Action, Subject string
	Details         []AuditDetail
}

// AuditDetail is a named value in an AuditNote.
type AuditDetail struct{ Name, Value string }

// NewAuditNote returns a note. The details alternate between names and values. It omits empty values, and truncates a
// long subject or value.
func NewAuditNote(action, subject string, details ...string) AuditNote {
	n := AuditNote{Action: action, Subject: truncate(subject, maxSubjectBytes)}
	for i := 0; i+1 < len(details); i += 2 {
		n = n.With(details[i], details[i+1])
	}
	return n
}

// With returns the note with a further detail, unless the value is empty.
func (n AuditNote) With(name, value string) AuditNote {
	if value != "" {
		n.Details = append(slices.Clip(n.Details), AuditDetail{name, truncate(value, maxReasonBytes)})
	}
	return n
}

// truncate shortens text to at most limit bytes, and drops invalid UTF-8, such as a character that was cut in two.
func truncate(text string, limit int) string {
	return strings.ToValidUTF8(text[:min(len(text), limit)], "")
}

func (n *AuditNote) serialize(w *wire.Coder) {
	w.Text(&n.Action, maxNameBytes, "action")
	w.Text(&n.Subject, maxSubjectBytes, "subject")
	wire.List(w, &n.Details, maxDetails, "details", func(d *AuditDetail) {
		w.Text(&d.Name, maxNameBytes, "name of a detail")
		w.Text(&d.Value, maxReasonBytes, "detail")
	})
}

// AuditEvent is the audit record of a log entry. It is the same on every voter.
type AuditEvent struct {
	Header
	AuditNote
	Index  uint64 // of the entry in the Raft log
	Leader NodeID // the leader that proposed the entry
	Term   uint64 // that leader's Raft term
}

func (e *AuditEvent) serialize(w *wire.Coder) {
	e.serializeHeader(w)
	e.AuditNote.serialize(w)
	w.U64(&e.Index, "index")
	w.Fixed(e.Leader[:], "leader")
	w.U64(&e.Term, "term")
}

// AuditEvent returns the audit record for r, the result of the call's command at that log index. It returns nil if the
// call has no note, or if the command was refused. A command that does not complete its API call (c.Final is false)
// gets a record only if it has done something new, because a retry of the call may propose it again.
func (c *Call) AuditEvent(index uint64, r *Result) *AuditEvent {
	isNew := len(r.Events) > 0 && !r.Existing && !r.Partial
	needsRecord := c.Final || isNew
	if c.Note.Action == "" || r.Err != nil || !needsRecord {
		return nil
	}
	note := c.Note
	if r.Request != nil { // The command was about an ApprovalRequest, so the ID of that request is the subject.
		note.Subject = strconv.FormatUint(r.Request.ID, 10)
	}
	if r.Count > 0 {
		note = note.With("jobs", strconv.Itoa(r.Count))
	}
	if r.Partial {
		note = note.With("partial", "true")
	}
	return &AuditEvent{Header: c.Header, AuditNote: note, Index: index, Leader: c.Leader, Term: c.Term}
}
