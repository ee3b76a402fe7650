package auditlog

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"sort"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/store/audit"
)

// auditPage is the maximum number of records in one message.
const auditPage = 256

// ReadAudit streams the requested records. It stops at a damaged record, with an error that names the record.
func (rec *Recorder) ReadAudit(ctx context.Context, _ api.Caller, req *rppv1.ReadAuditRequest, send func(*rppv1.ReadAuditResponse) error) error {
	rec.Flush()
	log := rec.Stores.Audit
	from, to := max(req.From, log.First()), log.Head().Sequence
	if req.To > 0 {
		to = min(to, req.To)
	}
	// The times in a log never decrease, so a binary search finds the position of a time.
	if req.SinceMs > 0 {
		from = max(from, firstAt(log, from, to, req.SinceMs))
	}
	if req.UntilMs > 0 {
		to = min(to, firstAt(log, from, to, req.UntilMs+1)-1)
	}
	if last := uint64(req.Last); last > 0 && to >= last {
		from = max(from, to-last+1)
	}
	for from <= to {
		if err := ctx.Err(); err != nil {
			return err
		}
		records, err := log.Scan(from, int(min(auditPage, to-from+1)))
		if from < log.First() {
			overtaken := fault.New(fault.CodeNoEntry, "record %d of the audit log has expired and was deleted during the call", from)
			overtaken.Remedy = "run the command again"
			return overtaken
		}
		var lines bytes.Buffer
		for _, r := range records {
			line, err := json.Marshal(r)
			if err != nil {
				return err
			}
			lines.Write(append(line, '\n'))
		}
		if lines.Len() > 0 {
			if err := send(&rppv1.ReadAuditResponse{Node: rec.Self.Name, Lines: lines.Bytes()}); err != nil {
				return err
			}
		}
		if errors.Is(err, audit.ErrRecord) || err == nil && len(records) == 0 {
			return fault.New(fault.CodeStore, "record %d of the audit log cannot be read: %v", from+uint64(len(records)), err)
		}
		if err != nil {
			return err
		}
		from += uint64(len(records))
	}
	return nil
}

// firstAt returns the number of the first record at or after a time. An unreadable record counts as later, so that
// the reader reaches it and reports it.
func firstAt(log *audit.Log, from, to uint64, ms int64) uint64 {
	if to < from {
		return from
	}
	return from + uint64(sort.Search(int(to-from+1), func(i int) bool {
		r, err := log.Scan(from+uint64(i), 1)
		return err != nil || len(r) == 0 || r[0].AtMS >= ms
	}))
}
