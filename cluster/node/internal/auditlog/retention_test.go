package auditlog

import (
	"context"
	"crypto/ed25519"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store"
	"rpp-node/store/audit"
)

// tenDays returns a recorder that keeps records for two days. It has written a record on each of the days 1 to 10.
func tenDays(t *testing.T) (rec *Recorder, heads []audit.Head, now *time.Time) {
	db, err := store.Open(store.Options{Dir: t.TempDir(), CacheBytes: 1 << 20, MemTableBytes: 1 << 18})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	now = new(time.Time)
	node := &self.Self{Name: "a", Log: slog.New(slog.DiscardHandler), Now: func() time.Time { return *now }}
	node.Config.Store.KeepAudit = config.Duration(48 * time.Hour)
	log, err := audit.New(db, node.Now)
	if err != nil {
		t.Fatal(err)
	}
	heads = []audit.Head{{}}
	for day := 1; day <= 10; day++ {
		*now = dayNumber(day)
		if _, err := log.Append(audit.Event{Action: "test"}); err != nil {
			t.Fatal(err)
		}
		heads = append(heads, log.Head())
	}
	return &Recorder{Self: node, Stores: &storage.Stores{Audit: log}}, heads, now
}

func dayNumber(day int) time.Time { return time.Unix(0, 0).Add(time.Duration(day) * 24 * time.Hour) }

func TestWorkerPrunesOnlyWhatTheClusterHasConfirmed(t *testing.T) {
	for name, c := range map[string]struct {
		anchor, reportDay, today int // An anchor of 0 is not reported.
		forged                   bool
		first                    uint64
	}{
		"the usual case":                 {anchor: 10, reportDay: 10, today: 10, first: 8},
		"an old anchor":                  {anchor: 4, reportDay: 10, today: 10, first: 4},
		"no report":                      {today: 10, first: 1},
		"a log that contradicts it":      {anchor: 10, reportDay: 10, today: 10, forged: true, first: 1},
		"a clock that has jumped ahead":  {anchor: 10, reportDay: 10, today: 400, first: 8},
		"a clock that has been set back": {anchor: 10, reportDay: 400, today: 10, first: 8},
	} {
		rec, heads, now := tenDays(t)
		anchor := heads[c.anchor]
		if c.forged {
			anchor.Digest[0]++
		}
		if c.anchor > 0 {
			rec.reported.Store(&reportedAnchor{anchor, dayNumber(c.reportDay)})
		}
		*now = dayNumber(c.today)
		if deleted := rec.prune(t.Context()); rec.Stores.Audit.First() != c.first || deleted != (c.first > 1) {
			t.Errorf("%s: the log begins with record %d, want %d; deleted: %t", name, rec.Stores.Audit.First(), c.first, deleted)
		}
	}
}

// A voter's state may be older than the leader's, so the voter also waits for the leader's report.
func TestVoterPrunesByTheAnchorInItsState(t *testing.T) {
	rec, heads, _ := tenDays(t)
	key := fsm.SPKI(make(ed25519.PublicKey, ed25519.PublicKeySize))
	rec.Self.ID, rec.Machine = fsm.NodeIDOf(key), fsm.NewMachine("test", func(err error) { t.Error(err) })
	for i, c := range []fsm.Command{
		&fsm.PutMember{NodeID: rec.Self.ID, Name: "a", Role: fsm.RoleVoter, PublicKey: key},
		&fsm.AuditAnchor{NodeID: rec.Self.ID, Sequence: 4, Head: fsm.Digest(heads[4].Digest)},
	} {
		c.CommandHeader().NowMS = dayNumber(10).UnixMilli()
		command, err := fsm.Encode(c)
		if err == nil {
			err = rec.Machine.Apply(uint64(1+i), command).(fsm.Result).Err
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if rec.prune(t.Context()) {
		t.Error("records are deleted before the leader has reported")
	}
	rec.reported.Store(&reportedAnchor{heads[10], dayNumber(10)})
	if !rec.prune(t.Context()) || rec.Stores.Audit.First() != 4 {
		t.Errorf("the log begins with record %d, although record 4 is anchored", rec.Stores.Audit.First())
	}
}

func TestRecordsAreKeptForeverOnlyWithoutARetention(t *testing.T) {
	for keep, want := range map[time.Duration]uint64{0: 1, 48 * time.Hour: 8} {
		synctest.Test(t, func(t *testing.T) {
			rec, heads, _ := tenDays(t)
			rec.reported.Store(&reportedAnchor{heads[10], dayNumber(10)})
			rec.Self.Config.Store.KeepAudit = config.Duration(keep)
			ctx, cancel := context.WithTimeout(t.Context(), 2*pruneLook)
			defer cancel()
			rec.Tasks = lifecycle.NewGroup(ctx)
			rec.Retain(ctx)
			if first := rec.Stores.Audit.First(); first != want {
				t.Errorf("with a retention of %v, the log begins with record %d, want %d", keep, first, want)
			}
		})
	}
}
