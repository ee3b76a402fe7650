package admin

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/store/audit"
)

// maxAuditFaults bounds the faults, and also the notes, that are reported for one log.
const maxAuditFaults = 1000

// review checks what the hash chain cannot show: where a log begins, and whether it has its anchors.
type review struct {
	recorded audit.Head // the cluster's anchor, or zero
	named    audit.Head // the anchor of --anchor, or zero
	whole    bool       // the records are a node's whole log, and not an export

	first, last audit.Record
	count       uint64
	held        []audit.Head
	pruned      *audit.Record // announces the deletion of the records before first
	notes       []string
	line        []byte // the incomplete line of Write
}

// add takes the next record.
func (v *review) add(r audit.Record) {
	if v.count == 0 {
		v.first = r
	}
	v.last = r
	v.count++
	if at := (audit.Head{Sequence: r.Sequence, Digest: r.Digest}); at == v.recorded || at == v.named {
		v.held = append(v.held, at)
	}
	if d, ok := r.Deletion(); ok && d.Through == (audit.Head{Sequence: v.first.Sequence - 1, Digest: v.first.Previous}) {
		v.pruned = &r
	}
	switch {
	case len(v.notes) >= maxAuditFaults:
	case r.Action == audit.ActionForged && !r.IsCopy():
		v.note(r, fmt.Sprintf("the node found that this log lacked the anchored record %s", r.Subject))
	case r.Action == audit.ActionAccept:
		v.note(r, fmt.Sprintf("%s accepted that the log of %s had lost records: %s", who(r.Actor), r.Subject, AuditDetail(r)))
	}
}

func (v *review) note(r audit.Record, text string) {
	v.notes = append(v.notes, fmt.Sprintf("record %d, %s: %s", r.Sequence, output.Timestamp(r.Share().AtMS), text))
}

// addLog takes all readable records of a log.
func (v *review) addLog(log *audit.Log) {
	for from := log.First(); from <= log.Head().Sequence; {
		page, err := log.Scan(from, audit.MaxScanCount)
		for _, r := range page {
			v.add(r)
		}
		from += uint64(len(page))
		if err != nil { // Log.Verify reports the record.
			from++
		}
	}
}

// Write takes the lines of an export.
func (v *review) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		v.line = append(v.line, part...)
		if bytes.HasSuffix(part, []byte("\n")) {
			v.endLine()
		}
	}
	return len(p), nil
}

func (v *review) endLine() {
	var r audit.Record
	if json.Unmarshal(v.line, &r) == nil { // audit.VerifyExport reports any other line.
		v.add(r)
	}
	v.line = v.line[:0]
}

// conclude adds the findings to a result.
func (v *review) conclude(r *auditResult) error {
	v.endLine() // The last line of an export may lack its newline.
	switch {
	case v.pruned != nil:
		v.note(*v.pruned, fmt.Sprintf("store.keep_audit deleted the records before record %d of %s", v.first.Sequence, output.Timestamp(v.first.AtMS)))
	case v.whole && v.first.Sequence > 1:
		r.Faults = append(r.Faults, fmt.Sprintf("the log begins with record %d", v.first.Sequence))
	}
	if a := v.named.Sequence; v.whole && v.pruned != nil && a > 0 && a < v.first.Sequence {
		return exit.UsageError(fmt.Errorf("--anchor: record %d was deleted, and the log begins with record %d; pass the node's present anchor. "+
			"A node never deletes that record, so if this is the present anchor, the log may have been rewritten", a, v.first.Sequence))
	}
	for _, anchor := range slices.Compact([]audit.Head{v.recorded, v.named}) {
		v.compare(r, anchor)
	}
	r.Records, r.First = v.count, v.first.Sequence
	r.Notes = append([]string{}, v.notes...)
	return nil
}

func (v *review) compare(r *auditResult, anchor audit.Head) {
	switch outside := anchor.Sequence < v.first.Sequence || anchor.Sequence > v.last.Sequence; {
	case anchor.Sequence == 0, outside && !v.whole:
		return
	case anchor.IsWaiver():
		v.notes = append(v.notes, fmt.Sprintf("an operator has accepted the loss of the anchored record %d, and the log has no new anchor yet", anchor.Sequence-1))
		return
	case !slices.Contains(v.held, anchor):
		r.Faults = append(r.Faults, fmt.Sprintf("record %d does not match the anchor: the log was rewritten, or the disk was rolled back; see 'rpp-node audit accept --help'", anchor.Sequence))
	}
	r.Anchor = max(r.Anchor, anchor.Sequence)
}
