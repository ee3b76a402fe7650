package auditlog

import (
	"bytes"
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/store"
	"rpp-node/store/audit"
)

// A range of an audit log can be selected by number, by time, or from the end.
func TestReadAudit(t *testing.T) {
	db, err := store.Open(store.Options{Dir: t.TempDir(), CacheBytes: 1 << 20, MemTableBytes: 1 << 18})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	now := int64(1000)
	log, err := audit.New(db, func() time.Time { now += 10; return time.UnixMilli(now) })
	if err != nil {
		t.Fatal(err)
	}
	const records = 2*auditPage + 7
	for range records {
		if err := log.AppendAll([]audit.Event{{Action: "test"}}); err != nil {
			t.Fatal(err)
		}
	}
	all, err := log.Scan(1, 100)
	if err != nil {
		t.Fatal(err)
	}
	n := &Recorder{Self: &self.Self{Name: "a"}, Stores: &storage.Stores{Audit: log}}
	for _, c := range []struct {
		req         *rppv1.ReadAuditRequest
		first, last uint64
	}{
		{&rppv1.ReadAuditRequest{}, 1, records},
		{&rppv1.ReadAuditRequest{From: 5, To: 9}, 5, 9},
		{&rppv1.ReadAuditRequest{Last: 3}, records - 2, records},
		{&rppv1.ReadAuditRequest{SinceMs: all[19].AtMS, UntilMs: all[29].AtMS}, 20, 30},
		{&rppv1.ReadAuditRequest{SinceMs: all[19].AtMS, UntilMs: all[29].AtMS, Last: 2}, 29, 30},
		{&rppv1.ReadAuditRequest{SinceMs: now + 1000}, 0, 0},
		{&rppv1.ReadAuditRequest{UntilMs: 1}, 0, 0},
	} {
		var b bytes.Buffer
		if err := n.ReadAudit(t.Context(), api.Caller{}, c.req, func(m *rppv1.ReadAuditResponse) error {
			b.Write(m.Lines)
			return nil
		}); err != nil {
			t.Errorf("%v: %v", c.req, err)
			continue
		}
		count := uint64(bytes.Count(b.Bytes(), []byte("\n")))
		head, err := audit.VerifyExport(&b, func(f audit.Fault) bool { t.Errorf("%v: %v", c.req, f); return true })
		want := uint64(0)
		if c.last > 0 {
			want = c.last - c.first + 1
		}
		if err != nil || head.Sequence != c.last || count != want {
			t.Errorf("%v: %d records up to %d, %v; want %d to %d", c.req, count, head.Sequence, err, c.first, c.last)
		}
	}
}
